/**
 * Detects two values whose lifetimes would have to overlap. A value that was written once is present during a single
 * interval, which includes some moment of each operation that wrote or observed the value. The value is therefore
 * present throughout the time from the earliest completion to the latest invocation of those operations. If that
 * invocation precedes that completion, the value is present at some moment between the two.
 */
import type { Json } from '../../../history/op.ts';
import { identityKey, isSameValue } from '../../identity.ts';
import { mayTakeEffect, type ObservedOperation } from '../../observed.ts';
import { argument, type Argument } from './reason.ts';
import type { Versions } from './versions.ts';

interface Lifetime {
  readonly value: Json;
  readonly firstCompleted: ObservedOperation;
  readonly lastInvoked: ObservedOperation;
}

export function overlappingValues(versions: Versions, failing: ObservedOperation): Argument | undefined {
  // The value after an append is not just its argument, so this analysis does not apply.
  if (versions.changes.some(({ operation }) => operation.f === 'append')) return undefined;
  return (
    findOverlap(lifetimesOf(versions, failing, true), failing) ??
    findOverlap(lifetimesOf(versions, failing, false), failing)
  );
}

function findOverlap(lives: readonly Lifetime[], failing: ObservedOperation): Argument | undefined {
  const fieldsOf = ({ value, firstCompleted, lastInvoked }: Lifetime) => ({
    value,
    by: firstCompleted.op,
    other: lastInvoked.op,
  });
  // The values that were certainly present throughout some interval, first the one whose interval ends at the failing operation.
  const whole = lives
    .filter(({ firstCompleted, lastInvoked }) => firstCompleted.end < lastInvoked.op)
    .sort((a, b) => Number(b.lastInvoked === failing) - Number(a.lastInvoked === failing));
  for (const outer of whole) {
    const inner = lives.find(
      (one) =>
        one !== outer &&
        one.firstCompleted.end < outer.lastInvoked.op &&
        outer.firstCompleted.end < one.lastInvoked.op,
    );
    if (inner)
      return argument(
        'two values at once',
        { is: 'lifetime', ...fieldsOf(outer) },
        { is: 'lifetime within', ...fieldsOf(inner) },
      );
  }
  return undefined;
}

/** Returns the lifetime of each value that exactly one operation wrote, as far as the counterexample or all operations show it. */
function lifetimesOf(
  { changes, observations, initialValue }: Versions,
  failing: ObservedOperation,
  isOfProof: boolean,
): readonly Lifetime[] {
  const writes = changes.filter(({ operation }) => mayTakeEffect(operation) && operation.op < failing.end);
  const writesByValue = Map.groupBy(writes, ({ value }) => identityKey(value));
  const accesses = [...writes, ...observations].filter(
    ({ operation }) => operation.op < failing.end && (operation.isInProof || !isOfProof),
  );
  return [...Map.groupBy(accesses, ({ value }) => identityKey(value))].flatMap(([identity, all]) => {
    const { value } = all[0]!;
    if (initialValue === undefined || isSameValue(value, initialValue)) return [];
    if (writesByValue.get(identity)?.length !== 1) return [];
    const operations = all.map(({ operation }) => operation);
    const firstCompleted = operations.reduce((a, b) => (b.end < a.end ? b : a));
    return { value, firstCompleted, lastInvoked: operations.reduce((a, b) => (b.op > a.op ? b : a)) };
  });
}
