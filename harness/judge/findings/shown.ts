/** Chooses the finding that the output of a run is about: the one with a given signature, or else the first that is not known. */
import type { CheckResult } from '../../../checkers/types.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { narrowToKind } from './narrow.ts';

type StoredFinding = NonNullable<RunVerdict['findings']>[number];

/** Returns undefined if that is the run's first finding, which commands and explanations take by default. */
export function laterFindingToShow(
  { findings = [] }: Pick<RunVerdict, 'findings'>,
  signature?: string,
): StoredFinding | undefined {
  const finding =
    findings.find((one) => one.signature === signature) ?? findings.find(({ known }) => known !== true);
  return finding === findings[0] ? undefined : finding;
}

/** Returns the run's own explanation if the finding has none. */
export function explanationToShow(
  run: Pick<RunVerdict, 'findings' | 'explanation'>,
  signature?: string,
): NonNullable<RunVerdict['explanation']> | undefined {
  return laterFindingToShow(run, signature)?.explanation ?? run.explanation ?? undefined;
}

/** Returns the checks with the summary and the proof of the finding in place of those of its check's first. */
export function checksToShow(
  run: Pick<RunVerdict, 'findings' | 'checks'>,
  signature?: string,
): readonly CheckResult[] {
  const shown = laterFindingToShow(run, signature)?.signature;
  return (run.checks as readonly CheckResult[]).map((check) => {
    const prefix = `${check.checker}: `;
    return (shown?.startsWith(prefix) === true && narrowToKind(check, shown.slice(prefix.length))) || check;
  });
}
