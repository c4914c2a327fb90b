/**
 * Validates a history that a test passes as an array of ops. Index and time are optional and default to the position in
 * the array.
 */
import { z } from 'zod';
import { ownProperty } from '../plan/fields/diagnostic.ts';
import { toHistoryJson, UnsupportedValue } from './native-values.ts';
import type { Json, Op } from '../../history/op.ts';
import type { Entry } from '../../history/recorder.ts';

/** See `history/op.ts` for the meaning of each field. */
export interface GivenOp extends Omit<Entry, 'value'> {
  /** JSON, or a `Set`, `Map`, `Buffer`, `Date` or bigint, at any depth. */
  readonly value?: unknown;
  readonly index?: number | undefined;
  /** Nanoseconds since an arbitrary start. */
  readonly time?: number | undefined;
}

/** The input is not a valid history. The message gives the position and what was expected. */
export class HistoryMistake extends TypeError {
  override readonly name = 'HistoryMistake';
}

const opSchema = z.object({
  process: z.union([z.int(), z.string()], { error: 'expected a number, or a name for a nemesis' }),
  type: z.enum(['invoke', 'ok', 'fail', 'info'], { error: 'expected invoke, ok, fail or info' }),
  f: z.string({ error: 'expected the name of a function' }),
  key: z.string({ error: 'expected a string' }).optional(),
  value: z.unknown().optional(),
  node: z.string({ error: 'expected a string' }).optional(),
  error: z.string({ error: 'expected a string' }).optional(),
  index: z.int({ error: 'expected an integer' }).min(0).optional(),
  time: z.number({ error: 'expected nanoseconds' }).optional(),
});

/** Names of non-client processes. */
const NON_CLIENT_PROCESS = /nemesis|^(?:host|runner)$/i;

/** Converts the given ops to history ops. Throws `HistoryMistake` if they are invalid. */
export function parseGivenOps(givenOps: readonly GivenOp[], keepBigints = false): readonly Op[] {
  if (!Array.isArray(givenOps)) throw new HistoryMistake('expected an array of ops, or a path');
  let last = { index: -1, time: -Infinity };
  return (givenOps as readonly GivenOp[]).map((one, at): Op => {
    const read = opSchema.safeParse(one);
    if (!read.success) {
      const [issue] = read.error.issues;
      throw new HistoryMistake(`op ${at}: ${issue?.path.join('.') || 'it'}: ${issue?.message}`);
    }
    const { index = at, time = at, process, type, f, ...rest } = read.data;
    if (typeof process === 'string' && type === 'invoke' && !NON_CLIENT_PROCESS.test(process))
      throw new HistoryMistake(
        `op ${at}: process: ${process} invokes ${f}: a client process must be a number, not a name`,
      );
    if (index <= last.index) throw new HistoryMistake(`op ${at}: index: expected more than ${last.index}`);
    if (time < last.time) throw new HistoryMistake(`op ${at}: time: expected ${last.time} or later`);
    last = { index, time };
    const { key, value, node, error } = rest;
    return {
      index,
      time,
      process,
      type,
      f,
      ...(key !== undefined && { key }),
      ...(value !== undefined && { value: toHistoryValue(value, `op ${at}: value`, keepBigints) }),
      ...(node !== undefined && { node }),
      ...(error !== undefined && { error }),
    };
  });
}

/** Returns the ops with the value of `field` as their key. */
export function assignKeysFromField(field: string, givenOps: readonly GivenOp[]): readonly GivenOp[] {
  const keys = givenOps.map((op) => ownProperty(op, field));
  if (keys.every((key) => key === undefined))
    throw new HistoryMistake(`option \`key\`: no op has a field named ${field}`);
  return givenOps.map((op, at) => {
    const key = keys[at];
    return key === undefined ? op : { ...op, key: typeof key === 'string' ? key : JSON.stringify(key) };
  });
}

/**
 * Converts a value to JSON. Throws `HistoryMistake`, whose message begins with `place`, if the value is not supported.
 */
export function toHistoryValue(value: unknown, place: string, keepBigints = false): Json {
  try {
    return toHistoryJson(value, keepBigints);
  } catch (error) {
    throw error instanceof UnsupportedValue ? new HistoryMistake(`${place}: ${error.message}`) : error;
  }
}
