/** Executes runs with limited concurrency. Runs start in order, and outcomes are returned in the same order. */
import type { ScheduledRun } from '../../../campaign/runs/turns.ts';

export interface ParallelRunOptions<Outcome> {
  readonly jobs: number;
  /** Called just before a run starts. Returns a reason to skip it, or undefined to proceed. */
  readonly skipReason: (scheduledRun: ScheduledRun) => string | undefined;
  readonly run: (scheduledRun: ScheduledRun) => Promise<Outcome>;
  readonly skippedOutcome: (scheduledRun: ScheduledRun, reason: string) => Outcome;
}

/** Rejects if `run` rejects. */
export async function runInParallel<Outcome>(
  turns: readonly ScheduledRun[],
  { jobs, skipReason, run, skippedOutcome: notRun }: ParallelRunOptions<Outcome>,
): Promise<readonly Outcome[]> {
  const outcomes: Outcome[] = [];
  let next = 0;
  const worker = async (): Promise<void> => {
    for (let at = next++; at < turns.length; at = next++) {
      const turn = turns[at]!;
      const reason = skipReason(turn);
      outcomes[at] = reason === undefined ? await run(turn) : notRun(turn, reason);
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, turns.length) }, worker));
  return outcomes;
}
