/**
 * Compares what is left of generated values: how many are distinct, and how many two fields share. That shows two invoices with one
 * number, or a reply whose ID no list has.
 */
import type { Json } from '../../history/op.ts';
import { addTo } from './collections.ts';
import type { Field } from './fields.ts';
import type { Values } from './samples.ts';

/** A value that more fields hold is related to the first of them only, so that the pairs stay few. */
const MAX_FIELDS_PER_VALUE = 8;

/** For the distinct values of one field, both are the same. */
export interface Relation {
  readonly fields: readonly [Field, Field];
  readonly count: number;
}

export function countShared(values: Values, [one, other]: Relation['fields']): number {
  const others = new Set(values.get(other));
  return new Set(values.get(one)?.filter((value) => value !== null && others.has(value))).size;
}

/** Returns the relations between the `generated` fields on which all repeats agree. */
export function learnRelations(repeats: readonly Values[], generated: readonly Field[]): readonly Relation[] {
  const [first] = repeats;
  if (first === undefined || repeats.length < 2) return [];

  const fieldsByValue = new Map<Json, Field[]>();
  for (const field of generated)
    for (const value of new Set(first.get(field))) addTo(fieldsByValue, value, field);

  const partners = new Map(generated.map((field) => [field, new Set([field])]));
  for (const fields of fieldsByValue.values())
    for (const [at, one] of fields.slice(0, MAX_FIELDS_PER_VALUE).entries())
      for (const other of fields.slice(at + 1)) partners.get(one)!.add(other);

  return [...partners]
    .flatMap(([one, others]) => [...others].map((other) => [one, other] as const))
    .map((fields) => ({ fields, count: countShared(first, fields) }))
    .filter(({ fields, count }) => count > 0 && repeats.every((one) => countShared(one, fields) === count));
}
