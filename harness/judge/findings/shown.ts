/** Chooses the finding that the output of a run is about: the one with a given signature, or else the first that is not known. */
import type { CheckResult } from '../../../checkers/types.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { FAILED_RESTART } from '../explain/checks/crashes.ts';
import { narrowToKind } from './narrow.ts';

type StoredFinding = NonNullable<RunVerdict['findings']>[number];

/** Returns undefined if that is the run's first finding, which commands and explanations take by default. */
export function laterFindingToShow(
  { findings = [] }: Pick<RunVerdict, 'findings'>,
  signature?: string,
): StoredFinding | undefined {
  const open = findings.filter(({ known }) => known !== true);
  // A system that is stuck because a node cannot restart is explained by that restart.
  const cause = open[0]?.signature.startsWith('recovery: ')
    ? open.find(({ explanation }) => explanation?.pattern === FAILED_RESTART)
    : undefined;
  const finding = findings.find((one) => one.signature === signature) ?? cause ?? open[0];
  return finding === findings[0] ? undefined : finding;
}

/** A later finding without an explanation gets its summary, because the run's own explanation is about the first. */
export function explanationToShow(
  run: Pick<RunVerdict, 'findings' | 'explanation'>,
  signature?: string,
): NonNullable<RunVerdict['explanation']> | undefined {
  const later = laterFindingToShow(run, signature);
  if (later === undefined) return run.explanation ?? undefined;
  return later.explanation ?? { pattern: later.signature, sentences: [`Result: ${later.summary}.`] };
}

/** Returns the checks with the summary and the proof of the finding in place of those of the first. Other checks keep no proof. */
export function checksToShow(
  run: Pick<RunVerdict, 'findings' | 'checks'>,
  signature?: string,
): readonly CheckResult[] {
  const shown = laterFindingToShow(run, signature)?.signature;
  return (run.checks as readonly CheckResult[]).map((check) => {
    if (shown === undefined || check.verdict !== 'invalid') return check;
    const prefix = `${check.checker}: `;
    if (!shown.startsWith(prefix)) return { ...check, details: null };
    return narrowToKind(check, shown.slice(prefix.length)) ?? check;
  });
}
