/**
 * Orders the runs of a command: every plan once, then every plan with the next seed, and so on. A time budget therefore
 * cuts repetitions before it cuts plans.
 */
import { isSimulator } from '../../hosts/registry.ts';
import type { Plan } from '../../plan/index.ts';

export interface ScheduledRun {
  readonly file: string;
  /** The plan, with this repetition's seed. */
  readonly plan: Plan;
  /** The 0-based repetition number. */
  readonly round: number;
}

export function scheduleRuns(
  plans: readonly { readonly file: string; readonly plan: Plan }[],
  repeat: number,
): readonly ScheduledRun[] {
  return Array.from({ length: repeat }, (_, round) =>
    plans.map(({ file, plan }) => ({ file, plan: { ...plan, seed: plan.seed + round }, round })),
  ).flat();
}

/**
 * Returns whether a run can finish within the budget, assuming that it takes the plan's `time`. All values are in ms.
 */
export function fitsBudget({ plan }: ScheduledRun, elapsed: number, budget: number): boolean {
  // A simulation takes almost no real time, so do not count its `time`.
  return elapsed + (isSimulator(plan.host) ? 0 : plan.time) <= budget;
}
