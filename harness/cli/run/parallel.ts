/** Executes runs with limited concurrency. Runs start in order, and outcomes are returned in the same order. */
import type { ScheduledRun } from './turns.ts';

export interface ParallelRunOptions<Outcome> {
  readonly jobs: number;
  /** Called just before a run starts. Returns a reason to skip it, or undefined to proceed. */
  readonly skipReason: (turn: ScheduledRun) => string | undefined;
  readonly run: (turn: ScheduledRun) => Promise<Outcome>;
  readonly skippedOutcome: (turn: ScheduledRun, why: string) => Outcome;
}

/** Rejects if `run` rejects. */
export async function runInParallel<Outcome>(
  turns: readonly ScheduledRun[],
  { jobs, skipReason: refusal, run, skippedOutcome: notRun }: ParallelRunOptions<Outcome>,
): Promise<readonly Outcome[]> {
  const outcomes: Outcome[] = [];
  let next = 0;
  const worker = async (): Promise<void> => {
    for (let at = next++; at < turns.length; at = next++) {
      const turn = turns[at]!;
      const why = refusal(turn);
      outcomes[at] = why === undefined ? await run(turn) : notRun(turn, why);
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, turns.length) }, worker));
  return outcomes;
}
