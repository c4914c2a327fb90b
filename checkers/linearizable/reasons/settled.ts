/** Contradicts a read of a string by the last operation that could have changed it, or by an earlier read. */
import { isSameValue } from '../../identity.ts';
import { isBefore, latestCompletionIndex, mayPrecede, type ObservedOperation } from '../../observed.ts';
import { argument, type Argument, type Subject } from './reason.ts';
import { valueObservedBy } from './versions.ts';

/** `changes` are all operations that may have changed the string. `resets` are those that replace the whole string. */
export function settledValue(
  text: string,
  { failing, operations }: Subject,
  changes: readonly ObservedOperation[],
  resets: readonly ObservedOperation[],
): Argument | undefined {
  const possible = changes.filter((one) => mayPrecede(one, failing));
  // A failing compare-and-set is itself a change that was in progress.
  const lastEnd = changes.includes(failing) ? Infinity : latestCompletionIndex(possible);
  const read = operations.findLast((one) => {
    const seen = one.f !== 'cas' && isBefore(one, failing) ? valueObservedBy(one) : undefined;
    return seen !== undefined && !isSameValue(seen, text) && lastEnd < one.op;
  });
  if (read)
    return argument('stale read', {
      is: 'unchanged since read',
      value: read.result,
      by: read.op,
      isText: true,
    });

  const change = settledWrite(possible, failing);
  if (change !== undefined && change.f !== 'cas') {
    const { f, value } = change;
    const isLeft =
      f === 'append' && typeof value === 'string' ? text.endsWith(value) : f !== 'delete' && text === value;
    if (!isLeft) return argument('stale read', { is: 'last change', by: change.op });
  }

  const reset = settledWrite(
    resets.filter((one) => mayPrecede(one, failing)),
    failing,
  );
  const isMissed = reset?.f === 'put' && typeof reset.value === 'string' && !text.startsWith(reset.value);
  return isMissed ? argument('stale read', { is: 'last overwrite', by: reset.op }) : undefined;
}

/** Returns the one of `writes` that began after all others had ended, and ended before `failing` began. */
function settledWrite(
  writes: readonly ObservedOperation[],
  failing: ObservedOperation,
): ObservedOperation | undefined {
  const last = writes.reduce((a, b) => (b.op > a.op ? b : a), writes[0]!) as ObservedOperation | undefined;
  return last && isBefore(last, failing) && writes.every((one) => one === last || isBefore(one, last))
    ? last
    : undefined;
}
