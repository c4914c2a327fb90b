/** Implements `faultline exec`. */
import chalk from 'chalk';
import { basename, dirname, join } from 'node:path';
import { findExecutable } from '../../hosts/executables.ts';
import { holdLines } from '../../hosts/lockstep/holds/hold-text.ts';
import { readHolds } from '../../hosts/lockstep/holds/hold.ts';
import { lockstepAvailability } from '../../hosts/lockstep/support.ts';
import { sandboxEnvironment } from '../../hosts/sandbox/enter.ts';
import {
  commandEngine,
  commandFolder,
  type CommandEngine,
  type CommandRun,
} from '../../seeds/command-engine.ts';
import { HoldSettingsError } from '../../seeds/hold-settings.ts';
import { lastLines } from '../../seeds/output-file.ts';
import { BuildError, buildsFirst, buildTests } from '../../seeds/test-runners.ts';
import { shellWord } from '../../words/shell-words.ts';
import { count, elided, milliseconds, plural } from '../../words/text.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { interruption } from '../interruption.ts';
import { besideJson, complain, stderr, stdout } from '../output.ts';
import { comparisonLines } from '../shared/comparison-lines.ts';
import { runCampaign, type Campaign } from '../shared/seed-campaign.ts';
import { repeatCommand, type SeedOptions } from '../shared/seed-options.ts';
import { EXEC_DEFAULTS } from './defaults.ts';
import { shrinkSeed, shrunkLines, type ShrunkSeed } from './shrink-holds.ts';

const MAX_LISTED_SEEDS = 30;
const SHOWN_LINES = 15;
/** For how long the holds of the first failure are shrunk, in ms. */
const SHRINK_BUDGET = 60_000;

export interface ExecOptions extends SeedOptions {
  readonly shrink: boolean;
}

export async function exec(argv: readonly string[], options: ExecOptions): Promise<ExitCode> {
  const problem = await obstacle(argv[0]!);
  if (problem !== undefined) {
    complain(problem);
    return EXIT.usage;
  }
  const interrupt = interruption((line) => stderr.line(line));
  const output = besideJson(options.json);
  const parent = commandFolder(argv, options.out);
  let engine: CommandEngine | undefined;
  try {
    if (buildsFirst(argv)) output.line('building once, outside the seeds');
    const traced = buildsFirst(argv) ? await buildTests(argv, join(parent, 'build'), interrupt.signal) : argv;
    const onOutput = options.seeds === undefined ? (text: string) => output.block(text) : undefined;
    engine = commandEngine(traced, options, { parent, onOutput });
    return await runAndReport(engine, { argv, traced }, options, interrupt.signal);
  } catch (error) {
    if (interrupt.signal.aborted) return EXIT.interrupted;
    if (!(error instanceof BuildError || error instanceof HoldSettingsError)) throw error;
    stderr.block(`faultline: ${error.message}`);
    return EXIT.usage;
  } finally {
    await engine?.close();
    interrupt.dispose();
  }
}

/** `argv` is the command as the user gave it, and `traced` what each seed runs. */
async function runAndReport(
  engine: CommandEngine,
  { argv, traced }: Readonly<Record<'argv' | 'traced', readonly string[]>>,
  options: ExecOptions,
  signal: AbortSignal,
): Promise<ExitCode> {
  const output = besideJson(options.json);
  const isCampaign = options.seeds !== undefined;
  const results: CommandRun[] = [];
  const campaign = await runCampaign(engine, options, {
    unit: 'seed',
    signal,
    onRun(run, { failed, unknown }, print) {
      results.push(run);
      if (isCampaign && run.status !== 'passed' && failed + unknown <= MAX_LISTED_SEEDS)
        print(`seed ${run.seed}: ${elided(run.reason)}`);
    },
  });
  results.sort((a, b) => a.seed - b.seed);
  const { elapsedMs, interrupted } = campaign;
  const problems = results.filter(({ status }) => status !== 'passed');
  const first = problems.find(({ status }) => status === 'failed') ?? problems[0];
  output.lines(isCampaign ? campaignLines(results, first, campaign) : results.flatMap(singleLines));
  const { mistake, lines: notes } = engine.runs.notes;
  const repeat = ({ seed }: CommandRun): string =>
    repeatCommand(['exec'], seed, options, EXEC_DEFAULTS, ['--', ...argv]);
  let shrunk: ShrunkSeed | undefined;
  if (first !== undefined) {
    const folder = dirname(first.output!);
    const hasHolds = first.status === 'failed' && first.holds > 0;
    if (hasHolds && isCampaign && options.shrink)
      shrunk = await shrinkSeed(
        engine.runs,
        { argv: traced, seed: first.seed, folder },
        SHRINK_BUDGET,
        signal,
      );
    // Only a single seed's holds have their functions and lines without shrinking.
    const unshrunk = isCampaign ? [] : holdLines(readHolds(folder)?.held ?? [], false);
    const canShrink = hasHolds && shrunk?.isMinimal !== true && options.holdsFrom === undefined;
    output.lines([
      ...(shrunk === undefined ? unshrunk : shrunkLines(shrunk)),
      `output:        ${first.output}`,
      `to reproduce:  ${repeat(first)}`,
      ...(canShrink ? [`to shrink:     faultline shrink ${shellWord(folder)}`] : []),
    ]);
  }
  output.lines(notes);
  if (mistake !== undefined) complain(mistake);
  if (options.json === true) {
    const failures = problems.map((run) => ({
      ...run,
      test: undefined,
      repeat: repeat(run),
      ...(run === first && { shrunk }),
    }));
    const hashes = Object.fromEntries(results.map(({ seed, hash }) => [seed, hash]));
    stdout.json({ command: argv, runs: results.length, interrupted, elapsedMs, failures, hashes, notes });
  }
  if (first?.status === 'failed') return EXIT.violated;
  if (interrupted) return EXIT.interrupted;
  return first !== undefined ? EXIT.unknown : mistake === undefined ? EXIT.met : EXIT.usage;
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
