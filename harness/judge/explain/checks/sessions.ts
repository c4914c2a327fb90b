/** Explains a violation of a session's guarantee. The checker has already put its proof into words. */
import { sessionViolationOf } from '../evidence.ts';
import type { ViolationExplainer } from './topic.ts';

export const sessionExplainer: ViolationExplainer = (check, citedOperations) => {
  const { kind, sentences } = sessionViolationOf([check])!.proofs[0]!;
  return { pattern: kind, sentences, citedOperations };
};
