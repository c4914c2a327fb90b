/**
 * Decides when a campaign stops before its seeds or its time are used up. It does so if it can no longer pass and is unlikely
 * to find anything, or if further runs would fill the disk. Stopping at the first finding is a separate choice of the user's.
 *
 * For example, `exec --seeds 100` tolerates 20 unknown seeds. After the 21st it can no longer pass, so it stops.
 */
import type { Tally } from './report/tally.ts';

/** Each run that does not pass keeps its files, and more add no information. */
export const MAX_KEPT_RUNS = 10_000;
/** If this many first seeds all end alike, the cause does not depend on the seed. */
const INITIAL_SEEDS = 5;

export type StopReason =
  | 'too many runs are kept'
  | 'every seed ends in one error'
  | 'every test hangs'
  | 'every seed is unknown'
  | 'too many seeds are unknown';

export interface ExplorationFacts {
  readonly tally: Pick<Tally, 'seeds' | 'crashed' | 'unknown' | 'operations'>;
  readonly isShard: boolean;
  /** The number of different signatures among the failures. */
  readonly signatures: number;
}

export function whyExplorationStops({
  tally,
  signatures,
  isShard,
}: ExplorationFacts): StopReason | undefined {
  const { seeds, crashed, unknown, operations = [] } = tally;
  if (seeds < INITIAL_SEEDS) return undefined;
  // A missing client library is such an error.
  if (crashed === seeds) return signatures === 1 ? 'every seed ends in one error' : undefined;

  // Faults alone can make five seeds unknown, but hardly keep a function from ever succeeding.
  const successful = new Set(operations.filter(({ kind }) => kind === 'ok').map(({ f }) => f));
  const neverSucceeds = successful.size === 0 || operations.some(({ f }) => !successful.has(f));
  return unknown === seeds && neverSucceeds && !isShard ? 'every seed is unknown' : undefined;
}

export interface TestCampaignFacts {
  readonly tally: Pick<Tally, 'seeds' | 'unknown'>;
  /** Whether the user has asked for a number of seeds, instead of only for a time. */
  readonly hasSeedLimit: boolean;
  /** The number of runs that are planned. Infinite if it is not known. */
  readonly total: number;
  readonly tests: number;
  readonly hungTests: number;
  readonly keptRuns: number;
  /** The tolerated share of unknown runs. */
  readonly maxUnknown: number;
  readonly isShard: boolean;
}

export function whyTestsStop(facts: TestCampaignFacts): StopReason | undefined {
  const { tally, hasSeedLimit, total, tests, hungTests, keptRuns, maxUnknown, isShard } = facts;
  if (!hasSeedLimit && hungTests === tests) return 'every test hangs';
  if (!hasSeedLimit && keptRuns >= MAX_KEPT_RUNS) return 'too many runs are kept';
  // A shard runs on, because `merge` would otherwise count too few unknown runs, and might pass.
  if (isShard || maxUnknown >= 1) return undefined;
  if (tally.unknown / total > maxUnknown) return 'too many seeds are unknown';
  const isAlwaysUnknown = tally.unknown === tally.seeds && tally.seeds >= INITIAL_SEEDS * tests;
  return isAlwaysUnknown ? 'every seed is unknown' : undefined;
}
