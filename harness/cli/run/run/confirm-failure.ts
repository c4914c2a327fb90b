/** Decides which failures `run` repeats before it calls them reproducible. */
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import { isSimulator } from '../../../hosts/registry.ts';
import type { Plan } from '../../../plan/index.ts';
import type { RunOptions } from '../../../run/plan/executor.ts';

/** The second run delays the verdict, and keeps its history in memory. */
const LIMITS = { ms: 60_000, ops: 200_000 } as const;

/** A failure that is expected or known is not repeated, so a run that passes takes no longer. */
export function failureConfirmer(
  plan: Plan,
  { signal, onEvent }: Pick<RunOptions, 'signal' | 'onEvent'>,
): NonNullable<RunOptions['confirm']> {
  return async (folder, { verdict, met, findings, started, ops }) => {
    const finding = verdict === 'invalid' && !met ? findings?.find(({ known }) => !known) : undefined;
    if (finding === undefined || signal.aborted || !resolveExecutionMode(plan).isDeterministic)
      return undefined;
    if (Date.now() - Date.parse(started) > LIMITS.ms || ops > LIMITS.ops) return undefined;
    const notify = (text: string): void => onEvent({ kind: 'notice', text });
    if (!isSimulator(plan.host)) notify('running the seed again, to see whether its failure repeats');
    const { isRunReproduced } = await import('../../../diagnose/replay/confirm-run.ts');
    try {
      const isReproduced = await isRunReproduced(folder, finding.signature, signal);
      // A simulated module keeps its variables from the first run, which it does not in a replay.
      return isSimulator(plan.host) ? isReproduced || undefined : isReproduced;
    } catch (error) {
      notify(`the second run failed: ${String(error).split('\n')[0]}`);
      return undefined;
    }
  };
}
