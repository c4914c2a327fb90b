/** Implements `faultline exec`. */
import chalk from 'chalk';
import { basename, dirname } from 'node:path';
import { formatDuration } from '../../fields/units.ts';
import { findExecutable } from '../../hosts/executables.ts';
import { lockstepAvailability } from '../../hosts/lockstep/support.ts';
import { sandboxEnvironment } from '../../hosts/sandbox/enter.ts';
import { shellWord } from '../../words/shell-words.ts';
import { count, elided, milliseconds, plural } from '../../words/text.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { interruption } from '../interruption.ts';
import { besideJson, complain, stderr, stdout } from '../output.ts';
import { comparisonLines } from '../shared/comparison-lines.ts';
import { lastLines } from './output-file.ts';
import { runSeed, type SeedResult } from './seed-run.ts';

export interface ExecOptions {
  readonly seed?: number;
  readonly seeds?: number;
  readonly failFast?: boolean;
  readonly jobs: number;
  readonly timeout: number;
  readonly limit: number;
  readonly out: string;
  readonly json?: boolean;
}

/** Option defaults. The printed command for rerunning a seed includes only the options that differ from them. */
export type Defaults = Pick<ExecOptions, 'timeout' | 'limit' | 'out'>;

const MAX_LISTED_SEEDS = 30;
const SHOWN_LINES = 15;

export async function exec(
  argv: readonly string[],
  options: ExecOptions,
  defaults: Defaults,
): Promise<ExitCode> {
  const problem = await obstacle(argv[0]!);
  if (problem !== undefined) {
    complain(problem);
    return EXIT.usage;
  }
  const interrupt = interruption((line) => stderr.line(line));
  const started = performance.now();
  const results = await runSeeds(argv, options, interrupt.signal).finally(() => interrupt.dispose());
  const elapsedMs = Math.round(performance.now() - started);
  const output = besideJson(options.json);
  const problems = results.filter(({ status }) => status !== 'passed');
  const first = problems.find(({ status }) => status === 'failed') ?? problems[0];
  output.lines(
    options.seeds === undefined ? results.flatMap(singleLines) : campaignLines(results, first, elapsedMs),
  );
  const repeat = ({ seed }: SeedResult): string => repeatCommand(argv, seed, options, defaults);
  if (first !== undefined)
    output.lines([`output:        ${first.output}`, `to reproduce:  ${repeat(first)}`]);
  const interrupted = interrupt.signal.aborted;
  if (options.json === true) {
    const failures = problems.map((result) => ({ ...result, repeat: repeat(result) }));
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

/** Returns the results in order of their seeds. */
async function runSeeds(
  argv: readonly string[],
  options: ExecOptions,
  signal: AbortSignal,
): Promise<SeedResult[]> {
  const { seed: first = 1, seeds = 1, jobs, failFast = false } = options;
  const output = besideJson(options.json);
  const isCampaign = options.seeds !== undefined;
  const onOutput = isCampaign ? undefined : (text: string): void => output.block(text);
  const showStatus = (text: string): void =>
    isCampaign && output.isTerminal ? output.status(text) : undefined;
  const results: SeedResult[] = [];
  let [next, failed, isOver] = [first, 0, false];
  const work = async (): Promise<void> => {
    while (next < first + seeds && !isOver && !signal.aborted) {
      showStatus(`${count(results.length)} of ${plural(seeds, 'seed')} · ${count(failed)} failed`);
      const result = await runSeed(argv, next++, { ...options, signal, onOutput });
      if (result === undefined) return;
      results.push(result);
      if (result.status === 'passed') continue;
      // Stop after an `unknown` result, because its cause, such as an unsupported system call, affects most seeds.
      isOver ||= failFast || result.status === 'unknown';
      showStatus('');
      if (isCampaign && ++failed <= MAX_LISTED_SEEDS)
        output.line(`seed ${result.seed}: ${elided(result.reason)}`);
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, seeds) }, work)).finally(() => (isOver = true));
  showStatus('');
  return results.sort((a, b) => a.seed - b.seed);
}

const HEADS = {
  passed: chalk.green('PASSED'),
  failed: chalk.red('FAILED'),
  unknown: chalk.yellow('UNKNOWN'),
};

function singleLines({ seed, status, reason, virtualMs, steps, earlier }: SeedResult): readonly string[] {
  const facts = `${milliseconds(virtualMs)} of virtual time, ${plural(steps, 'step')}`;
  const comparison = earlier === undefined ? [] : comparisonLines(earlier, "this seed's last failure");
  return ['', `${HEADS[status]} seed ${seed} · ${reason} · ${facts}`, ...comparison];
}

function campaignLines(
  results: readonly SeedResult[],
  first: SeedResult | undefined,
  elapsedMs: number,
): readonly string[] {
  const virtualMs = results.reduce((sum, result) => sum + result.virtualMs, 0);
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

function repeatCommand(
  argv: readonly string[],
  seed: number,
  options: ExecOptions,
  defaults: Defaults,
): string {
  const words = ['exec', '--seed', String(seed)];
  for (const name of ['timeout', 'limit'] as const)
    if (options[name] !== defaults[name]) words.push(`--${name}`, formatDuration(options[name]));
  if (options.out !== defaults.out) words.push('--out', options.out);
  return `faultline ${[...words, '--', ...argv].map(shellWord).join(' ')}`;
}
