/** Finds why a queue or stack cannot have returned an element, or cannot have been empty. */
import { identityKey, isSameValue } from '../../identity.ts';
import {
  isBefore,
  lastCompleted,
  mayPrecede,
  mayTakeEffect,
  type ObservedOperation,
} from '../../observed.ts';
import { impossibleOrigin } from './origin.ts';
import { argument, FIRST_ELEMENTS, type Argument, type RemovalOrder, type Subject } from './reason.ts';

/** A value that was added more often than it can have been removed. Equal values are indistinguishable. */
interface Remaining {
  readonly puts: readonly ObservedOperation[];
  readonly takes: number;
}

export function ofQueue({ failing, operations }: Subject, order: RemovalOrder): Argument | undefined {
  const [take, verb] = order === 'lifo' ? (['pop', 'pushed'] as const) : (['dequeue', 'enqueued'] as const);
  if (failing.f !== take && failing.f !== 'peek') return undefined;
  const takes = operations.filter((one) => one.f === take && mayPrecede(one, failing));
  const puts = operations.filter(({ f }) => f === 'enqueue' || f === 'push');
  const { result: value } = failing;

  if (value === null) {
    const inside = remainingValues(puts, takes, failing);
    const put = lastCompleted(clearest(inside).flatMap((one) => one.puts));
    if (put === undefined) return undefined;
    const own = inside.find((one) => one.puts.includes(put))!;
    const first = inside.slice(0, FIRST_ELEMENTS).map((one) => one.puts[0]!.value);
    return argument(
      'wrongly empty',
      { is: 'still inside', verb, by: put.op, puts: own.puts.length, takes: own.takes },
      inside.length > 1 && { is: 'all inside', first, count: inside.length },
    );
  }

  const attempts = puts.filter((one) => isSameValue(one.value, value));
  const written = () => puts.filter(mayTakeEffect).map((one) => one.value);
  const origin = impossibleOrigin(value, verb, attempts, failing, written);
  if (origin) return origin;

  // A removal that ended later may have taken a copy that was added later.
  const taken = takes.filter(({ result, end }) => isSameValue(result, value) && end < failing.end);
  const own = attempts.filter((one) => mayPrecede(one, failing));
  if (taken.length >= own.length) {
    const counts = {
      takes: taken.length,
      puts: own.length,
      isBound: own.some(({ end }) => end > failing.end),
    };
    const pattern = failing.f === 'peek' ? 'removed element' : 'duplicate element';
    return argument(pattern, { is: 'taken before', value, verb, by: lastCompleted(taken)!.op, ...counts });
  }

  if (order === 'any') return undefined;
  const isAhead = (put: ObservedOperation): boolean =>
    order === 'least'
      ? typeof put.value === 'number' && typeof value === 'number' && put.value < value
      : !isSameValue(put.value, value) &&
        own.every((one) => (order === 'fifo' ? isBefore(put, one) : isBefore(one, put)));
  const [ahead] = clearest(remainingValues(puts.filter(isAhead), takes, failing));
  if (ahead === undefined) return undefined;
  const counts = { puts: ahead.puts.length, takes: ahead.takes };
  return argument('wrong order', { is: 'ahead', order, by: ahead.puts[0]!.op, ...counts });
}

/** Returns the values of `puts` that were certainly present throughout `failing`. */
function remainingValues(
  puts: readonly ObservedOperation[],
  takes: readonly ObservedOperation[],
  failing: ObservedOperation,
): readonly Remaining[] {
  // A removal of unknown outcome may have taken any element.
  if (takes.some(({ outcome }) => outcome === 'unknown')) return [];
  const taken = Map.groupBy(
    takes.filter(({ result }) => result !== null),
    ({ result }) => identityKey(result),
  );
  const certain = puts.filter((one) => one.outcome === 'ok' && isBefore(one, failing));
  return [...Map.groupBy(certain, ({ value }) => identityKey(value))]
    .map(([identity, own]) => ({ puts: own, takes: taken.get(identity)?.length ?? 0 }))
    .filter((one) => one.puts.length > one.takes);
}

/** Prefers a value of the counterexample, and one that was never removed, because the operation that added it then says everything. */
function clearest(inside: readonly Remaining[]): readonly Remaining[] {
  const proven = inside.filter(({ puts }) => puts.some(({ isInProof }) => isInProof));
  const candidates = proven.length > 0 ? proven : inside;
  const untaken = candidates.filter(({ takes }) => takes === 0);
  return untaken.length > 0 ? untaken : candidates;
}
