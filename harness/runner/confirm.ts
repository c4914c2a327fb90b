/** Compares the online check of a run with the check of its full history. */
import { composeVerdicts } from '../../checkers/types.ts';
import type { RunVerdict } from '../store/verdict.ts';

type OnlineViolation = Pick<NonNullable<RunVerdict['seen']>, 'checker' | 'index' | 'description'>;

/**
 * Adds an `unknown` check result if the full check does not confirm a violation found online. One of the two checkers
 * is then wrong, so nothing is proven.
 */
export function withOnlineConfirmation<T extends Pick<RunVerdict, 'verdict' | 'checks'>>(
  seen: OnlineViolation | undefined,
  judged: T,
): T {
  const whole = judged.checks.find(({ checker }) => checker === seen?.checker);
  if (seen === undefined || whole?.verdict !== 'valid') return judged;
  const summary = `op ${seen.index}, ${seen.description}, was reported as a violation during the run, but the full check does not confirm it; this is a bug in Faultline, please report it`;
  return withUnknownResult(judged, 'online', summary);
}

/** Adds an `unknown` check result if there is a `summary`. */
export function withUnknownResult<T extends Pick<RunVerdict, 'verdict' | 'checks'>>(
  judged: T,
  checker: string,
  summary: string | undefined,
): T {
  if (summary === undefined) return judged;
  const checks = [...judged.checks, { checker, verdict: 'unknown' as const, summary, details: null }];
  return { ...judged, verdict: composeVerdicts(checks.map(({ verdict }) => verdict)), checks };
}
