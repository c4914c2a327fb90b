/** Turns the results of a run's checks into its findings, and into the decision that `verdict.json` stores. */
import type { Anomaly } from '../../checkers/anomalies.ts';
import { kindWithoutFunction } from '../../checkers/run/crashes/crashing-function.ts';
import { entryOfCheck, traitsOfCheck } from '../../checkers/catalogue.ts';
import { anomalyKindFromOutput } from '../../checkers/run/crashes/log-template.ts';
import {
  afterCrash,
  deriveFindingKind,
  signatureOf,
  wideEntriesOf,
  type Finding,
} from './findings/finding.ts';
import { formerKinds, formerWideKinds } from '../migrations/known/check-kinds.ts';
import { undecidedChecks } from './findings/undecided.ts';
import type { RunVerdict } from '../store/verdict.ts';
import { caveatsOfDecision, decidePass, type Decision, type Policy } from './findings/decision.ts';
import { caveatsOf, isOmission, withCaveats } from '../../checkers/caveats.ts';
import { composeVerdicts, type CheckResult } from '../../checkers/types.ts';
import { withoutRandomWords } from '../secrets/comparison.ts';
import { detailsOf } from '../../checkers/details.ts';

type CheckSummary = Pick<
  RunVerdict['checks'][number],
  'checker' | 'verdict' | 'summary' | 'anomalies' | 'followsCrash'
>;

export interface CheckedRun {
  readonly checks: readonly CheckSummary[];
  readonly explanation?: Pick<NonNullable<RunVerdict['explanation']>, 'pattern'> | null | undefined;
}

/** Returns one finding for each anomaly of each invalid check, in the order of the checks. */
export function findingsOf({ checks, explanation }: CheckedRun): readonly Finding[] {
  return checks
    .filter(({ verdict }) => verdict === 'invalid')
    .flatMap((check, index) => {
      const { checker, summary } = check;
      const { quotes, namesFunction } = traitsOfCheck(checker);
      // The explanation describes only the first invalid check.
      const pattern = index === 0 && quotes === undefined ? explanation?.pattern : undefined;
      const anomalies: readonly Anomaly[] = check.anomalies?.length
        ? check.anomalies
        : [{ kind: fallbackAnomalyKind(check, pattern), summary }];
      return anomalies.map((anomaly, place) => {
        const kind = quotes === 'errors' ? withoutRandomWords(anomaly.kind) : anomaly.kind;
        const wide = [
          ...formerWideKinds(check, anomaly.kind),
          ...(namesFunction ? [kindWithoutFunction(anomaly.kind)].filter((one) => one !== anomaly.kind) : []),
        ];
        const others = [wide, anomaly.alias ?? [], formerKinds(check, anomalies, place, pattern)].flat();
        const aliases = [...new Set(others)].map((kind) => signatureOf({ checker, kind }));
        const wideAliases = wide.map((kind) => signatureOf({ checker, kind }));
        return {
          checker,
          ...anomaly,
          kind: check.followsCrash ? afterCrash(kind) : kind,
          aliases,
          ...(wide.length > 0 && { wideAliases }),
        };
      });
    });
}

/** Returns the kind of a check without `anomalies`. */
function fallbackAnomalyKind({ checker, summary }: CheckSummary, pattern: string | undefined): string {
  if (traitsOfCheck(checker).quotes !== undefined)
    return anomalyKindFromOutput(summary.replace(/(; see \S+)?(, and \d+ more.*)?$/s, ''));
  if (checker === 'linearizable' && pattern !== undefined) return pattern.replace(/^split brain: /, '');
  if (checker === 'workload') return deriveFindingKind(summary);
  return entryOfCheck(checker)?.anomaly ?? pattern ?? deriveFindingKind(summary);
}

export function decideRun(run: CheckedRun, policy: Policy): Decision {
  const verdict = composeVerdicts(run.checks.map((check) => check.verdict));
  const undecided = undecidedChecks(run.checks as readonly CheckResult[]);
  return decidePass({ verdict, findings: findingsOf(run), undecided }, policy);
}

/** Returns the findings as `verdict.json` stores them. */
export function storedFindings(run: CheckedRun, policy: Policy = {}): NonNullable<RunVerdict['findings']> {
  return decideRun(run, policy).findings.map(({ subject, ...ruling }) => {
    const wideEntries = wideEntriesOf(subject, policy.known ?? new Set());
    return {
      signature: signatureOf(subject),
      summary: subject.summary,
      ...ruling,
      ...((ruling.reason === 'known' || ruling.reason === 'consequence') && { known: true as const }),
      ...(wideEntries.length > 0 && { wideEntries }),
    };
  });
}

/** Returns the other fields of `verdict.json` that depend on the decision. */
export function storedDecision(
  run: CheckedRun & Pick<RunVerdict, 'checks'>,
  policy: Policy,
): Pick<RunVerdict, 'met' | 'checks' | 'operations' | 'undecided' | 'caveats' | 'leftOut'> {
  const decision = decideRun(run, policy);
  const added = caveatsOfDecision(decision);
  const checks = (run.checks as RunVerdict['checks']).map((result) =>
    withCaveats(
      result,
      added.filter(({ check }) => check === result.checker),
    ),
  );
  return {
    met: decision.status === 'passed',
    checks,
    undecided: decision.undecided.map(({ subject: { checker, summary, unknownClass }, ...ruling }) => ({
      checker,
      summary,
      unknownClass,
      ...ruling,
    })),
    operations: detailsOf(checks, 'non-vacuity')?.operations,
    caveats: caveatsOf(checks),
    leftOut: caveatsOf(checks).filter(isOmission),
  };
}
