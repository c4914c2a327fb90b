/** Validates a history that a test passes as an array of ops. The index defaults to the position, and the time to that of the op before. */
import { ownProperty } from '../plan/fields/diagnostic.ts';
import { toHistoryJson, UnsupportedValue } from './native-values.ts';
import { parseFailure, type Json, type Op } from '../../history/op.ts';
import type { Entry } from '../../history/recorder.ts';
import { FieldLookup } from '../../history/formats/members.ts';
import { timesOf, type GivenTimes } from './given-times.ts';

/** See `history/op.ts` for the meaning of each field. */
export interface GivenOp extends Omit<Entry, 'value'> {
  /** JSON, or a `Set`, `Map`, `Buffer`, `Date` or bigint, at any depth. */
  readonly value?: unknown;
  readonly index?: number | undefined;
  /** Nanoseconds since an arbitrary start, or a Unix time such as `Date.now()`. */
  readonly time?: number | undefined;
}

/** Reports that the input is not a valid history. The message gives the position and what was expected. */
export class HistoryMistake extends TypeError {
  override readonly name = 'HistoryMistake';
}

const OP_FIELDS = ['index', 'time', 'process', 'type', 'f', 'key', 'value', 'node', 'error', 'failure'];
const OP_TYPES: readonly unknown[] = ['invoke', 'ok', 'fail', 'info'];

/** Returns what is wrong with the form of an op. A schema library would cost more than the check of a long history. */
function problemOf(op: unknown): string | undefined {
  if (typeof op !== 'object' || op === null || Array.isArray(op)) return 'it: expected an object';
  const { process, type, f, key, node, error, index, time } = op as Record<string, unknown>;
  if (typeof process !== 'string' && !Number.isSafeInteger(process))
    return 'process: expected a number, or a name for a nemesis';
  if (!OP_TYPES.includes(type)) return 'type: expected invoke, ok, fail or info';
  if (typeof f !== 'string') return 'f: expected the name of a function';
  if (key !== undefined && typeof key !== 'string') return 'key: expected a string';
  if (node !== undefined && typeof node !== 'string') return 'node: expected a string';
  if (error !== undefined && typeof error !== 'string') return 'error: expected a string';
  if (index !== undefined && !Number.isSafeInteger(index)) return 'index: expected an integer';
  return time === undefined || Number.isFinite(time) ? undefined : 'time: expected nanoseconds';
}

/** Names of non-client processes. */
const NON_CLIENT_PROCESS = /nemesis/i;

/** Converts the given ops to history ops, whose times keep their unit. Throws `HistoryMistake` if they are invalid. */
export function parseGivenOps(givenOps: readonly GivenOp[], isExact = false): readonly Op[] {
  if (!Array.isArray(givenOps)) throw new HistoryMistake('expected an array of ops, or a path');
  let last = { index: -1, time: -Infinity };
  const ops = (givenOps as readonly GivenOp[]).map((given, at): Op => {
    const one = withUsualNames(given);
    const problem = problemOf(one);
    if (problem !== undefined) throw new HistoryMistake(`op ${at}: ${problem}`);
    const { index = at, time = Math.max(last.time, 0), process, type, f, key, value, node, error } = one;
    if (typeof process === 'string' && type === 'invoke' && !NON_CLIENT_PROCESS.test(process))
      throw new HistoryMistake(
        `op ${at}: process: ${process} invokes ${f}: a client process must be a number, not a name`,
      );
    if (index <= last.index) throw new HistoryMistake(`op ${at}: index: expected more than ${last.index}`);
    if (time < last.time) throw new HistoryMistake(`op ${at}: time: expected ${last.time} or later`);
    last = { index, time };
    const failure = parseFailure(one.failure);
    return {
      index,
      time,
      process,
      type,
      f,
      ...(key !== undefined && { key }),
      ...(value !== undefined && { value: toHistoryValue(value, `op ${at}: value`, isExact) }),
      ...(node !== undefined && { node }),
      ...(error !== undefined && { error }),
      ...(failure && { failure }),
    };
  });
  const { times } = givenTimes(givenOps);
  let time = 0;
  return ops.map((op, at) => ((time = times[at] ?? Math.max(time, 0)) === op.time ? op : { ...op, time }));
}

/** Accepts the other names that the fields of a file may have, such as `client`. */
export function withUsualNames(op: GivenOp): GivenOp {
  if (!hasOtherFields(op)) return op;

  const fields = new FieldLookup(op as unknown as { readonly [name: string]: Json });
  const { process = fields.get('process'), type = fields.get('type'), f = fields.get('f') } = op;
  return { ...op, process, type, f } as GivenOp;
}

export const hasOtherFields = (op: unknown): boolean =>
  typeof op === 'object' && op !== null && Object.keys(op).some((name) => !OP_FIELDS.includes(name));

export const givenTimes = (ops: readonly GivenOp[]): GivenTimes => timesOf(ops, ops.some(hasOtherFields));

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
export function toHistoryValue(value: unknown, place: string, isExact = false): Json {
  try {
    return toHistoryJson(value, isExact);
  } catch (error) {
    throw error instanceof UnsupportedValue ? new HistoryMistake(`${place}: ${error.message}`) : error;
  }
}
