/** Finds where to look for a race that no hold points to: at the step after which every schedule fails. */
import type { Operation } from '../../../tracer/index.ts';
import { actorKey, isBy } from './operations.ts';
import { findBoundary } from '../shrink/boundary.ts';
import { type Trials } from './trials.ts';

/** How many schedules must fail after a step during the search, and at its end. */
const SCHEDULES = { search: 2, confirmation: 6 } as const;
/** The search does not tell steps apart that are closer than this. */
const RESOLUTION = 8;

/** Returns an index into `stepTimes`, or undefined if the failure occurs in every schedule that was tried. */
export async function findDecisiveStep(
  trials: Trials,
  stepTimes: readonly number[],
): Promise<number | undefined> {
  const isDecided = async (block: number, schedules: number): Promise<boolean> => {
    const after = stepTimes[block * RESOLUTION - 1] ?? 0;
    for (let seed = 1; seed <= schedules; seed++)
      if (!(await trials.fails({ reschedules: { after, seed: block * SCHEDULES.confirmation + seed } })))
        return false;
    return true;
  };
  const blocks = Math.ceil(stepTimes.length / RESOLUTION);
  if (await isDecided(0, SCHEDULES.confirmation)) return undefined;
  // One passing schedule is proof, but a few failing ones can be chance, so the search may have to continue.
  for (let open = 0; ; open++) {
    open = await findBoundary(open, blocks, (block) => isDecided(block, SCHEDULES.search), open > 0);
    if (open + 1 === blocks || (await isDecided(open + 1, SCHEDULES.confirmation)))
      return Math.min(stepTimes.length, (open + 1) * RESOLUTION) - 1;
  }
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
