/** Corrects the results of a run that was stopped before its final reads. */
import type { CheckResult } from '../types.ts';

/**
 * A run that stops at a violation cuts off pending operations and later faults. Its goals cannot be measured, and advice on
 * making the run longer would be wrong.
 */
export function afterEarlyEnd(results: readonly CheckResult[]): readonly CheckResult[] {
  const others = results.filter(({ checker }) => checker !== 'goals');
  if (!others.some(({ verdict }) => verdict === 'invalid')) return results;
  return others.map((result) =>
    result.checker === 'non-vacuity' && result.verdict === 'unknown'
      ? { ...result, summary: 'not checked: the run ended early' }
      : result,
  );
}
