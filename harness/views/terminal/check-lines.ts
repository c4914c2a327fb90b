/** The result of checking one history, as text. */
import chalk from 'chalk';
import { caveatsBesideSummaries } from '../../../checkers/caveats.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { inOwnTerms } from '../../../history/origins.ts';
import type { Report } from '../../judge/check/report.ts';
import { describeSources } from '../../judge/interpret/interpretation-text.ts';
import { describeSuggestion } from '../../judge/recheck.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import { formatCaveats } from './caveat-lines.ts';
import { formatCheckResults, tableLines } from './verdict.ts';
import { outageLines } from './measures.ts';
import { totalsLines } from './operation-totals.ts';
import { detailsOf, violationDetailsOf } from '../../../checkers/details.ts';
import { summaryOf } from '../../../checkers/races/proof.ts';
import { outcomeLines } from '../../judge/explain/races/outcomes.ts';

export function reportLines(report: Report): readonly string[] {
  const { history, prepared, judged, explanation, otherChoice, omitted } = report;
  const { verdict, torn, changes, origins } = judged;
  const checks = judged.checks as readonly CheckResult[];
  const interpretationText = prepared === undefined ? '' : chalk.dim(` · ${printableLine(prepared.about)}`);
  const notes = prepared === undefined ? changes : [describeSources(prepared.meaning), ...changes];
  const hint = otherChoice && `With ${describeSuggestion(otherChoice)}.`;
  const furtherRaces = violationDetailsOf(checks, 'races')?.proofs.slice(1) ?? [];
  // Another tool's history may not tell whom its faults hit, so the absence of an outage says little.
  const hasOutage = detailsOf(checks, 'availability')?.writes?.outages[0] !== undefined;
  return [
    `${chalk.bold(printableLine(history))} ${verdict}${interpretationText}`,
    ...notes.map((note) => chalk.dim(`  ${printableLine(note)}`)),
    ...(torn === undefined ? [] : [chalk.yellow(`line ${torn.line} is truncated and was ignored`)]),
    ...formatCaveats(
      caveatsBesideSummaries(checks).map((one) => ({ ...one, reason: inOwnTerms(one.reason, origins) })),
    ),
    ...(verdict === 'valid' ? totalsLines(detailsOf(checks, 'non-vacuity')?.operations) : []),
    ...(hasOutage ? outageLines(checks).map((line) => `  ${line}`) : []),
    ...formatCheckResults(verdict, checks, explanation, undefined, origins),
    ...furtherRaces.flatMap((proof) => tableLines(summaryOf(proof), outcomeLines(proof))),
    ...[hint, omitted].flatMap((text) => (text === undefined ? [] : ['', chalk.yellow(printableLine(text))])),
    '',
  ];
}
