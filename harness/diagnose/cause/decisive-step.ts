/** Finds where to look for a race that no hold points to: at the step after which every schedule fails. */
import type { Operation } from '../../../tracer/index.ts';
import { actorKey, isBy } from './operations.ts';
import type { Trials } from './trials.ts';

/** How many schedules must fail after the decisive step, or from the start for there to be none. */
const SCHEDULES = { confirmation: 6, start: 12 } as const;
/** The search does not tell steps apart that are closer than this. */
const RESOLUTION = 8;
/** The search ends when one block of steps is this likely. */
const CONFIDENCE = 0.97;

/**
 * Returns an index into `stepTimes`, or undefined if the failure occurs in every schedule that was tried.
 *
 * A passing schedule proves that the failure is decided later, but a failing one can be chance, which would send a plain
 * bisection the wrong way. Each run is therefore made at the median of where the step probably is.
 */
export async function findDecisiveStep(
  trials: Pick<Trials, 'fails'>,
  stepTimes: readonly number[],
): Promise<number | undefined> {
  /** How many schedules have failed that were drawn anew from each block on. */
  const failures = new Array<number>(Math.ceil(stepTimes.length / RESOLUTION) + 1).fill(0);
  /** `open` is the last block from which a schedule has passed. */
  let open = -1;
  let passes = 0;
  let seed = 0;
  const sample = async (block: number): Promise<void> => {
    const after = stepTimes[block * RESOLUTION - 1] ?? 0;
    if (await trials.fails({ reschedules: { after, seed: ++seed } })) failures[block]!++;
    else {
      open = block;
      passes = passes + 1;
    }
  };
  while (open < 0 && seed < SCHEDULES.start) await sample(0);
  if (open < 0) return undefined;
  while (open + 2 < failures.length) {
    const byChance = failures.slice(0, open + 1).reduce((sum, count) => sum + count);
    const odds = cumulativeOdds(failures.slice(open + 1), (byChance + 1) / (byChance + passes + 2));
    const total = odds.at(-1)!;
    if (odds[0]! >= CONFIDENCE * total && failures[open + 1]! >= SCHEDULES.confirmation) break;
    const above = odds.findIndex((sum) => sum >= total / 2);
    const isBelowNearer = above > 0 && odds[above - 1]! + odds[above]! > total;
    await sample(open + 1 + above - Number(isBelowNearer));
  }
  return Math.min(stepTimes.length, (open + 1) * RESOLUTION) - 1;
}

/** If a block is the decisive one, all failures before it were chance, each with the probability `chance`. */
function cumulativeOdds(failures: readonly number[], chance: number): readonly number[] {
  let sum = 0;
  let odds = 1;
  return failures.map((count) => {
    sum += odds;
    odds *= chance ** count;
    return sum;
  });
}

/**
 * Returns the operations from which to look for the early one, the most promising first: system calls, and the starts of
 * steps, that used an object which another thread used next.
 */
export function suspectOperations(
  log: readonly Operation[],
  decisiveStep: number,
  limit: number,
): Operation[] {
  const turnOf = ({ step, actor }: Operation): string => `${step} ${actorKey(actor)}`;
  const lastUses = new Map<string, { readonly write?: Operation | undefined; readonly read?: Operation }>();
  const firstOfTurn = new Map<string, Operation>();
  const suspects = { calls: new Set<Operation>(), memory: new Set<Operation>() };
  for (const operation of log.filter(({ point }) => point >= 0)) {
    if (!firstOfTurn.has(turnOf(operation))) firstOfTurn.set(turnOf(operation), operation);
    // The end of a process conflicts with whatever its other threads had left to do.
    if (operation.kind === 'syscall' && operation.objects.length === 0) suspects.memory.add(operation);
    for (const { key, kind } of operation.objects) {
      const { write, read } = lastUses.get(key) ?? {};
      for (const earlier of operation.isReadOnly ? [write] : [write, read]) {
        if (earlier === undefined || isBy(earlier.actor)(operation)) continue;
        if (kind === 'memory') suspects.memory.add(firstOfTurn.get(turnOf(earlier))!);
        else suspects.calls.add(earlier);
      }
      lastUses.set(key, operation.isReadOnly ? { write, read: operation } : { write: operation });
    }
  }
  const nearest = (operations: Iterable<Operation>): Operation[] =>
    [...operations]
      .sort((one, other) => Math.abs(one.step - decisiveStep) - Math.abs(other.step - decisiveStep))
      .slice(0, limit);
  // The run may have ended before the late operation, so the nearest steps are suspects even without a conflict.
  const starts = new Set([
    ...nearest(suspects.calls),
    ...nearest(suspects.memory),
    ...nearest(firstOfTurn.values()),
  ]);
  return [...starts];
}
