/** Explains an impossible read of a string by the last operation that could have changed it, or by an earlier read. */
import type { Json } from '../../history/op.ts';
import type { ViolationInput } from './object-context.ts';
import { isBefore, lastCompleted, mayTakeEffect, type ObservedOperation } from './operation.ts';
import {
  describeAcknowledgement,
  describeProcess,
  describeOperation,
  type ViolationText,
} from './phrases.ts';
import { isSameValue, displayValue } from './value.ts';
import { valueObservedBy } from './versions.ts';

/** `changes` are all operations that may have changed the string. `resets` are those that replace the whole string. */
export function explainSettledValue(
  saw: Json,
  { last, operations }: ViolationInput,
  changes: readonly ObservedOperation[],
  resets: readonly ObservedOperation[],
): ViolationText | undefined {
  return (
    explainByEarlierRead(saw, last, operations, changes) ??
    explainByLastChange(saw, last, lastCompleted(settledWrites(changes, last))) ??
    explainByLastOverwrite(saw, last, lastCompleted(settledWrites(resets, last)))
  );
}

/** Returns the successful operations that began after all others in `all` had ended, and ended before `last` began. */
function settledWrites(
  all: readonly ObservedOperation[],
  last: ObservedOperation,
): readonly ObservedOperation[] {
  const some = all.filter((act) => act !== last && mayTakeEffect(act) && act.op < last.end);
  return some.filter(
    (act) =>
      act.outcome === 'ok' && isBefore(act, last) && some.every((one) => one === act || isBefore(one, act)),
  );
}

function explainByEarlierRead(
  saw: Json,
  last: ObservedOperation,
  acts: readonly ObservedOperation[],
  changes: readonly ObservedOperation[],
): ViolationText | undefined {
  const other = acts.findLast((act) => {
    const seen = isBefore(act, last) && act.f !== 'cas' ? valueObservedBy(act) : undefined;
    return (
      seen !== undefined &&
      !isSameValue(seen, saw) &&
      changes.every((one) => !mayTakeEffect(one) || isBefore(one, act) || one.op > last.end)
    );
  });
  if (other === undefined) return undefined;
  const sentence = `${displayValue(valueObservedBy(other)!)} had been read by ${describeProcess(other)}, and no operation that could change it was in progress after that.`;
  return { pattern: 'stale read', sentences: [sentence] };
}

function explainByLastChange(
  saw: Json,
  last: ObservedOperation,
  change: ObservedOperation | undefined,
): ViolationText | undefined {
  if (change === undefined || change.f === 'cas') return undefined;
  const { f, value } = change;
  const isLeft =
    f === 'append' && typeof value === 'string'
      ? typeof saw === 'string' && saw.endsWith(value)
      : isSameValue(saw, f === 'delete' ? null : value);
  if (isLeft) return undefined;
  const left =
    f === 'append'
      ? `the value then ended with ${displayValue(value)}`
      : f === 'delete'
        ? 'the key was then absent'
        : `the value was then ${displayValue(value)}`;
  return {
    pattern: 'stale read',
    sentences: [
      `The last change was ${describeOperation(change)}, ${describeAcknowledgement(change, last)}; ${left}.`,
    ],
  };
}

function explainByLastOverwrite(
  saw: Json,
  last: ObservedOperation,
  reset: ObservedOperation | undefined,
): ViolationText | undefined {
  if (reset?.f !== 'put' || typeof reset.value !== 'string') return undefined;
  if (typeof saw === 'string' && saw.startsWith(reset.value)) return undefined;
  const sentence = `The last overwrite was ${describeOperation(reset)}, ${describeAcknowledgement(reset, last)}, so the value must start with ${displayValue(reset.value)}.`;
  return { pattern: 'stale read', sentences: [sentence] };
}
