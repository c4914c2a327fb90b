/**
 * Reruns the first seed of each kind of violation and records it in a normal run folder. Simulation is deterministic,
 * so a seed that does not fail again indicates a bug in Faultline.
 */
import type { RunEvent } from '../runner/events.ts';
import type { RunOutcome } from '../runner/run.ts';
import type { RunOptions } from '../runner/running.ts';
import type { Plan } from '../plan/index.ts';
import { hasVerdict, type FailureGroup } from './failures.ts';
import type { Recorded } from './report.ts';

/** Maximum number of violation kinds to record, since run folders can be large. */
const MAX_RECORDED = 5;

export interface RecordOptions {
  readonly out: string;
  readonly signal: AbortSignal;
  readonly onEvent: (event: RunEvent) => void;
  /** Loads the saved plan of a failing seed. */
  readonly planOf: (file: string) => Plan;
  readonly run: (plan: Plan, options: RunOptions) => Promise<RunOutcome>;
  /** Returns the commands that reproduce the run. */
  readonly reproduce: (folder: string, planFile: string) => readonly string[];
}

export async function recordFailures(
  groups: readonly FailureGroup[],
  { out, signal, onEvent, planOf, run, reproduce }: RecordOptions,
): Promise<readonly Recorded[]> {
  const recorded: Recorded[] = [];
  const found = groups.filter(({ checker }) => hasVerdict(checker));
  for (const { failures } of found.slice(0, MAX_RECORDED)) {
    if (signal.aborted) break;
    const { seed, plan } = failures[0]!;
    if (plan === undefined) continue;
    const { folder, verdict } = await run(planOf(plan), {
      out,
      signal,
      onEvent,
      reproduce: (folder) => reproduce(folder, plan),
    });
    if (signal.aborted) break;
    recorded.push({ seed, folder, verdict: verdict.verdict, confirmed: verdict.verdict === 'invalid' });
  }
  return recorded;
}
