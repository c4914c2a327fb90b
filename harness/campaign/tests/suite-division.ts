/**
 * Decides into how many parts a campaign divides a suite. A test that runs alone gets more of a seed's holds, but each
 * part costs a start of the runner, which for an interpreter is more than a hundred small tests.
 *
 * A campaign of few seeds therefore runs the whole command. With more seeds, the parts of an interpreter are files and
 * then tests, as soon as each can get several seeds. A search that is limited only by time, or whose whole command has
 * no verdict, may spend as much on starts as it has spent so far.
 */

const FEW_SEEDS = 8;
/** A compiled suite with so few tests is always divided. */
const FEW_TESTS = 8;
/** A runner that starts slowly runs one part alone in each round for every `FEW_SEEDS` seeds, up to this many. */
const MAX_SLOW_STARTS = 8;
const MIN_SEEDS_PER_PART = 4;
/** The assumed cost of a start, in ms. A measured one would differ after `--resume`. */
const START_MS = { slow: 1000, quick: 25 } as const;
/** Finding the test that keeps a suite from its verdict is worth at least this many ms. */
const MIN_BLOCKED_MS = 30_000;

export interface DivisionFacts {
  /** Of all shards. Infinite if only the time limits them. */
  readonly seeds: number;
  readonly startsSlowly: boolean;
  /** Whether every run of the whole command was cut short or unknown. */
  readonly isBlocked: boolean;
  /** The CPU time of all runs so far. */
  readonly spentMs: number;
}

export const slowStartsPerRound = (seeds: number): number =>
  Math.min(MAX_SLOW_STARTS, Math.max(1, Math.floor(seeds / FEW_SEEDS)));

export function affordableParts({ seeds, startsSlowly, isBlocked, spentMs }: DivisionFacts): number {
  const allowanceMs = isBlocked ? Math.max(MIN_BLOCKED_MS, spentMs) : seeds === Infinity ? spentMs : 0;
  return Math.max(
    partsForSeeds(seeds, startsSlowly),
    allowanceMs / START_MS[startsSlowly ? 'slow' : 'quick'],
  );
}

function partsForSeeds(seeds: number, startsSlowly: boolean): number {
  if (!startsSlowly) return seeds < FEW_SEEDS ? FEW_TESTS : Infinity;
  return seeds === Infinity ? 0 : (slowStartsPerRound(seeds) * seeds) / MIN_SEEDS_PER_PART;
}
