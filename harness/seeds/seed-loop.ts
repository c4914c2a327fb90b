/** Runs every test of an engine with every seed, in parallel. */
import type { Engine, SeedRun, TestCase } from './engine.ts';

export interface Counts {
  runs: number;
  failed: number;
  unknown: number;
  /** Runs that were not started because the test hung with an earlier seed. */
  omitted: number;
  virtualMs: number;
}

export interface LoopOptions<Run> {
  readonly firstSeed: number;
  readonly seeds: number;
  readonly jobs: number;
  readonly failFast: boolean;
  /** Stops the runs. Unfinished runs are not counted. */
  readonly signal: AbortSignal;
  /** Called in the order in which runs finish. `counts` includes the run. */
  readonly onRun: (run: Run, counts: Readonly<Counts>) => void;
}

export const NO_RUNS: Readonly<Counts> = { runs: 0, failed: 0, unknown: 0, omitted: 0, virtualMs: 0 };

export async function runSeeds<Run extends SeedRun>(
  engine: Engine<Run>,
  options: LoopOptions<Run>,
): Promise<Counts> {
  const stop = new AbortController();
  const signal = AbortSignal.any([options.signal, stop.signal]);
  const pending = testCases(engine.tests, options.firstSeed, options.seeds);
  const counts = { ...NO_RUNS };
  const hung = new Set<string>();

  async function work(): Promise<void> {
    for (const testCase of pending) {
      if (signal.aborted) return;
      if (hung.has(testCase.test)) {
        counts.omitted++;
        continue;
      }
      const run = await engine.run(testCase, signal);
      counts.runs++;
      counts.virtualMs += run.virtualMs;
      if (run.status === 'unknown') counts.unknown++;
      else if (run.status !== 'passed') counts.failed++;
      if (run.status === 'hung') hung.add(run.test);
      options.onRun(run, counts);
      // The cause of an `unknown` result, such as an unsupported system call, affects most seeds.
      if (run.status === 'unknown' || (options.failFast && run.status !== 'passed')) stop.abort();
    }
  }

  const errors: unknown[] = [];
  const workers = Array.from({ length: options.jobs }, () =>
    work().catch((error: unknown) => {
      if (!signal.aborted) errors.push(error);
      stop.abort();
    }),
  );
  await Promise.all(workers);
  if (errors.length > 0) throw errors[0];
  return counts;
}

function* testCases(tests: readonly string[], firstSeed: number, seeds: number): Generator<TestCase> {
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) for (const test of tests) yield { test, seed };
}
