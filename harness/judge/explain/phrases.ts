/** Phrases from which explanations are built. */
import type { Json } from '../../../history/op.ts';
import type { CitedObservation } from '../../../checkers/invariants/status/observation.ts';
import { jsonText } from '../../../history/numbers.ts';
import { elideMiddle, formatMilliseconds } from '../../../platform/text/text.ts';
import type { ObservedOperation } from '../../../checkers/observed.ts';
import { describeType, displayValue } from './value.ts';
import { saysOutcomeIsOpen } from '../../../history/error-words.ts';

export interface ViolationText {
  /** The kind of violation, such as `stale read` or `lost write`. */
  readonly pattern: string;
  /** Sentences that explain why the result is impossible. */
  readonly sentences: readonly string[];
  /** What the user can do if the system is meant to behave so. */
  readonly advice?: readonly string[];
  /** Advice on a field that only the plan of an external program can have. */
  readonly programAdvice?: readonly string[];
}

const MAX_FIELDS_TEXT_LENGTH = 300;

export const formatNsAsSeconds = (ns: number): string => `${(ns / 1e9).toFixed(3)} s`;

/** Returns whether the operation has timestamps. In a history without timestamps, all ops are at time 0. */
const isTimed = ({ invoked, completed = 0 }: ObservedOperation): boolean => invoked > 0 || completed > 0;

/** Formats the invocation time, such as `, invoked at 0.030 s`. */
export const formatInvocationTime = (operation: ObservedOperation): string =>
  isTimed(operation) ? `, invoked at ${formatNsAsSeconds(operation.invoked)}` : '';

/** Formats the completion time, such as ` at 0.030 s`. */
export const formatCompletionTime = (operation: ObservedOperation): string =>
  operation.completed === undefined || !isTimed(operation)
    ? ''
    : ` at ${formatNsAsSeconds(operation.completed)}`;

/** Names an operation, such as `process 3's write of 7 (op 12)`. */
export function describeOperation({ process, f, value, op }: ObservedOperation): string {
  if (f === 'txn') return `process ${process}'s transaction (op ${op})`;
  const noun = f === 'cas' ? 'compare-and-set' : f;
  const written = f === 'cas' && Array.isArray(value) ? (value as readonly Json[])[1]! : value;
  return `process ${process}'s ${noun}${written === null ? '' : ` of ${displayValue(written)}`} (op ${op})`;
}

/**
 * Formats when a write completed relative to a read, such as `acknowledged at 0.030 s, 10.0 ms before the read began`.
 */
export function describeAcknowledgement(
  operation: ObservedOperation,
  failingOperation: ObservedOperation,
): string {
  const acknowledged = `acknowledged${formatCompletionTime(operation)}`;
  if (operation.end > failingOperation.op)
    return `${acknowledged}, while the ${operationNoun(failingOperation)} was in progress`;
  if (!isTimed(operation)) return `${acknowledged} before the ${operationNoun(failingOperation)} began`;
  const ago = (failingOperation.invoked - operation.completed!) / 1e6;
  return `${acknowledged}, ${ago < 0.01 ? 'just' : formatMilliseconds(ago)} before the ${operationNoun(failingOperation)} began`;
}

/** Names an operation's process and time, such as `process 1 at 0.040 s (op 3)`. */
export function describeProcess(operation: ObservedOperation): string {
  const at = isTimed(operation) ? ` at ${formatNsAsSeconds(operation.completed ?? operation.invoked)}` : '';
  return `process ${operation.process}${at} (op ${operation.op})`;
}

export function formatTimes(n: number): string {
  return n === 1 ? 'once' : n === 2 ? 'twice' : `${n} times`;
}

function operationNoun({ f }: ObservedOperation): string {
  if (f === 'cas') return 'compare-and-set';
  return f === 'get' || f === 'read' ? 'read' : f === 'txn' ? 'transaction' : f;
}

/**
 * Describes an operation that was reported as failed but took effect. Often the client could not know the outcome: an
 * error such as a timeout leaves open whether the operation took effect.
 */
export function describeFailedWithEffect(operation: ObservedOperation, effect: string): readonly string[] {
  const error = operation.error === undefined ? '' : ` (${operation.error})`;
  const hint =
    operation.outcome === 'mismatch'
      ? 'A compare-and-set that reports a mismatch must have no effect. A retry may have found the value that its first attempt wrote.'
      : saysOutcomeIsOpen(operation.error ?? '')
        ? 'That error does not show whether the operation took effect, so the client must report it as `info`, not as `fail`.'
        : '`fail` means that the operation definitely had no effect; a client that cannot know that must report `info`.';
  return [`${effect}, ${describeOperation(operation)}, was reported as \`fail\`${error}.`, hint];
}

/** The hint for a value that differs from a written one only in its type. */
export function typeHint(readValue: Json, written: Json): string {
  return `${displayValue(written)} was written, but it is ${describeType(written)}, not ${describeType(readValue)}. If they are meant to be equal, the client must return the type that it wrote.`;
}

export function observationSentence(
  { node, time, index, isPrinted, fields }: Omit<CitedObservation, 'incarnation'>,
  isModule = false,
): string {
  const fieldTexts = Object.entries(fields).map(
    ([name, value]) => `${name} ${typeof value === 'string' ? value : jsonText(value)}`,
  );
  const text = elideMiddle(fieldTexts.join(', '), MAX_FIELDS_TEXT_LENGTH);
  // A simulation sees states that are not in its history.
  if (isModule && isPrinted) return `At ${(time / 1e9).toFixed(3)} s, ${node} had ${text}.`;
  return `At ${(time / 1e9).toFixed(3)} s, ${node} ${isPrinted ? 'printed' : 'reported'} ${text} (op ${index}).`;
}
