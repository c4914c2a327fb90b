/** Explains why a queue or stack cannot have returned an element, or cannot have been empty. */
import type { Json } from '../../history/op.ts';
import type { Subject } from './about.ts';
import { isBefore, latest, mayCount, type Act } from './act.ts';
import { impossibleOrigin } from './origin.ts';
import { since, times, typeHint, who, whose, type Finding } from './say.ts';
import { isSame, listed, shown, textOf } from './value.ts';

export type Order = 'fifo' | 'lifo' | 'least' | 'any';

interface Moves {
  readonly last: Act;
  readonly puts: readonly Act[];
  /** Dequeues or pops that returned an element. */
  readonly takes: readonly Act[];
  /** Dequeues or pops with an unknown outcome, which may have removed any element. */
  readonly blind: readonly Act[];
}

export function queueIn({ last, acts }: Subject, order: Order): Finding | undefined {
  if (last.f !== 'dequeue' && last.f !== 'pop') return undefined;
  const takers = acts.filter((act) => act.f === last.f && act !== last && act.op < last.end);
  const moves: Moves = {
    last,
    puts: acts.filter(({ f }) => f === 'enqueue' || f === 'push'),
    takes: takers.filter((act) => act.outcome === 'ok' && act.result !== null),
    blind: takers.filter((act) => act.outcome === 'unknown'),
  };
  const element = last.result;
  if (element === null) return notEmpty(moves);
  return (
    outOfNowhere(element, moves) ??
    takenTwice(element, moves) ??
    (order === 'any' ? undefined : overtaken(element, moves, order))
  );
}

const putVerb = ({ f }: Act): string => (f === 'pop' ? 'pushed' : 'enqueued');

function outOfNowhere(element: Json, { last, puts }: Moves): Finding | undefined {
  const verb = putVerb(last);
  const attempts = puts.filter(({ value }) => isSame(value, element));
  const values = puts.filter(mayCount).map(({ value }) => value);
  return impossibleOrigin(attempts, last, {
    verb,
    noun: 'element',
    never: () => ({
      pattern: 'phantom element',
      sentences: [`${shown(element)} was never ${verb}.`, ...typeHint(element, values)],
    }),
  });
}

function takenTwice(element: Json, { last, puts, takes }: Moves): Finding | undefined {
  // Count only removals that ended before `last`: a later removal may have taken a copy that was added later.
  const before = takes.filter((act) => isSame(act.result, element) && act.end < last.end);
  const own = puts.filter((act) => isSame(act.value, element) && mayCount(act) && act.op < last.end);
  if (before.length < own.length) return undefined;
  const often = before.length === 1 ? '' : ` ${times(before.length)}, including`;
  const bound = own.every((act) => act.end < last.end) ? '' : 'at most ';
  return {
    pattern: 'duplicate element',
    sentences: [
      `${shown(element)} had already been returned${often} to ${who(latest(before)!)}. It was ${putVerb(last)} ${bound}${times(own.length)} by then.`,
    ],
  };
}

/** A value that was added more often than it can have been removed. Equal values are indistinguishable. */
interface Surplus {
  readonly value: Json;
  readonly puts: readonly Act[];
  readonly taken: number;
}

/** Returns the values that were certainly present throughout `last`, using only the puts that `counts` accepts. */
function insideOf(
  { last, puts, takes, blind }: Moves,
  counts: (put: Act) => boolean = () => true,
): readonly Surplus[] {
  if (blind.length > 0) return [];
  const byValue = new Map<string, { value: Json; puts: Act[]; taken: number }>();
  for (const act of puts) {
    if (act.outcome !== 'ok' || !isBefore(act, last) || !counts(act)) continue;
    const text = textOf(act.value);
    if (!byValue.get(text)?.puts.push(act)) byValue.set(text, { value: act.value, puts: [act], taken: 0 });
  }
  for (const { result } of takes) {
    const surplus = byValue.get(textOf(result));
    if (surplus !== undefined) surplus.taken++;
  }
  return [...byValue.values()].filter((one) => one.puts.length > one.taken);
}

/** Prefers a value that was never removed, because the operation that added the value is then a complete proof. */
function clearest(inside: readonly Surplus[]): readonly Surplus[] {
  const untaken = inside.filter(({ taken }) => taken === 0);
  return untaken.length > 0 ? untaken : inside;
}

function notEmpty(moves: Moves): Finding | undefined {
  const { last } = moves;
  const inside = insideOf(moves);
  const act = latest(clearest(inside).flatMap(({ puts }) => puts));
  if (act === undefined) return undefined;
  const { value, puts, taken } = inside.find((one) => one.puts.includes(act))!;
  const left =
    taken === 0
      ? 'had not been removed'
      : `had been ${putVerb(last)} at least ${times(puts.length)} and removed at most ${times(taken)}`;
  return {
    pattern: 'wrongly empty',
    sentences: [
      `The collection was not empty: ${whose(act)} was ${since(act, last)}, and ${shown(value)} ${left}.`,
      ...(inside.length > 1 ? [`It held at least ${listed(inside.map((one) => one.value))}.`] : []),
    ],
  };
}

/** Finds another element that had to be removed first. */
function overtaken(element: Json, moves: Moves, order: Exclude<Order, 'any'>): Finding | undefined {
  const { last } = moves;
  const own = moves.puts.filter((act) => isSame(act.value, element) && mayCount(act) && act.op < last.end);
  const isAhead = (act: Act): boolean => {
    if (isSame(act.value, element)) return false;
    if (order === 'least')
      return typeof act.value === 'number' && typeof element === 'number' && act.value < element;
    return own.every((one) => (order === 'fifo' ? isBefore(act, one) : isBefore(one, act)));
  };
  const [ahead] = clearest(insideOf(moves, isAhead));
  if (ahead === undefined) return undefined;
  const { puts, taken } = ahead;
  const [first, other, it] = [puts[0]!, shown(ahead.value), shown(element)];
  const often = `at least ${times(puts.length)}`;
  const out = `had been removed at most ${times(taken)}`;
  const why =
    taken === 0
      ? {
          fifo: `${other} had been enqueued before ${it} was, by ${whose(first)}, and was still in the queue`,
          lifo: `${other} had been pushed after ${it}, by ${whose(first)}, and was still above it`,
          least: `${other} is smaller and was in the queue: ${whose(first)} was ${since(first, last)}, and it had not been removed`,
        }
      : {
          fifo: `${other} had been enqueued ${often} before ${it} was, and ${out}`,
          lifo: `${other} had been pushed ${often} after ${it}, and ${out}`,
          least: `${other} is smaller and was in the queue: it had been enqueued ${often}, and ${out}`,
        };
  return { pattern: 'wrong order', sentences: [`${why[order]}.`] };
}
