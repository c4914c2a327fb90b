/**
 * Divides the time of a check among its partitions, so that one slow partition does not starve the others, and no time
 * goes unused while a partition needs it.
 *
 * In the first round, each partition gets a share of half the time. Partitions that need more then share the remaining
 * time, for as many rounds as fit.
 */
import type { Budget } from './budget.ts';

/**
 * Minimum share in ms, granted until half the time is used. One minute divided among 60,000 partitions would give each
 * less time than a garbage collection pause.
 */
const MIN_TIME_SLICE_MS = 1;

/** `late`: the partition needs more time. `enough`: the remaining partitions can be skipped. */
export type TimeSliceOutcome = 'decided' | 'late' | 'enough';

/** Calls `decide` at least once per part, even if the time is already up, unless a call returns `enough`. */
export function decideInTimeSlices<Part>(
  parts: readonly Part[],
  budget: Budget,
  decide: (part: Part, share: Budget) => TimeSliceOutcome,
): void {
  const half = budget.remainingMs / 2;
  let lateParts: Part[] = [];
  for (const [i, part] of parts.entries()) {
    const { remainingMs } = budget;
    const others = parts.length - i - 1;
    const fair = others === 0 ? remainingMs : remainingMs / (2 * (others + 1));
    const turn = decide(
      part,
      budget.subBudgetByTime(remainingMs > half ? Math.max(fair, MIN_TIME_SLICE_MS) : fair),
    );
    if (turn === 'enough') return;
    if (turn === 'late') lateParts.push(part);
  }
  while (lateParts.length > 0 && !budget.isPastDeadline) {
    const open = lateParts;
    lateParts = [];
    for (const [i, part] of open.entries()) {
      const turn = decide(part, budget.subBudgetByTime(budget.remainingMs / (open.length - i)));
      if (turn === 'enough') return;
      if (turn === 'late') lateParts.push(part);
    }
  }
}
