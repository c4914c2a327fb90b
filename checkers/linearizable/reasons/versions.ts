/** The values that operations on a register observed and wrote. */
import { isList } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import { isSameValue } from '../../identity.ts';
import { mayPrecede, type ObservedOperation } from '../../observed.ts';

export interface Access {
  readonly operation: ObservedOperation;
  readonly value: Json;
}

export interface Versions {
  /** They include the attempts that failed. */
  readonly changes: readonly Access[];
  readonly observations: readonly Access[];
  readonly initialValue: Json | undefined;
}

export function accessesOf(
  operations: readonly ObservedOperation[],
  valueOf: (operation: ObservedOperation) => Json | undefined,
): readonly Access[] {
  return operations.flatMap((operation) => {
    const value = valueOf(operation);
    return value === undefined ? [] : { operation, value };
  });
}

export const versionsOf = (all: readonly ObservedOperation[], initialValue: Json | undefined): Versions => ({
  changes: accessesOf(all, valueWrittenBy),
  observations: accessesOf(all, valueObservedBy),
  initialValue,
});

export const operationsWith = (value: Json, accesses: readonly Access[]): readonly ObservedOperation[] =>
  accesses.filter((one) => isSameValue(one.value, value)).map(({ operation }) => operation);

export function valueObservedBy({ f, value, result, outcome }: ObservedOperation): Json | undefined {
  if (outcome !== 'ok') return undefined;
  if (f === 'read' || f === 'get') return result;
  return f === 'cas' && isList(value) ? value[0] : undefined;
}

export const expectedValueOf = ({ value }: ObservedOperation): Json => (isList(value) ? value[0]! : value);

export function valueWrittenBy({
  f,
  value = null,
}: {
  f: string;
  value?: Json | undefined;
}): Json | undefined {
  if (f === 'write' || f === 'put' || f === 'append') return value;
  if (f === 'cas' && isList(value)) return value[1];
  return f === 'delete' ? null : undefined;
}

/** Returns the other operations that may have written `value` by the time `observer` ended. */
export function possibleWriters(
  value: Json,
  { changes }: Versions,
  observer: ObservedOperation,
): readonly ObservedOperation[] {
  return operationsWith(value, changes).filter((one) => mayPrecede(one, observer));
}
