/**
 * Detects two values whose lifetimes would have to overlap. A value that was written once is present during a single
 * interval, which includes some moment of each operation that wrote or observed the value. The value is therefore
 * present throughout the time from the earliest completion to the latest invocation of those operations. If that
 * invocation precedes that completion, the value is present at some moment between the two.
 */
import type { Json } from '../../history/op.ts';
import { mayCount, type Act } from './act.ts';
import { whose, type Finding } from './say.ts';
import { isSame, shown, textOf } from './value.ts';
import { makersOf, type ValueObservation, type Versions } from './versions.ts';

/** The operations that bound the interval in which a value was present. */
interface Lifetime {
  readonly value: Json;
  readonly firstOver: Act;
  readonly lastBegun: Act;
}

export function overlapping({ act: last }: ValueObservation, versions: Versions): Finding | undefined {
  // The value after an append is not just its argument, so this analysis does not apply.
  if (versions.changes.some(({ act }) => act.f === 'append')) return undefined;
  // Try the operations of the counterexample first, so that the sentences cite the same operations as the table.
  const listed = lifetimes(last, versions, ({ isInProof }) => isInProof === true);
  return (
    overlapIn(listed, last) ??
    overlapIn(
      lifetimes(last, versions, () => true),
      last,
    )
  );
}

function overlapIn(lives: readonly Lifetime[], last: Act): Finding | undefined {
  // The values that were certainly present throughout some interval. The value whose interval ends at the failing
  // operation comes first.
  const whole = lives
    .filter(({ firstOver, lastBegun }) => firstOver.end < lastBegun.op)
    .sort((a, b) => Number(b.lastBegun === last) - Number(a.lastBegun === last));
  for (const all of whole) {
    const [from, until] = [all.firstOver.end, all.lastBegun.op];
    const other = lives.find(({ value, firstOver, lastBegun }) => {
      if (isSame(value, all.value)) return false;
      const [one, two] = [firstOver.end, lastBegun.op];
      return one < two ? one < until && from < two : from < two && one < until;
    });
    if (other !== undefined) return finding(all, other);
  }
  return undefined;
}

function finding(all: Lifetime, other: Lifetime): Finding {
  const [value, second] = [shown(all.value), shown(other.value)];
  const isWhole = other.firstOver.end < other.lastBegun.op;
  const when = isWhole
    ? `from the end of ${whose(other.firstOver)} to the beginning of ${whose(other.lastBegun)}`
    : other.firstOver === other.lastBegun
      ? `during ${whose(other.firstOver)}`
      : `at some moment between the beginning of ${whose(other.lastBegun)} and the end of ${whose(other.firstOver)}`;
  return {
    pattern: 'two values at once',
    sentences: [
      `${value} was written only once, so it must have been the current value from the end of ${whose(all.firstOver)} to the beginning of ${whose(all.lastBegun)}.`,
      `But ${second}, also written only once, must have been the current value within that period: ${when}.`,
    ],
  };
}

/** Returns the lifetime of each value that exactly one operation wrote, as far as the operations that `mayCite` accepts show it. */
function lifetimes(last: Act, versions: Versions, mayCite: (act: Act) => boolean): readonly Lifetime[] {
  const { changes, sights, initial } = versions;
  const by = new Map<string, { value: Json; acts: Act[] }>();
  const add = (value: Json, act: Act): void => {
    if (act.op > last.end || !mayCite(act)) return;
    const held = by.get(textOf(value)) ?? { value, acts: [] };
    by.set(textOf(value), held);
    held.acts.push(act);
  };
  for (const { act, to } of changes) if (mayCount(act)) add(to, act);
  for (const { act, saw } of sights) add(saw, act);
  return [...by.values()].flatMap(({ value, acts }) => {
    if (initial === undefined || isSame(value, initial)) return [];
    if (writersOf(value, versions, last) !== 1) return [];
    const firstOver = acts.reduce((a, b) => (b.end < a.end ? b : a));
    const lastBegun = acts.reduce((a, b) => (b.op > a.op ? b : a));
    return [{ value, firstOver, lastBegun }];
  });
}

/** Counts the possible writers of `value`, including `last`, which `makersOf` omits but may be a compare-and-set. */
function writersOf(value: Json, versions: Versions, last: Act): number {
  const own = versions.changes.some(({ act, to }) => act === last && mayCount(act) && isSame(to, value));
  return makersOf(value, versions, last).length + (own ? 1 : 0);
}
