/** Implements `faultline go-test`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { formatDuration } from '../../fields/units.ts';
import { splitPattern, type Engine, type TestCase } from '../../go-test/engine.ts';
import { openPackage } from '../../go-test/go-package.ts';
import { KeptFailures, type Recurrence } from '../../go-test/kept-failures.ts';
import { openEngine } from '../../go-test/open-engine.ts';
import { Tally, runSeeds } from '../../go-test/run-seeds.ts';
import { GoTestError } from '../../go-test/toolchain.ts';
import { shellWord } from '../../words/shell-words.ts';
import { plural } from '../../words/text.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { interruption } from '../interruption.ts';
import { besideJson, stderr, stdout } from '../output.ts';
import { showProgress } from './progress.ts';
import { failureText, summaryLines, type Summary } from './summary.ts';

export interface GoTestOptions {
  readonly run?: string;
  readonly seeds: number;
  readonly seed?: number;
  /** Whether to print the output of every test. */
  readonly showsOutput: boolean;
  readonly failFast?: boolean;
  readonly jobs: number;
  readonly timeout: number;
  readonly limit: number;
  readonly out: string;
  readonly json?: boolean;
}

/** Option defaults. The printed command for rerunning a seed includes only the options that differ from them. */
export type Defaults = Pick<GoTestOptions, 'timeout' | 'limit' | 'out'>;

export async function goTest(path: string, options: GoTestOptions, defaults: Defaults): Promise<ExitCode> {
  const output = besideJson(options.json);
  const scratch = mkdtempSync(join(tmpdir(), 'faultline-go-test-'));
  const interrupt = interruption((line) => stderr.line(line));
  let engine: Engine | undefined;
  try {
    const goPackage = await openPackage(path, scratch, interrupt.signal);
    output.line(`compiling ${path} with ${goPackage.toolchain.version}`);
    const { run: pattern = '', jobs, timeout: timeoutMs, limit: limitMs } = options;
    engine = await openEngine(goPackage, { pattern, jobs, timeoutMs, limitMs, scratch }, output.line);
    if (engine.tests.length === 0)
      throw new GoTestError(
        pattern === '' ? `${path} has no tests` : `no test in ${path} matches ${pattern}`,
      );
    const name = relative(goPackage.root, goPackage.folder) || basename(goPackage.folder);
    const kept = new KeptFailures(join(options.out, 'go-test', name), engine.build);
    const repeat = (testCase: TestCase): string => repeatCommand(path, testCase, options, defaults);
    const summary = { package: path, ...(await runAll(engine, kept, repeat, options, interrupt.signal)) };
    output.lines(summaryLines(summary));
    if (options.json === true) stdout.json(summary);
    return summary.failed > 0 ? EXIT.violated : summary.interrupted ? EXIT.interrupted : EXIT.met;
  } catch (error) {
    if (interrupt.signal.aborted) return EXIT.interrupted;
    if (!(error instanceof GoTestError)) throw error;
    stderr.block(`faultline: ${error.message}`);
    return EXIT.usage;
  } finally {
    await engine?.close();
    interrupt.dispose();
    rmSync(scratch, { recursive: true, force: true });
  }
}

async function runAll(
  engine: Engine,
  kept: KeptFailures,
  repeat: (testCase: TestCase) => string,
  options: GoTestOptions,
  signal: AbortSignal,
): Promise<Omit<Summary, 'package'>> {
  const { seed: firstSeed = 1, seeds, jobs, failFast = false } = options;
  const output = besideJson(options.json);
  const tally = new Tally();
  const earlierFailures: (TestCase & { now: Recurrence })[] = [];
  const started = performance.now();
  output.line(
    `running ${plural(engine.tests.length, 'test')} with ${plural(seeds, 'seed')}, ${jobs} at a time`,
  );
  const progress = showProgress(output, tally, engine.tests.length * seeds);
  await runSeeds(engine, tally, {
    firstSeed,
    seeds,
    jobs,
    failFast,
    signal,
    onRun(run, newFailure) {
      const { test, seed } = run;
      const now = kept.recurrence(run);
      if (now !== undefined) earlierFailures.push({ test, seed, now });
      if (run.status !== 'passed') kept.keep(run);
      if (options.showsOutput || newFailure !== undefined) progress.clear();
      if (options.showsOutput) output.block(run.output);
      else if (newFailure !== undefined)
        output.line(`seed ${seed} fails ${test}: ${failureText(newFailure)}`);
    },
  }).finally(() => progress.stop());

  const { runs, failed, skipped, virtualMs } = tally;
  const failures = tally.groups.map((group) => {
    const first = { test: group.test, seed: group.seeds[0]! };
    return { ...group, output: kept.outputFile(first), repeat: repeat(first) };
  });
  return {
    engine: engine.name,
    tests: engine.tests,
    firstSeed,
    seeds,
    runs,
    failed,
    skipped,
    interrupted: signal.aborted,
    virtualMs: Math.round(virtualMs),
    elapsedMs: Math.round(performance.now() - started),
    failures,
    earlierFailures,
  };
}

function repeatCommand(
  path: string,
  { test, seed }: TestCase,
  options: GoTestOptions,
  defaults: Defaults,
): string {
  const words = [
    'go-test',
    path,
    '--run',
    `^${test}$${splitPattern(options.run ?? '')[1]}`,
    '--seed',
    String(seed),
  ];
  for (const name of ['timeout', 'limit'] as const)
    if (options[name] !== defaults[name]) words.push(`--${name}`, formatDuration(options[name]));
  if (options.out !== defaults.out) words.push('--out', options.out);
  return `faultline ${words.map(shellWord).join(' ')}`;
}
