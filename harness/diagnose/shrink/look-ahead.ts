/**
 * Lets a sequential search use several cores. Most candidates do not fail, so the ones that would follow if the current
 * one does not are started early. The search still takes results in its own order, so it ends the same with any number of jobs.
 */
import type { Plan } from '../../plan/index.ts';
import type { TrialRun } from '../../run/plan/trial/trial.ts';
import type { FailingRun, Pass } from './failing.ts';

export interface PassPosition {
  /** The current pass, and those that follow it. */
  readonly passes: readonly Pass[];
  /** What the current pass has started from, and what it has been told so far. */
  readonly from: FailingRun;
  readonly answers: (FailingRun | undefined)[];
}

/** Returns up to `count` plans that the search will run if none of them fails. `runsOf` returns those of one candidate. */
export async function upcomingPlans(
  { passes, from, answers }: PassPosition,
  count: number,
  runsOf: (candidate: Plan, pass: Pass) => readonly Plan[],
): Promise<readonly Plan[]> {
  const plans: Plan[] = [];
  let best = from;
  let asked = 0;
  try {
    for (const pass of passes)
      best = await pass.shrink(best, async (candidate) => {
        if (asked < answers.length) return answers[asked++];
        if (plans.push(...runsOf(candidate, pass)) >= count) throw new Error('enough candidates');
        return undefined;
      });
  } catch {
    // If a pass throws for a reason of its own, it does so again when the search gets there.
  }
  return plans.slice(0, count);
}

type RunPlan = (plan: Plan, signal: AbortSignal) => Promise<TrialRun | undefined>;

export class EarlyRuns {
  readonly #run: RunPlan;
  readonly #signal: AbortSignal;
  readonly #started = new Map<
    string,
    { readonly stop: AbortController; readonly result: ReturnType<RunPlan> }
  >();

  constructor(run: RunPlan, signal: AbortSignal) {
    this.#run = run;
    this.#signal = signal;
  }

  start(plan: Plan): void {
    const key = JSON.stringify(plan);
    if (this.#started.has(key)) return;
    const stop = new AbortController();
    const result = this.#run(plan, AbortSignal.any([this.#signal, stop.signal]));
    // An error counts only if the search gets to this plan.
    result.catch(() => undefined);
    this.#started.set(key, { stop, result });
  }

  /** Runs the plan now, unless it has been started. */
  take(plan: Plan): ReturnType<RunPlan> {
    const key = this.#started.size === 0 ? '' : JSON.stringify(plan);
    const result = this.#started.get(key)?.result ?? this.#run(plan, this.#signal);
    this.#started.delete(key);
    return result;
  }

  async stopAll(): Promise<void> {
    const runs = [...this.#started.values()];
    this.#started.clear();
    for (const { stop } of runs) stop.abort();
    await Promise.allSettled(runs.map(({ result }) => result));
  }
}
