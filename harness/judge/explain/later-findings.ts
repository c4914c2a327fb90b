/**
 * Explains the findings after a run's first. A run that goes on past a known or reported finding matters for a later one,
 * which the run's own explanation does not describe.
 */
import type { CheckResult } from '../../../checkers/types.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { findingsOf } from '../findings.ts';
import type { Finding } from '../findings/finding.ts';
import { narrowToKind } from '../findings/narrow.ts';
import { explainFile, type ExplainOptions } from './index.ts';

type StoredFindings = NonNullable<RunVerdict['findings']>;

/** Each explanation reads the history again. */
const MAX_EXPLANATIONS = 8;

/** `stored` has one entry for each finding of `checks`, in the same order. */
export async function withLaterExplanations(
  stored: StoredFindings,
  checks: readonly CheckResult[],
  historyFile: string,
  options: ExplainOptions,
): Promise<StoredFindings> {
  const result = [...stored];
  let count = 0;
  for (const [index, finding] of findingsOf({ checks }).entries()) {
    if (index === 0 || stored[index]!.known === true || count === MAX_EXPLANATIONS) continue;
    const narrowed = narrowToFinding(checks, finding);
    const explanation = narrowed && (await explainFile(historyFile, narrowed, {}, options));
    if (explanation === undefined) continue;
    result[index] = { ...stored[index]!, explanation };
    count++;
  }
  return result;
}

/** Returns results in which `finding` is the only violation, or undefined if its check's details mix it with others. */
function narrowToFinding(
  checks: readonly CheckResult[],
  finding: Finding,
): readonly CheckResult[] | undefined {
  const { checker, kind } = finding;
  const own = checks.find((check) => check.checker === checker && check.verdict === 'invalid')!;
  const narrowed = narrowToKind(own, kind);
  return narrowed && [narrowed];
}
