/**
 * Looks for a run in which the failed test of a suite fails in the same way alone. The search for a cause takes up to a
 * hundred runs, so it pays to spend the time of a few runs of the suite on a much shorter one.
 *
 * A test may fail in only one of a hundred seeds, so new seeds are a poor way to find that run. The failed run has shown which
 * sites matter: one of its holds is at the race. Most tries therefore repeat its holds, and draw only their passes anew, because
 * the earlier tests no longer pass the same sites.
 *
 * A test that never passes alone may only lack its predecessors, so such a failure is still examined in the suite.
 */
import { randomStream } from '../../../nemesis/random.ts';
import type { HeldThread, Hold } from '../../../tracer/index.ts';
import { signatureOf, type Finding } from '../../judge/findings/finding.ts';
import type { CommandDetails, CommandSubject } from '../../run/command/subject.ts';
import type { ListedTest } from '../../run/runners/suite/test-selector.ts';

/** A smaller suite costs little more than its failed test. */
const MIN_TESTS = 4;
/** The search may cost as much as this many runs of the suite. */
const SUITE_RUNS = 12;
/** After this many runs, the test must have passed once, and its cheapest run must have cost at most that share of the suite. */
const PROBATION = { runs: 4, share: 0.6 } as const;
/** What a run costs outside its tracer, in ms. */
const HARNESS_MS = 50;
/** A run may need this many ms more than the suite did, as for a new tracer. */
const LIMIT_MARGIN_MS = 3000;
/** One try in this many is a new seed, for a failure that needs another schedule instead of these holds. */
const NEW_SEED_INTERVAL = 3;
/** A hold may have counted its passes from the middle of the test, so a small number is no upper bound. */
const MIN_LATEST_PASS = 2;

export interface SuiteFailure {
  readonly finding: Finding;
  readonly seed: number;
  /** The test or file that ran, unless all did. */
  readonly only: string | undefined;
  readonly cpuMs: number;
  readonly held: readonly Pick<HeldThread, 'hold'>[];
}

export interface IsolationOptions {
  /** No run starts after this value of `performance.now()`. */
  readonly deadline: number;
  readonly signal: AbortSignal;
  readonly onRun?: (test: string, runs: number) => void;
}

/** Returns the name of the test as its runner has printed it. */
export const failedTestOf = ({ checker, summary }: Finding): string | undefined =>
  checker === 'test' ? /^(.+?) failed\b/.exec(summary)?.[1] : undefined;

/** Returns the name that selects the test or Go subtest of a finding, or undefined if running that alone would gain nothing. */
export function nameToIsolate(finding: Finding, listed: readonly ListedTest[]): string | undefined {
  const failed = failedTestOf(finding);
  if (failed === undefined) return undefined;
  const tests = listed.flatMap((test) => test.parts ?? test);
  const subtest = /^(?:\S+[ :])?(?:Test|Fuzz)\w*(\/\S+)$/.exec(failed)?.[1] ?? '';
  // Runners print and list a test with different prefixes, such as its file, class or package.
  const words = wordsOf(failed.slice(0, failed.length - subtest.length).replace(/\[.*\]$/, ''));
  const likeness = ({ name }: ListedTest): number => {
    const own = wordsOf(name);
    return [...words, undefined].findIndex((word, nth) => word === undefined || word !== own[nth]);
  };
  const [best] = tests.filter((test) => likeness(test) > 0).sort((a, b) => likeness(b) - likeness(a));
  return best && (tests.length >= MIN_TESTS || subtest !== '') ? best.name + subtest : undefined;
}

/** The last word comes first. */
const wordsOf = (name: string): readonly string[] => name.match(/[\p{L}\p{N}_]+/gu)?.reverse() ?? [];

/**
 * Returns the holds of the `nth` try. The first keeps the passes, which is right for a site that only this test reaches. Later
 * ones draw earlier passes, small numbers as often as large ones, and every other omits half of the holds.
 */
function holdsAlone({ held, seed }: SuiteFailure, nth: number): readonly Hold[] {
  const random = randomStream(seed, 'alone', nth);
  const drawPass = (latest: number): number =>
    1 + random.int(Math.ceil(latest / 2 ** random.int(Math.ceil(Math.log2(latest)) + 1)));
  return held
    .filter(() => nth % 2 === 0 || random.int(2) === 0)
    .map(({ hold }) => ({
      ...hold,
      from: 0,
      pass: nth === 0 ? hold.pass : drawPass(Math.max(MIN_LATEST_PASS, hold.pass)),
    }));
}

/** Resolves with a stored run of the test alone that has the finding, if one is found. */
export async function isolateFailure(
  subject: Pick<CommandSubject, 'run' | 'tests'>,
  listed: readonly ListedTest[],
  failure: SuiteFailure,
  { deadline, signal, onRun }: IsolationOptions,
): Promise<CommandDetails | undefined> {
  const only = nameToIsolate(failure.finding, listed);
  if (only === undefined || only === failure.only) return undefined;
  const limit = { cpuMs: failure.cpuMs + LIMIT_MARGIN_MS, isFinal: false };
  let found: CommandDetails | undefined;
  let hasPassed = false;
  let cheapestMs = Infinity;
  for (
    let runs = 0, spentMs = 0;
    spentMs < SUITE_RUNS * failure.cpuMs && performance.now() < deadline;
    runs++
  ) {
    if (runs >= PROBATION.runs && (!hasPassed || cheapestMs > PROBATION.share * failure.cpuMs)) break;
    onRun?.(only, runs);
    const isNewSeed = failure.held.length === 0 || found !== undefined || runs % NEW_SEED_INTERVAL === 1;
    const schedule = isNewSeed
      ? { seed: (failure.seed + runs) >>> 0 }
      : { seed: failure.seed, holds: holdsAlone(failure, runs) };
    const outcome = await subject.run(
      { test: subject.tests[0]!, ...schedule, selection: { only }, limit },
      signal,
    );
    if (outcome.kind !== 'judged' || outcome.isSkipped) break;
    const cpuMs = outcome.effort?.cpuMs ?? 0;
    spentMs += cpuMs + HARNESS_MS;
    cheapestMs = Math.min(cheapestMs, cpuMs);
    if (
      outcome.verdict === 'invalid' &&
      outcome.findings.some((one) => signatureOf(one) === signatureOf(failure.finding))
    )
      found ??= outcome.details;
    hasPassed ||= outcome.verdict === 'valid';
    if (found !== undefined && hasPassed) return found;
  }
  return undefined;
}
