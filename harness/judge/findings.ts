/** Turns the results of a run's checks into its findings, and compares these with what the plan expects. */
import { kindWithoutNumbers } from '../../checkers/run/assertions.ts';
import { kindWithoutFunction } from '../../checkers/run/crashes/crashing-function.ts';
import { checkersByName, type CheckerName } from '../../checkers/catalogue.ts';
import { anomalyKindFromOutput } from '../../checkers/run/crashes/log-template.ts';
import { GENERAL_PATTERNS } from './explain/checks/cited.ts';
import { explainsUnknown, fulfilsExpectation, type Expectation } from './findings/expectation.ts';
import {
  matchesAnySignature,
  deriveFindingKind,
  signatureOf,
  wideEntriesOf,
  type Finding,
} from './findings/finding.ts';
import type { KnownSignatures } from './findings/known.ts';
import { uncheckedParts } from './findings/unchecked-parts.ts';
import type { RunVerdict } from '../store/verdict.ts';

type CheckSummary = Pick<RunVerdict['checks'][number], 'checker' | 'verdict' | 'summary' | 'anomalies'>;

export interface CheckedRun {
  readonly checks: readonly CheckSummary[];
  readonly explanation?: Pick<NonNullable<RunVerdict['explanation']>, 'pattern'> | null | undefined;
}

/** Checks whose summary quotes the program's output. */
const CHECKS_QUOTING_OUTPUT = ['nodes', 'log-pattern', 'assertions'];

/** Returns one finding for each anomaly of each invalid check, in the order of the checks. */
export function findingsOf({ checks, explanation }: CheckedRun): readonly Finding[] {
  return checks
    .filter(({ verdict }) => verdict === 'invalid')
    .flatMap((check, index) => {
      const { checker, summary } = check;
      // The explanation describes only the first invalid check.
      const pattern =
        index === 0 && !CHECKS_QUOTING_OUTPUT.includes(checker) ? explanation?.pattern : undefined;
      const anomalies = check.anomalies?.length
        ? check.anomalies
        : [{ kind: fallbackAnomalyKind(check, pattern), summary }];
      return anomalies.map((anomaly, place) => {
        const isNamed = place === 0 || summary.includes(anomaly.summary.replace(/^".*?": /, ''));
        const isPattern = place === 0 && !anomalies.some(({ kind }) => kind === pattern);
        const former = [
          ...legacyCatchAllKinds(check),
          ...(checker === 'nodes' || checker === 'recovery'
            ? [kindWithoutFunction(anomaly.kind)].filter((kind) => kind !== anomaly.kind)
            : []),
          ...(checker === 'assertions'
            ? [kindWithoutNumbers(anomaly.kind)].filter((kind) => kind !== anomaly.kind)
            : []),
          ...(isNamed ? [deriveFindingKind(restoreLegacyWording(summary))] : []),
          ...(isPattern && pattern !== undefined ? [pattern] : []),
          ...(['watch', 'lease', 'assertions'].includes(checker)
            ? [deriveFindingKind(anomaly.summary.split(' · ', 1)[0]!)]
            : []),
        ];
        const aliases = [...new Set(former)].map((kind) => signatureOf({ checker, kind }));
        return { checker, ...anomaly, aliases };
      });
    });
}

/** Returns a summary in the words of the releases that derived signatures from it. */
function restoreLegacyWording(summary: string): string {
  return summary
    .replace(/^(not linearizable.*?): no valid order allows /s, '$1: nothing explains ')
    .replaceAll(' elements (including ', ' elements (')
    .replace(/( generated more than once): id (.*) was returned /s, '$1: $2 ');
}

/** Returns the kind of a check without `anomalies`: it knows only one kind, or an earlier release recorded it. */
function fallbackAnomalyKind({ checker, summary }: CheckSummary, pattern: string | undefined): string {
  if (CHECKS_QUOTING_OUTPUT.includes(checker))
    return anomalyKindFromOutput(summary.replace(/(; see \S+)?(, and \d+ more.*)?$/s, ''));
  if (checker === 'linearizable' && pattern !== undefined) return pattern.replace(/^split brain: /, '');
  if (checker === 'workload') return deriveFindingKind(summary);
  const entry = Object.hasOwn(checkersByName, checker) ? checkersByName[checker as CheckerName] : undefined;
  return entry?.anomaly ?? pattern ?? deriveFindingKind(summary);
}

/** Returns the former signatures of a check that named no kind of violation, and so stand for all of its kinds. */
function legacyCatchAllKinds({ checker, summary }: CheckSummary): readonly string[] {
  if (checker === 'linearizable')
    return [/^not linearizable( on key …)?/.exec(deriveFindingKind(summary))?.[0] ?? []].flat();
  if (checker === 'workload') return ['workload violation'];
  const general = GENERAL_PATTERNS[checker];
  return general === undefined || CHECKS_QUOTING_OUTPUT.includes(checker) || checker === 'recovery'
    ? []
    : [general];
}

/** The signature of a finding, and those of the findings of the same run that follow from it. */
export interface Divergence {
  readonly cause: string;
  readonly consequences: readonly string[];
}

/** Returns the signature of the known finding from which `finding` follows, if there is one. */
function knownCauseOf(
  finding: Finding,
  findings: readonly Finding[],
  knownSignatures: KnownSignatures,
  divergence: Divergence | undefined,
): string | undefined {
  if (divergence?.consequences.includes(signatureOf(finding)) !== true) return undefined;
  const cause = findings.find((one) => signatureOf(one) === divergence.cause);
  return cause && matchesAnySignature(cause, knownSignatures) ? divergence.cause : undefined;
}

/** Returns whether a run passes: its findings are those that the plan expects, apart from the known ones and their consequences. */
export function meetsExpectation(
  run: CheckedRun & Pick<RunVerdict, 'verdict'>,
  expectation: Expectation,
  knownSignatures: KnownSignatures = new Set(),
  divergence?: Divergence,
): boolean {
  const findings = findingsOf(run);
  const fresh = findings.filter(
    (finding) =>
      !matchesAnySignature(finding, knownSignatures) &&
      knownCauseOf(finding, findings, knownSignatures, divergence) === undefined,
  );
  if (expectation.expect === 'invalid') return fulfilsExpectation(fresh, expectation);
  const isConclusive = explainsUnknown(findings, [
    ...run.checks.filter(({ verdict }) => verdict === 'unknown'),
    ...uncheckedParts(run.checks),
  ]);
  return run.verdict !== 'unknown' && fresh.length === 0 && isConclusive;
}

/** Returns the findings as `verdict.json` stores them. */
export function storedFindings(
  run: CheckedRun,
  knownSignatures: KnownSignatures = new Set(),
  divergence?: Divergence,
): NonNullable<RunVerdict['findings']> {
  return findingsOf(run).map((finding, _, findings) => {
    const isListed = matchesAnySignature(finding, knownSignatures);
    const follows = isListed ? undefined : knownCauseOf(finding, findings, knownSignatures, divergence);
    const wideEntries = wideEntriesOf(finding, knownSignatures);
    return {
      signature: signatureOf(finding),
      summary: finding.summary,
      ...((isListed || follows !== undefined) && { known: true as const }),
      ...(follows !== undefined && { follows }),
      ...(wideEntries.length > 0 && { wideEntries }),
    };
  });
}
