/** Implements `faultline exec`. */
import chalk from 'chalk';
import { basename, dirname } from 'node:path';
import { findExecutable } from '../../hosts/executables.ts';
import { lockstepAvailability } from '../../hosts/lockstep/support.ts';
import { sandboxEnvironment } from '../../hosts/sandbox/enter.ts';
import { commandEngine, type CommandRun } from '../../seeds/command-engine.ts';
import { lastLines } from '../../seeds/output-file.ts';
import { count, elided, milliseconds, plural } from '../../words/text.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { interruption } from '../interruption.ts';
import { besideJson, complain, stderr, stdout } from '../output.ts';
import { comparisonLines } from '../shared/comparison-lines.ts';
import { runCampaign, type Campaign } from '../shared/seed-campaign.ts';
import { repeatCommand, type SeedDefaults, type SeedOptions } from '../shared/seed-options.ts';

const MAX_LISTED_SEEDS = 30;
const SHOWN_LINES = 15;

export async function exec(
  argv: readonly string[],
  options: SeedOptions,
  defaults: SeedDefaults,
): Promise<ExitCode> {
  const problem = await obstacle(argv[0]!);
  if (problem !== undefined) {
    complain(problem);
    return EXIT.usage;
  }
  const output = besideJson(options.json);
  const isCampaign = options.seeds !== undefined;
  const engine = commandEngine(argv, options, {
    out: options.out,
    onOutput: isCampaign ? undefined : (text) => output.block(text),
  });
  const results: CommandRun[] = [];
  const interrupt = interruption((line) => stderr.line(line));
  const campaign = await runCampaign(engine, options, {
    unit: 'seed',
    signal: interrupt.signal,
    onRun(run, { failed, unknown }, print) {
      results.push(run);
      if (isCampaign && run.status !== 'passed' && failed + unknown <= MAX_LISTED_SEEDS)
        print(`seed ${run.seed}: ${elided(run.reason)}`);
    },
  }).finally(() => engine.close().finally(interrupt.dispose));
  results.sort((a, b) => a.seed - b.seed);
  const { elapsedMs, interrupted } = campaign;
  const problems = results.filter(({ status }) => status !== 'passed');
  const first = problems.find(({ status }) => status === 'failed') ?? problems[0];
  output.lines(isCampaign ? campaignLines(results, first, campaign) : results.flatMap(singleLines));
  const repeat = ({ seed }: CommandRun): string =>
    repeatCommand(['exec'], seed, options, defaults, ['--', ...argv]);
  if (first !== undefined)
    output.lines([`output:        ${first.output}`, `to reproduce:  ${repeat(first)}`]);
  if (options.json === true) {
    const failures = problems.map((run) => ({ ...run, test: undefined, repeat: repeat(run) }));
    const hashes = Object.fromEntries(results.map(({ seed, hash }) => [seed, hash]));
    stdout.json({ command: argv, runs: results.length, interrupted, elapsedMs, failures, hashes });
  }
  if (first?.status === 'failed') return EXIT.violated;
  return interrupted ? EXIT.interrupted : first === undefined ? EXIT.met : EXIT.unknown;
}

async function obstacle(program: string): Promise<string | undefined> {
  const availability = await lockstepAvailability();
  if (!availability.available) return `exec is not available: ${availability.why}`;
  const found = program.includes('/')
    ? findExecutable(basename(program), dirname(program))
    : findExecutable(program, sandboxEnvironment()['PATH'] ?? '');
  if (found !== undefined) return undefined;
  return program.includes('/')
    ? `${program} does not exist or is not executable`
    : `${program} was not found on PATH; for a program in this directory, write ./${program}`;
}

const HEADS = {
  passed: chalk.green('PASSED'),
  failed: chalk.red('FAILED'),
  unknown: chalk.yellow('UNKNOWN'),
};

function singleLines({ seed, status, reason, virtualMs, steps, earlier }: CommandRun): readonly string[] {
  const facts = `${milliseconds(virtualMs)} of virtual time, ${plural(steps, 'step')}`;
  const comparison = earlier === undefined ? [] : comparisonLines(earlier, "this seed's last failure");
  return ['', `${HEADS[status]} seed ${seed} · ${reason} · ${facts}`, ...comparison];
}

function campaignLines(
  results: readonly CommandRun[],
  first: CommandRun | undefined,
  { virtualMs, elapsedMs }: Campaign,
): readonly string[] {
  const times = `${milliseconds(virtualMs)} of virtual time in ${milliseconds(elapsedMs)}`;
  if (first === undefined) return [`${HEADS.passed} ${plural(results.length, 'seed')} · ${times}`];
  const seeds = results.filter(({ status }) => status === first.status).map(({ seed }) => seed);
  const listed = seeds.slice(0, MAX_LISTED_SEEDS).join(', ') + (seeds.length > MAX_LISTED_SEEDS ? ', …' : '');
  const tail = lastLines(first.output!, SHOWN_LINES).map((line) => `  ${chalk.dim('│')} ${elided(line)}`);
  return [
    '',
    `${HEADS[first.status]} ${count(seeds.length)} of ${plural(results.length, 'seed')}: ${listed} · ${times}`,
    `seed ${first.seed}: ${first.reason}`,
    ...tail,
  ];
}
