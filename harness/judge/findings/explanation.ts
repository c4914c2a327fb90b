import type { RunVerdict } from '../../store/verdict.ts';

/**
 * Returns the explanation of the finding with `signature`, or else of the first finding that is not known. If that finding has none
 * of its own, returns the run's.
 */
export function explanationToShow(
  { findings = [], explanation }: Pick<RunVerdict, 'findings' | 'explanation'>,
  signature?: string,
): NonNullable<RunVerdict['explanation']> | undefined {
  const finding =
    findings.find((one) => one.signature === signature) ?? findings.find(({ known }) => known !== true);
  return finding?.explanation ?? explanation ?? undefined;
}
