/** Builds the ops that readers return. */
import type { Json, Op, OpType, ProcessId } from '../op.ts';

/**
 * Absent members are undefined, so that all ops share one hidden class. With a class for each combination of members,
 * every access in every checker has to test for the class first.
 */
export function createOp(
  index: number,
  time: number,
  process: ProcessId,
  type: OpType,
  f: string,
  key: string | undefined,
  value: Json | undefined,
  node: string | undefined,
  error: string | undefined,
): Op {
  // A fraction in the literal makes `time` a double from the start. Otherwise the first time above 2^31 ns would replace
  // the hidden class, and discard all optimized code.
  const op = { index, time: 0.5, process, type, f, key, value, node, error };
  op.time = time;
  return op;
}

const INTERNED_NAMES = new Map<string, string>();
const MAX_NAMES = 1000;

/**
 * Returns V8's unique copy of a function's name or a type. Such a string is compared with a literal by address, but only
 * in code that has never seen another kind of string.
 */
export function intern<Name extends string>(name: Name): Name {
  let unique = INTERNED_NAMES.get(name);
  if (unique === undefined) {
    if (INTERNED_NAMES.size === MAX_NAMES) INTERNED_NAMES.clear();
    unique = Object.keys({ [name]: 0 })[0]!;
    INTERNED_NAMES.set(unique, unique);
  }
  return unique as Name;
}
