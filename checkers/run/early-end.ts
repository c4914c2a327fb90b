/** Corrects the results of a run that was stopped before its final reads. */
import type { CheckResult } from '../types.ts';

/**
 * Adjusts the check results of a run that stopped at a violation. Stopping cuts off pending operations and later
 * faults, so the run's goals cannot be measured, and advice to make the run longer would be wrong.
 */
export function adjustForEarlyEnd(results: readonly CheckResult[]): readonly CheckResult[] {
  const others = results.filter(({ checker }) => checker !== 'goals');
  if (!others.some(({ verdict }) => verdict === 'invalid')) return results;
  return others.map((result) =>
    (result.checker === 'non-vacuity' ||
      (result.checker === 'invariants' && result.lacksOperations === true)) &&
    result.verdict === 'unknown'
      ? { ...result, summary: 'not checked: the run ended early', caveats: [] }
      : result,
  );
}
