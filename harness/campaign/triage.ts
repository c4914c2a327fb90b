/** Divides the findings of a seed into new and known ones, and decides how the seed is counted. */
import { explainsUnknown, isDocumented, type Expectation } from '../judge/findings/expectation.ts';
import { matchesAnySignature, wideEntriesOf, type Finding } from '../judge/findings/finding.ts';
import type { KnownSignatures } from '../judge/findings/known.ts';
import { describeSeedError } from './report/failures.ts';
import type { Judged, LocatedFinding, Outcome } from '../run/subject.ts';

export type Finished<Result extends Judged = Judged> =
  | Result
  | Exclude<Outcome, { kind: 'aborted' | 'judged' }>;

export interface Triage {
  /** The member of the tally that counts the seed. */
  readonly status: 'valid' | 'invalid' | 'known' | 'unknown' | 'skipped' | 'crashed' | 'hung';
  /** The new findings, or the error of a seed without a verdict. */
  readonly failures: readonly LocatedFinding[];
  readonly knownFindings: readonly LocatedFinding[];
}

/** `variant` is what the seed's variant expects, if anything. */
export function triage(
  outcome: Finished,
  knownSignatures: KnownSignatures,
  variant: Expectation | undefined,
): Triage {
  if (outcome.kind !== 'judged')
    return { status: outcome.kind, failures: [describeSeedError(outcome)], knownFindings: [] };
  const { verdict, findings, undecided } = outcome;
  const isKnown = (finding: Finding): boolean =>
    matchesAnySignature(finding, knownSignatures) ||
    (variant !== undefined && isDocumented(finding, variant));
  const divided = {
    failures: findings.filter((finding) => !isKnown(finding)),
    knownFindings: findings.filter(isKnown).map((finding) => {
      const wideEntries = wideEntriesOf(finding, knownSignatures);
      return wideEntries.length === 0 ? finding : { ...finding, wideEntries };
    }),
  };
  if (divided.failures.length > 0) return { status: 'invalid', ...divided };
  if (outcome.isSkipped) return { status: 'skipped', ...divided };
  if (findings.length === 0) return { status: verdict === 'valid' ? 'valid' : 'unknown', ...divided };
  return { status: explainsUnknown(findings, undecided) ? 'known' : 'unknown', ...divided };
}
