/** The values that operations on a register observed and wrote. */
import { isList } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { mayTakeEffect, type ObservedOperation } from './operation.ts';
import { isSameValue } from './value.ts';

/** An operation that set, or tried to set, the object to `to`. */
export interface ValueChange {
  readonly act: ObservedOperation;
  readonly to: Json;
}

/** An operation that observed the value `saw`. */
export interface ValueObservation {
  readonly act: ObservedOperation;
  readonly saw: Json;
}

export interface Versions {
  readonly changes: readonly ValueChange[];
  readonly sights: readonly ValueObservation[];
  readonly initial: Json | undefined;
}

export function versionsOf(acts: readonly ObservedOperation[], initial: Json | undefined): Versions {
  return {
    changes: acts.flatMap((act) => {
      const to = valueWrittenBy(act);
      return to === undefined ? [] : [{ act, to }];
    }),
    sights: acts.flatMap((act) => {
      const saw = valueObservedBy(act);
      return saw === undefined ? [] : [{ act, saw }];
    }),
    initial,
  };
}

/** Returns the value that an operation observed, or undefined if there is none. */
export function valueObservedBy({ f, value, result, outcome }: ObservedOperation): Json | undefined {
  if (outcome !== 'ok') return undefined;
  if (f === 'read' || f === 'get') return result;
  return f === 'cas' && isList(value) ? value[0] : undefined;
}

function valueWrittenBy({ f, value }: ObservedOperation): Json | undefined {
  if (f === 'write' || f === 'put' || f === 'append') return value;
  if (f === 'cas' && isList(value)) return value[1];
  return f === 'delete' ? null : undefined;
}

/** Returns the other operations that may have written `value` by the time `last` ended. */
export function possibleWriters(
  value: Json,
  { changes }: Versions,
  last: ObservedOperation,
): readonly ValueChange[] {
  return changes.filter(
    ({ act, to }) => isSameValue(to, value) && mayTakeEffect(act) && act.op < last.end && act !== last,
  );
}
