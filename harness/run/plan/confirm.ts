/** Compares the online check of a run with the check of its full history. */
import { DEFECT, type Conclusion } from '../../../checkers/conclusion.ts';
import { composeVerdicts } from '../../../checkers/types.ts';
import type { RunVerdict } from '../../store/verdict.ts';

type OnlineViolation = Pick<NonNullable<RunVerdict['seen']>, 'checker' | 'index' | 'description'>;

/**
 * Adds an `unknown` check result if the full check does not confirm a violation found online. One of the two checkers
 * is then wrong, so nothing is proven.
 */
export function withOnlineConfirmation<T extends Pick<RunVerdict, 'verdict' | 'checks'>>(
  onlineViolation: OnlineViolation | undefined,
  judgeResult: T,
): T {
  const offlineResult = judgeResult.checks.find(({ checker }) => checker === onlineViolation?.checker);
  if (onlineViolation === undefined || offlineResult?.verdict !== 'valid') return judgeResult;
  const summary = `op ${onlineViolation.index}, ${onlineViolation.description}, was reported as a violation during the run, but the full check does not confirm it; this is a bug in Faultline, please report it`;
  return withUnknownResult(judgeResult, 'online', DEFECT, summary);
}

/** Adds an `unknown` check result if there is a `summary`. */
export function withUnknownResult<T extends Pick<RunVerdict, 'verdict' | 'checks'>>(
  judgeResult: T,
  checker: string,
  conclusion: Conclusion,
  summary: string | undefined,
): T {
  if (summary === undefined) return judgeResult;
  const checks = [...judgeResult.checks, { checker, ...conclusion, summary, details: null }];
  return { ...judgeResult, verdict: composeVerdicts(checks.map(({ verdict }) => verdict)), checks };
}
