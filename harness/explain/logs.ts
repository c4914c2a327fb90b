/** Explains why a log cannot have returned an offset or contained the entries that were read. */
import { isList } from '../../history/json.ts';
import type { ViolationInput } from './object-context.ts';
import { isBefore, lastCompleted, mayTakeEffect, type ObservedOperation } from './operation.ts';
import { describeProcess, type ViolationText } from './phrases.ts';
import { explainSequence } from './sequences.ts';
import { isSameValue } from './value.ts';

export function explainLog({ last, operations }: ViolationInput): ViolationText | undefined {
  const adders = operations.filter(({ f }) => f === 'append');
  if (last.f === 'append') return explainOffset(last, adders) ?? explainOffsetAlreadyRead(last, operations);
  return explainSequence({
    last,
    appends: adders,
    resets: [],
    operations,
    positionOf: offsetOf,
    sequenceReadBy: (act) => {
      if (act.f !== 'read' || act.outcome !== 'ok') return undefined;
      const from = typeof act.value === 'number' ? act.value : 0;
      return { pieces: isList(act.result) ? act.result : [], from };
    },
  });
}

/** Returns the offset that an append returned. A result that equals the appended value is not treated as an offset. */
function offsetOf({ outcome, value, result }: ObservedOperation): number | undefined {
  return outcome === 'ok' && typeof result === 'number' && !isSameValue(value, result) ? result : undefined;
}

function explainOffset(
  last: ObservedOperation,
  adders: readonly ObservedOperation[],
): ViolationText | undefined {
  const offset = offsetOf(last);
  if (offset === undefined) return undefined;
  const others = adders.filter((act) => act !== last && mayTakeEffect(act) && act.op < last.end);
  const same = others.find((act) => offsetOf(act) === offset);
  if (same !== undefined) {
    return {
      pattern: 'offset given twice',
      sentences: [`Offset ${offset} was also returned to ${describeProcess(same)}.`],
    };
  }
  const over = others.filter((act) => act.outcome === 'ok' && isBefore(act, last));
  const beyond = lastCompleted(over.filter((act) => (offsetOf(act) ?? -1) > offset));
  if (beyond !== undefined) {
    const sentence = `Offset ${offsetOf(beyond)} had been returned to ${describeProcess(beyond)} before this append began, and offsets must increase.`;
    return { pattern: 'offset went back', sentences: [sentence] };
  }
  if (offset >= over.length && offset <= others.length) return undefined;
  const sentence =
    offset > others.length
      ? `At most ${formatEntryCount(others.length)} can precede it, so offset ${offset} leaves a gap.`
      : `At least ${formatEntryCount(over.length)} came before it, so its offset cannot be ${offset}.`;
  return { pattern: 'wrong offset', sentences: [sentence] };
}

function explainOffsetAlreadyRead(
  last: ObservedOperation,
  acts: readonly ObservedOperation[],
): ViolationText | undefined {
  const offset = offsetOf(last);
  if (offset === undefined) return undefined;
  const read = lastCompleted(
    acts.filter(
      (act) =>
        act.f === 'read' &&
        act.outcome === 'ok' &&
        isBefore(act, last) &&
        isList(act.result) &&
        act.result.length > 0 &&
        (typeof act.value === 'number' ? act.value : 0) + act.result.length > offset,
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
