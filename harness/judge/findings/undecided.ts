/** Tells apart the reasons why checks have no verdict, and orders them so that a cause comes before its effects. */
import { detailsOf } from '../../../checkers/details.ts';
import { MISSING_OUTPUT_TEXT } from '../../../checkers/run/crashes/nodes.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { uncheckedParts } from './unchecked-parts.ts';

/** Checks that are often unknown only because another is. */
const SECONDARY_CHECKS = ['non-vacuity', 'recovery'];

/** Matches the summary of a check that could not read its input or did not finish, rather than finding too little in it. */
const UNFINISHED_CHECK =
  /^no verdict\b|\blimit\b.*; allow more|^the checker crashed|^malformed history|\(line \d+ of the history\)|\bcheck\(\) (?:threw|returned)| has a bug: |\.log of \S+ could not be read/;

/** Whether an undecided check may have missed a violation that its input shows. */
export const isUnfinished = ({ checker, summary }: Pick<CheckResult, 'checker' | 'summary'>): boolean =>
  checker === 'assertions' || UNFINISHED_CHECK.test(summary);

/** Whether a check has warned that a part of the program's own reports is missing. */
export const lacksEvidence = ({ checker, warnings = [] }: CheckResult): boolean =>
  warnings.some((warning) => checker === 'assertions' || warning.endsWith(MISSING_OUTPUT_TEXT));

export function undecidedChecks(checks: readonly CheckResult[]): readonly CheckResult[] {
  const load = detailsOf(checks, 'non-vacuity');
  const rank = ({ checker }: CheckResult): number => {
    if (checker === 'nodes' || checker === 'lockstep') return -2;
    // The diagnosis says why the other checks had no operations.
    if (checker === 'non-vacuity' && (load?.isCause === true || load?.diagnosis !== undefined)) return -1;
    return Number(SECONDARY_CHECKS.includes(checker));
  };
  return [...checks.filter(({ verdict }) => verdict === 'unknown'), ...uncheckedParts(checks)].sort(
    (a, b) => rank(a) - rank(b),
  );
}

/** Returns the checks that did not pass. A node that died usually explains the other findings, so it comes first. */
export function unpassedChecks(checks: readonly CheckResult[]): readonly CheckResult[] {
  return [...checks.filter(({ verdict }) => verdict === 'invalid'), ...undecidedChecks(checks)].sort(
    (a, b) => Number(b.checker === 'nodes') - Number(a.checker === 'nodes'),
  );
}
