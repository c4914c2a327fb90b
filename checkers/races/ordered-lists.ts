/** Finds the lists that have an order of their own: each racer adds to such a list, the racers differ, and both orders leave one sequence. */
import { isList } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { addTo } from './collections.ts';
import { mapScalars, rootOf, visitReplies, type Field } from './fields.ts';
import type { MaskedOrder, Masks } from './masks.ts';
import type { OwnParts } from './own-part.ts';
import type { Values } from './samples.ts';
import type { Trial } from './trials.ts';

export function findOrderedLists(parts: OwnParts, orders: readonly MaskedOrder[]): ReadonlySet<Field> {
  const [neither, onlyA, onlyB, aThenB, bThenA] = ['', '0', '1', '0,1', '1,0'].map((name) =>
    orders.find(({ order }) => order.join() === name),
  );
  if (parts.scenario.isDuplicate || !neither || !onlyA || !onlyB || !aThenB || !bThenA) return new Set();

  const firstOf = ({ repeats, masks }: MaskedOrder): Values => itemsOf(parts, repeats[0]!, masks);
  const none = firstOf(neither);
  const single = [onlyA, onlyB].map(firstOf);
  const both = [aThenB, bThenA].flatMap(({ repeats, masks }) =>
    repeats.map((trial) => itemsOf(parts, trial, masks)),
  );

  const grows = (field: Field): boolean => {
    const sizeIn = (items: Values): number => items.get(field)?.length ?? 0;
    return single.every((items) => sizeIn(none) < sizeIn(items) && sizeIn(items) < sizeIn(both[0]!));
  };
  const isOneSequence = (field: Field): boolean =>
    new Set(both.map((items) => JSON.stringify(items.get(field)))).size === 1;
  return new Set([...both[0]!.keys()].filter((field) => grows(field) && isOneSequence(field)));
}

/** Returns the masked items of each list. */
function itemsOf(parts: OwnParts, trial: Trial, masks: Masks): Values {
  const { scenario } = parts;
  const masked = parts
    .of(trial)
    .contents.map(
      (own, step) =>
        own &&
        mapScalars(own, rootOf(scenario, step), (field, value) => masks.apply(field, value, trial, step)),
    );

  const items = new Map<Field, Json[]>();
  visitReplies(scenario, masked, (field, value) => {
    if (isList(value)) for (const item of value) addTo(items, field, item);
  });
  return items;
}
