/** Lets `run --known` treat the consequences of a known finding as `explore` does. */
import type { Plan } from '../../../plan/index.ts';
import type { RunOptions } from '../../../run/plan/executor.ts';

/** Returns undefined for a plan that expects findings, which would otherwise be reported as gone. */
export function divergenceFinder({ expect, onViolation }: Plan): RunOptions['findDivergence'] {
  if (expect !== 'valid' || onViolation === 'stop') return undefined;
  return async (run, historyFile) => {
    const findings = (await import('../../../judge/findings.ts')).findingsOf(run);
    if (findings.length < 2 || !findings.some(({ checker }) => checker === 'invariants')) return undefined;
    const { readHistory } = await import('../../../../history/reader.ts');
    const { findDivergence } = await import('../../../campaign/search/consequences.ts');
    return findDivergence({ checks: run.checks, history: [...readHistory(historyFile)] }, findings);
  };
}
