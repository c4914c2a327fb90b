/** Explains a violation of a session's guarantee. The checker has already put its proof into words. */
import type { CheckResult } from '../../../../checkers/types.ts';
import { sessionViolationOf } from '../evidence.ts';
import type { ViolationExplainer } from './topic.ts';

export function sessionExplainer(check: CheckResult): ViolationExplainer {
  const { kind, sentences } = sessionViolationOf([check])!.proofs[0]!;
  return { explain: (citedOperations) => ({ pattern: kind, sentences, citedOperations }) };
}
