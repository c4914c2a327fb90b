/** The steps of a transaction, in the format of both client requests and the log. */
import type { Json } from '../contract.ts';
import { isCount, isList, isText } from '../../history/json.ts';

/** `r` reads a key, `append` appends to the key's list, and `w` replaces the key's value. The key 1 is the key '1'. */
export type Step = readonly [f: 'r' | 'append' | 'w', key: string | number, value: Json];

const MAX_KEY_LENGTH = 1024;
const MAX_STEPS = 1024;

export function areSteps(json: Json | undefined): json is readonly Step[] {
  return isList(json) && json.length <= MAX_STEPS && json.every(isStep);
}

function isStep(json: Json): json is Step {
  if (!isList(json) || json.length !== 3) return false;
  return (
    (json[0] === 'r' || json[0] === 'append' || json[0] === 'w') &&
    (isText(json[1], MAX_KEY_LENGTH) || isCount(json[1]))
  );
}

export function readsOnly(steps: readonly Step[]): boolean {
  return steps.every(([f]) => f === 'r');
}

/** Returns a key's value after a write step. Appending to a non-list value produces a list of both. */
export function valueAfterWrite([f, , value]: Step, currentValue: Json): Json {
  if (f === 'w') return value;
  if (currentValue === null) return [value];
  return isList(currentValue) ? [...currentValue, value] : [currentValue, value];
}
