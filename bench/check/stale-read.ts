/**
 * Injects one stale read into a valid history.
 *
 * The result is never linearizable, regardless of concurrent operations. Every value is written at most once. Operation
 * A read or wrote the old value and completed before write B of another value began, and B completed before the stale
 * read began. The only write of the old value thus precedes A's end, B follows it, and nothing can restore the old
 * value before the read.
 *
 *     A: read → 1 |---|
 *     B: write 2        |---|
 *     read → 1                |---|
 *
 * The argument also holds with appends, since a value starts with what the last write stored. It would hold with
 * deletes except for null, which is never chosen as the stale value.
 */
import type { Json, Op } from '../../history/op.ts';

interface ObservedKeyValues {
  /** The value read or written by the last completed operation on this key. */
  lastValue?: Json;
  /** A value that a completed write has definitely overwritten. */
  overwrittenValue?: Json;
}

interface PendingRead {
  readonly invocation: Op;
  /** Snapshot of the key's `lastValue` and `overwrittenValue` at the time of the invocation. */
  readonly valuesAtInvocation: ObservedKeyValues;
}

/**
 * Yields the history with one read, invoked at index `from` or later, changed to return an overwritten value. Calls
 * `onStaleRead` with the index of that read's completion, or not at all if no read qualifies.
 */
export function* injectStaleRead(
  history: Iterable<Op>,
  from: number,
  onStaleRead: (index: number) => void = () => {},
): Generator<Op> {
  const keys = new Map<string, ObservedKeyValues>();
  const open = new Map<Op['process'], PendingRead>();
  let isSpoilt = false;
  for (const op of history) {
    if (isSpoilt) {
      yield op;
      continue;
    }
    const key = op.key ?? '';
    const keyValues = keys.getOrInsert(key, {});
    if (op.type === 'invoke') {
      open.set(op.process, { invocation: op, valuesAtInvocation: { ...keyValues } });
      yield op;
      continue;
    }
    const { invocation, valuesAtInvocation: before } = open.get(op.process)!;
    open.delete(op.process);
    const isRead = op.f === 'read' || op.f === 'get';
    if (isRead && op.type === 'ok' && invocation.index >= from && before.overwrittenValue !== undefined) {
      isSpoilt = true;
      onStaleRead(op.index);
      yield { ...op, value: before.overwrittenValue };
      continue;
    }
    yield op;
    if (op.type !== 'ok') continue;
    if (isRead) keyValues.lastValue = op.value ?? null;
    const written = isRead ? undefined : valueWrittenBy(invocation);
    if (written === undefined) continue;
    keyValues.lastValue = written;
    if (before.lastValue !== undefined && before.lastValue !== null)
      keyValues.overwrittenValue = before.lastValue;
  }
}

/** Returns the value written, or undefined if it depends on the previous value. */
function valueWrittenBy({ f, value }: Op): Json | undefined {
  if (f === 'cas') return Array.isArray(value) ? value[1] : undefined;
  return f === 'append' ? undefined : value;
}
