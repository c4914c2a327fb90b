/** Turns the decision on a seed into what a campaign counts. */
import type { Expectation } from '../judge/findings/expectation.ts';
import { wideEntriesOf } from '../judge/findings/finding.ts';
import type { KnownSignatures } from '../judge/findings/known.ts';
import { describeSeedError } from './report/failures.ts';
import type { Judged, LocatedFinding, Outcome } from '../run/subject.ts';
import { decidePass, isOpen, omissionsOf } from '../judge/findings/decision.ts';
import type { Omission } from '../../checkers/omissions.ts';

export type Finished<Result extends Judged = Judged> =
  | Result
  | Exclude<Outcome, { kind: 'aborted' | 'judged' }>;

export interface Triage {
  /** The member of the tally that counts the seed. */
  readonly status: 'valid' | 'invalid' | 'known' | 'unknown' | 'skipped' | 'crashed' | 'hung';
  /** The new findings, or the error of a seed without a verdict. */
  readonly failures: readonly LocatedFinding[];
  readonly knownFindings: readonly LocatedFinding[];
  /** For an unknown seed, the first check that keeps it from passing. */
  readonly doubt?: LocatedFinding | undefined;
  /** For a seed that passed, what it did not check. */
  readonly leftOut?: readonly Omission[];
}

/** `variant` is what the seed's variant expects, if anything. */
export function triage(
  outcome: Finished,
  knownSignatures: KnownSignatures,
  variant: Expectation | undefined,
): Triage {
  if (outcome.kind !== 'judged')
    return { status: outcome.kind, failures: [describeSeedError(outcome)], knownFindings: [] };
  const decision = decidePass(outcome, { known: knownSignatures, variant });
  const divided = {
    failures: decision.findings.filter(isOpen).map(({ subject }) => subject),
    knownFindings: decision.findings
      .filter((ruling) => !isOpen(ruling))
      .map(({ subject: finding }) => {
        const wideEntries = wideEntriesOf(finding, knownSignatures);
        return wideEntries.length === 0 ? finding : { ...finding, wideEntries };
      }),
  };
  if (decision.status === 'failed') return { status: 'invalid', ...divided };
  if (outcome.isSkipped) return { status: 'skipped', ...divided };
  if (decision.status === 'unknown')
    return { status: 'unknown', ...divided, doubt: outcome.undecided[decision.undecided.findIndex(isOpen)] };
  const leftOut = [...(outcome.leftOut ?? []), ...omissionsOf(decision)];
  return { status: outcome.findings.length === 0 ? 'valid' : 'known', ...divided, leftOut };
}
