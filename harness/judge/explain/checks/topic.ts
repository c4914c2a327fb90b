/** What the explainers of the checks have in common. */
import type { ObservedOperation } from '../../../../checkers/observed.ts';
import { formatCompletionTime, describeOperation, type ViolationText } from '../phrases.ts';
import type { ProofPeriod, Scene } from '../../story/facts.ts';
import { isSameValue } from '../../../../checkers/identity.ts';
import { displayValue } from '../value.ts';
import type { CheckResult } from '../../../../checkers/types.ts';

export interface CheckExplanation extends ViolationText {
  /** The operations that the sentences cite. Faults between the first and the last of them are reported. */
  readonly citedOperations: readonly ObservedOperation[];
  readonly isLoss?: boolean;
  /** True if a read has returned a lost element earlier, so that it is no unfinished work. */
  readonly wasPresent?: boolean;
  /** Replaces the op indexes and nodes of `citedOperations`, for an account that cites no client operations. */
  readonly span?: Omit<Scene, 'faults'>;
  /** Replaces the times of `citedOperations`. */
  readonly period?: ProofPeriod;
}

/** Puts a check's proof into words. It is given only the operations that the proof cites, in the order of their invocations. */
export type ViolationExplainer = (
  check: CheckResult,
  operations: readonly ObservedOperation[],
) => CheckExplanation | undefined;

/** Returns a function that finds a cited operation by its invocation. */
export const finderOf =
  (operations: readonly ObservedOperation[]) =>
  (index: number): ObservedOperation =>
    operations.find(({ op }) => op === index)!;

/** Describes an operation's result, such as `Process 2's read (op 9) returned 7 on n2 at 1.200 s.` */
export function outcomeSentence(operation: ObservedOperation): string {
  const { outcome, result, value, node, error } = operation;
  const hasResult = value === null || (result !== null && !isSameValue(result, value));
  const ended =
    outcome === 'ok'
      ? hasResult
        ? `returned ${displayValue(result)}`
        : 'was acknowledged'
      : `${outcome === 'unknown' ? 'ended with an unknown outcome' : 'failed'}${error === undefined ? '' : ` (${error})`}`;
  return `${capitalize(describeOperation(operation))} ${ended}${node === undefined ? '' : ` on ${node}`}${formatCompletionTime(operation)}.`;
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
