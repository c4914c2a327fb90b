/** Explains why a log cannot have returned an offset or contained the entries that were read. */
import { isList } from '../../../../history/json.ts';
import type { ViolationInput } from '../object-context.ts';
import { isBefore, lastCompleted, mayTakeEffect, type ObservedOperation } from '../operation.ts';
import { describeProcess, type ViolationText } from '../phrases.ts';
import { explainSequence } from './sequences.ts';
import { isSameValue } from '../value.ts';

export function explainLog({ failingOperation, operations }: ViolationInput): ViolationText | undefined {
  const adders = operations.filter(({ f }) => f === 'append');
  if (failingOperation.f === 'append')
    return explainOffset(failingOperation, adders) ?? explainOffsetAlreadyRead(failingOperation, operations);
  return explainSequence({
    failingOperation,
    appends: adders,
    resets: [],
    operations,
    positionOf: offsetOf,
    sequenceReadBy: (operation) => {
      if (operation.f !== 'read' || operation.outcome !== 'ok') return undefined;
      const from = typeof operation.value === 'number' ? operation.value : 0;
      return { pieces: isList(operation.result) ? operation.result : [], from };
    },
  });
}

/** Returns the offset that an append returned. A result that equals the appended value is not treated as an offset. */
function offsetOf({ outcome, value, result }: ObservedOperation): number | undefined {
  return outcome === 'ok' && typeof result === 'number' && !isSameValue(value, result) ? result : undefined;
}

function explainOffset(
  failingOperation: ObservedOperation,
  adders: readonly ObservedOperation[],
): ViolationText | undefined {
  const offset = offsetOf(failingOperation);
  if (offset === undefined) return undefined;
  const others = adders.filter(
    (operation) =>
      operation !== failingOperation && mayTakeEffect(operation) && operation.op < failingOperation.end,
  );
  const sameOffsetAppend = others.find((operation) => offsetOf(operation) === offset);
  if (sameOffsetAppend !== undefined) {
    return {
      pattern: 'offset given twice',
      sentences: [`Offset ${offset} was also returned to ${describeProcess(sameOffsetAppend)}.`],
    };
  }
  const completedAppends = others.filter(
    (operation) => operation.outcome === 'ok' && isBefore(operation, failingOperation),
  );
  const higherOffsetAppend = lastCompleted(
    completedAppends.filter((operation) => (offsetOf(operation) ?? -1) > offset),
  );
  if (higherOffsetAppend !== undefined) {
    const sentence = `Offset ${offsetOf(higherOffsetAppend)} had been returned to ${describeProcess(higherOffsetAppend)} before this append began, and offsets must increase.`;
    return { pattern: 'offset went back', sentences: [sentence] };
  }
  if (offset >= completedAppends.length && offset <= others.length) return undefined;
  const sentence =
    offset > others.length
      ? `At most ${formatEntryCount(others.length)} can precede it, so offset ${offset} leaves a gap.`
      : `At least ${formatEntryCount(completedAppends.length)} came before it, so its offset cannot be ${offset}.`;
  return { pattern: 'wrong offset', sentences: [sentence] };
}

function explainOffsetAlreadyRead(
  failingOperation: ObservedOperation,
  operations: readonly ObservedOperation[],
): ViolationText | undefined {
  const offset = offsetOf(failingOperation);
  if (offset === undefined) return undefined;
  const read = lastCompleted(
    operations.filter(
      (operation) =>
        operation.f === 'read' &&
        operation.outcome === 'ok' &&
        isBefore(operation, failingOperation) &&
        isList(operation.result) &&
        operation.result.length > 0 &&
        (typeof operation.value === 'number' ? operation.value : 0) + operation.result.length > offset,
    ),
  );
  if (read === undefined) return undefined;
  return {
    pattern: 'offset went back',
    sentences: [
      `There was already an entry at offset ${offset}: ${describeProcess(read)} had read it before this append began.`,
    ],
  };
}

const formatEntryCount = (count: number): string => (count === 1 ? '1 entry' : `${count} entries`);
