/** Runs every test of an engine with every seed, in parallel. */
import { matchesAnySignature } from '../../judge/findings/finding.ts';
import type { SeedCounts } from '../../judge/findings/gate.ts';
import type { KnownSignatures } from '../../judge/findings/known.ts';
import type { Engine, SeedRun, TestCase } from './engine.ts';

/** A run is `failed` if it has a finding that is not known, and `known` if it is conclusive and has only known ones. */
export type RunCategory = 'passed' | 'failed' | 'known' | 'unknown' | 'skipped';

export interface RunCounts extends Record<RunCategory, number> {
  runs: number;
  /** Runs that were not started because the test hung with an earlier seed. */
  omitted: number;
  virtualMs: number;
}

export interface LoopOptions<Run> {
  readonly firstSeed: number;
  readonly seeds: number;
  readonly jobs: number;
  readonly failFast: boolean;
  readonly knownSignatures: KnownSignatures;
  /** The tolerated share of unknown runs. The loop stops when the remaining runs cannot bring the share below it. */
  readonly maxUnknown: number;
  /** Stops the runs. Unfinished runs are not counted. */
  readonly signal: AbortSignal;
  /** Called in the order in which runs finish. `counts` includes the run. */
  readonly onRun: (run: Run, result: RunCategory, counts: Readonly<RunCounts>) => void;
}

export const NO_RUNS: Readonly<RunCounts> = {
  runs: 0,
  passed: 0,
  failed: 0,
  known: 0,
  unknown: 0,
  skipped: 0,
  omitted: 0,
  virtualMs: 0,
};

/** If this many seeds are unknown before any is conclusive, the cause does not depend on the seed. */
const MAX_INITIAL_UNKNOWN_SEEDS = 5;

export async function runSeeds<Run extends SeedRun>(
  engine: Engine<Run>,
  options: LoopOptions<Run>,
): Promise<RunCounts> {
  const { tests } = engine;
  const stop = new AbortController();
  const signal = AbortSignal.any([options.signal, stop.signal]);
  const pending = testCases(tests, options.firstSeed, options.seeds);
  const counts = { ...NO_RUNS };
  const hung = new Set<string>();
  const isHopeless = (): boolean =>
    options.maxUnknown < 1 &&
    (counts.unknown / (tests.length * options.seeds) > options.maxUnknown ||
      (counts.unknown === counts.runs && counts.runs >= MAX_INITIAL_UNKNOWN_SEEDS * tests.length));

  async function work(): Promise<void> {
    for (const testCase of pending) {
      if (signal.aborted) return;
      if (hung.has(testCase.test)) {
        counts.omitted++;
        continue;
      }
      const run = await engine.run(testCase, signal);
      const result = classifyRun(run, options.knownSignatures);
      counts.runs++;
      counts[result]++;
      counts.virtualMs += run.virtualMs;
      // A known hang must not keep the other seeds from showing something new.
      if (run.status === 'hung' && result === 'failed') hung.add(run.test);
      options.onRun(run, result, counts);
      if (isHopeless() || (options.failFast && result === 'failed')) stop.abort();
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

/** A skipped run tested nothing, so it counts neither for nor against the campaign. */
export function countsExcludingSkipped({ runs, skipped, failed, unknown }: Readonly<RunCounts>): SeedCounts {
  return { seeds: runs - skipped, invalid: failed, unknown };
}

function classifyRun({ status, findings }: SeedRun, knownSignatures: KnownSignatures): RunCategory {
  if (findings.some((finding) => !matchesAnySignature(finding, knownSignatures))) return 'failed';
  if (status === 'unknown' || status === 'skipped') return status;
  if (findings.length > 0) return 'known';
  if (status !== 'passed') throw new Error('a failed run has no finding');
  return 'passed';
}

function* testCases(tests: readonly string[], firstSeed: number, seeds: number): Generator<TestCase> {
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) for (const test of tests) yield { test, seed };
}
