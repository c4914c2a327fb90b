/**
 * Decides which findings of a seed still mean something after an earlier one.
 *
 * A seed that goes on past a violation can reach a second bug, but it can also show the first bug in other ways. For example,
 * two leaders of one term accept different writes; the replicas then differ, reads are stale, and a follower never catches up.
 * Some consensus rules prove that the replicas have diverged. What other checks find after such a rule has broken is therefore
 * a *consequence*, and is not counted as new. The exceptions are what the program itself reports, such as a crash, and the rules
 * that a divergence cannot break.
 */
import { traitsOfCheck } from '../../../checkers/catalogue.ts';
import { detailsOf } from '../../../checkers/details.ts';
import type { CONSENSUS_RULES } from '../../../checkers/invariants/consensus/rules.ts';
import { onsetOf, type CheckedHistory } from '../../diagnose/recording/proof.ts';
import type { Divergence } from '../../judge/findings/decision.ts';
import { signatureOf, type Finding } from '../../judge/findings/finding.ts';
import type { Judged } from '../../run/subject.ts';

const DIVERGENCE_RULES: readonly string[] = [
  'one-leader-a-term',
  'committed-entries-survive',
  'leader-has-committed-entries',
  'entries-follow-commits',
  'entries-follow-leaders-log',
  'states-match',
] satisfies (keyof typeof CONSENSUS_RULES)[];
/** A correct node keeps these by itself, whatever the logs of its peers contain. */
const LOCAL_RULES: readonly string[] = [
  'term-never-decreases',
  'one-vote-a-term',
  'leader-appends-own-term',
  'match-never-decreases',
  'commit-is-replicated',
  'commits-own-term',
] satisfies (keyof typeof CONSENSUS_RULES)[];

/** `findings` lists the broken rules in the order in which they broke. */
export function findDivergence(run: CheckedHistory, findings: readonly Finding[]): Divergence | undefined {
  const rules = findings.filter(({ checker }) => checker === 'invariants');
  const cause = rules.find(({ kind }) => DIVERGENCE_RULES.includes(kind));
  if (cause === undefined) return undefined;
  const states = detailsOf(run.checks, 'invariants')?.invariants;
  const time = states?.find(({ name }) => name === cause.kind)?.broken?.time ?? Infinity;
  const isConsequence = (finding: Finding): boolean =>
    finding.checker === 'invariants'
      ? rules.indexOf(finding) > rules.indexOf(cause) && !LOCAL_RULES.includes(finding.kind)
      : traitsOfCheck(finding.checker).reports !== 'failure' && onsetOf(run, finding) >= time;
  return { cause: signatureOf(cause), consequences: findings.filter(isConsequence).map(signatureOf) };
}

/** Removes the consequences for which `isNew` is true, and names them in the summary of their cause. */
export function withoutConsequences<Seed extends Judged & { readonly divergence?: Divergence | undefined }>(
  seed: Seed,
  isNew: (finding: Finding) => boolean,
): Seed {
  const { divergence, findings } = seed;
  const removed = findings.filter((one) => divergence?.consequences.includes(signatureOf(one)) && isNew(one));
  if (removed.length === 0) return seed;
  const suffix = `; followed by ${removed.map(signatureOf).join(', ')}`;
  // A removed stall still explains why other checks lacked operations.
  const stop = removed.some(({ stopsService }) => stopsService) && { stopsService: true };
  return {
    ...seed,
    findings: findings
      .filter((one) => !removed.includes(one))
      .map((one) =>
        signatureOf(one) === divergence!.cause ? { ...one, ...stop, summary: one.summary + suffix } : one,
      ),
  };
}
