/** Helpers shared by most passes: shorten a list in a plan while the plan still fails. */
import type { Plan } from '../../../plan/index.ts';
import { ddmin } from '../ddmin.ts';
import type { CandidateRunner, FailingRun } from '../failing.ts';

/** Maximum number of chunks into which a coarse pass splits a list. */
const MAX_CHUNKS = 8;

/** Minimizes `items` by delta debugging. `put` writes the kept items into the best plan so far. */
export async function minimizeItems<T>(
  from: FailingRun,
  items: readonly T[],
  attempt: CandidateRunner,
  put: (plan: Plan, keptItems: readonly T[]) => Plan,
  { atLeast = 0, isCoarse = false } = {},
): Promise<FailingRun> {
  let best = from;
  const fails = async (keptItems: readonly T[]): Promise<boolean> => {
    if (keptItems.length < atLeast) return false;
    const failing = await attempt(put(best.plan, keptItems));
    if (failing !== undefined) best = failing;
    return failing !== undefined;
  };
  await ddmin(items, fails, { finest: isCoarse ? Math.ceil(items.length / MAX_CHUNKS) : 1 });
  return best;
}

/** Returns the first candidate that still fails. */
export async function firstFailingCandidate(
  from: FailingRun,
  candidates: Iterable<Plan>,
  attempt: CandidateRunner,
): Promise<FailingRun | undefined> {
  for (const candidate of candidates) {
    const failing = await attempt(candidate);
    if (failing !== undefined) return failing;
  }
  return undefined;
}
