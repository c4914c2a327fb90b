/**
 * Once a campaign has a finding, the seeds of a program no longer stop at a violation, which would mostly be the same one. Their
 * results count until the replicas have diverged. From then on, wrong reads, stalls and further broken rules are to be expected.
 * What the program itself reports, such as a crash, always counts.
 */
import type { CONSENSUS_RULES } from '../../../checkers/invariants/consensus/rules.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import type { SeedOutcome } from '../outcome.ts';
import type { Candidate } from '../strategy.ts';

const DIVERGENCE_RULES: readonly string[] = [
  'one-leader-a-term',
  'committed-entries-survive',
  'leader-has-committed-entries',
  'entries-follow-commits',
  'entries-follow-leaders-log',
  'states-match',
] satisfies (keyof typeof CONSENSUS_RULES)[];
const REPORTS_OF_PROGRAM = ['nodes', 'assertions', 'log-pattern'];

export function pastFindings(candidate: Candidate): Candidate {
  return { ...candidate, plan: { ...candidate.plan, onViolation: 'continue' } };
}

/** A plan that asks to continue keeps all its findings. */
export function withoutConsequences({ plan, space }: Candidate, outcome: SeedOutcome): SeedOutcome {
  if (outcome.kind !== 'judged' || plan.onViolation === space.base.onViolation) return outcome;
  // These are in the order in which they broke.
  const rules = outcome.findings.filter(({ checker }) => checker === 'invariants');
  const divergence = rules.findIndex(({ kind }) => DIVERGENCE_RULES.includes(kind));
  if (divergence < 0) return outcome;
  const causes: readonly Finding[] = rules.slice(0, divergence + 1);
  const findings = outcome.findings.filter(
    (one) => causes.includes(one) || REPORTS_OF_PROGRAM.includes(one.checker),
  );
  return { ...outcome, findings };
}
