/** Runs every test with every seed, in parallel, and groups the failures. */
import type { Engine, TestCase, TestRun } from './engine.ts';
import { failureOf, messagePattern, type Failure } from './failure.ts';

/** The failures of one test with the same message and place. `message` is that of the lowest seed. */
export interface FailureGroup extends Failure {
  readonly test: string;
  /** The failing seeds, in ascending order. */
  readonly seeds: readonly number[];
}

export class Tally {
  runs = 0;
  failed = 0;
  /** Runs that were not started because the test hung with an earlier seed. */
  skipped = 0;
  virtualMs = 0;
  readonly #groups = new Map<string, FailureGroup & { seeds: number[] }>();

  /** The groups of failures, most frequent first. */
  get groups(): readonly FailureGroup[] {
    return [...this.#groups.values()]
      .map((group) => ({ ...group, seeds: group.seeds.toSorted((a, b) => a - b) }))
      .sort(
        (a, b) =>
          b.seeds.length - a.seeds.length || a.test.localeCompare(b.test) || a.seeds[0]! - b.seeds[0]!,
      );
  }

  /** Returns the failure if the run is the first of its group. */
  add(run: TestRun): Failure | undefined {
    this.runs++;
    this.virtualMs += run.virtualMs;
    if (run.status === 'passed') return undefined;
    this.failed++;
    const failure = failureOf(run);
    const key = [run.test, failure.place, messagePattern(failure.message)].join('\n');
    const group = this.#groups.get(key);
    // The lowest seed stays first, so that the summary does not depend on which thread finished first.
    if (group !== undefined && group.seeds[0]! < run.seed) group.seeds.push(run.seed);
    else this.#groups.set(key, { test: run.test, ...failure, seeds: [run.seed, ...(group?.seeds ?? [])] });
    return group === undefined ? failure : undefined;
  }
}

export interface SeedOptions {
  readonly firstSeed: number;
  readonly seeds: number;
  readonly jobs: number;
  readonly failFast: boolean;
  /** Stops the runs. Unfinished runs are not counted. */
  readonly signal: AbortSignal;
  /** `newFailure` is set for the first failure of each group. */
  readonly onRun: (run: TestRun, newFailure: Failure | undefined) => void;
}

export async function runSeeds(engine: Engine, tally: Tally, options: SeedOptions): Promise<void> {
  const stop = new AbortController();
  const signal = AbortSignal.any([options.signal, stop.signal]);
  const pending = testCases(engine.tests, options);
  const hung = new Set<string>();

  async function work(): Promise<void> {
    for (const testCase of pending) {
      if (signal.aborted) return;
      if (hung.has(testCase.test)) {
        tally.skipped++;
        continue;
      }
      const run = await engine.run(testCase, signal);
      if (run.status === 'hung') hung.add(run.test);
      options.onRun(run, tally.add(run));
      if (options.failFast && run.status !== 'passed') stop.abort();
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
}

function* testCases(tests: readonly string[], { firstSeed, seeds }: SeedOptions): Generator<TestCase> {
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) for (const test of tests) yield { test, seed };
}
