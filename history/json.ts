/** Type guards and accessors for untrusted JSON. */
import type { Json } from './op.ts';

export function isObject(json: unknown): json is { readonly [name: string]: Json } {
  return typeof json === 'object' && json !== null && !Array.isArray(json);
}

/** `Array.isArray` does not narrow to a readonly array. */
export function isList(json: unknown): json is readonly Json[] {
  return Array.isArray(json);
}

export function isCount(json: Json | undefined): json is number {
  return Number.isSafeInteger(json) && (json as number) >= 0;
}

export function isText(json: Json | undefined, max: number): json is string {
  return typeof json === 'string' && json.length <= max;
}

export function areCounts(json: Json | undefined): json is readonly number[] {
  return isList(json) && json.every(isCount);
}

/** Returns the own property `name`, or undefined if `json` is not an object. */
export function getOwnProperty(json: unknown, name: string): Json | undefined {
  return isObject(json) && Object.hasOwn(json, name) ? json[name] : undefined;
}

/** Returns the array property `name`, or an empty array. */
export function listAt(json: Json | undefined, name: string): readonly Json[] {
  const list = getOwnProperty(json, name);
  return isList(list) ? list : [];
}

/** Unwraps a single-property object such as `{"#keyword": "read"}`, the JSON form of an EDN value. */
export function unwrapTag(json: Json | undefined, tag: string): Json | undefined {
  return isObject(json) && Object.keys(json).length === 1 ? json[tag] : undefined;
}

/** A step of a path: a name that may contain one `*`, or a condition such as `[name=n1]`, whose value may contain dots. */
const PATH_STEP = /\[[^\]=]+=[^\]]*\]|\[(\d+|\*)\]|[^.[]+|\[/g;
const PATH_CONDITION = /^\[([^\]=]+)=([^\]]*)\]$/;

/**
 * Returns the value at a path such as `raft.peers[0].match`. A key may itself contain dots, as in `{ "raft.state": … }`.
 * `peers[id=3].match` continues with the first member whose `id` is 3. `peers.*.match` returns a list with the value of
 * each member that has one, and undefined if there are members but none has. `peers.s-*.match` does so for keys that start with `s-`.
 */
export function valueAt(json: Json | undefined, path: string): Json | undefined {
  const direct = descend(json, [path]);
  if (direct !== undefined || path === '') return direct;
  const steps = [...path.replace(/^\$?\./, '').matchAll(PATH_STEP)].map(([step, index]) => index ?? step);
  return descend(json, steps);
}

const isWildcard = (step: string): boolean => /^[^[*]*\*[^*]*$/.test(step);

const hasEnds = (key: string, prefix: string, suffix: string): boolean =>
  key.startsWith(prefix) && key.slice(prefix.length).endsWith(suffix);

function descend(at: Json | undefined, steps: readonly string[]): Json | undefined {
  const [step, ...rest] = steps;
  if (step === undefined) return at;
  if (typeof at !== 'object' || at === null) return undefined;
  for (let length = 1; length <= steps.length; length++) {
    const key = steps.slice(0, length).join('.');
    const member = Object.hasOwn(at, key) ? (at as { readonly [key: string]: Json })[key] : undefined;
    const value = descend(member, steps.slice(length));
    if (value !== undefined) return value;
  }
  const members = Object.values(at) as readonly Json[];
  if (isWildcard(step)) {
    const [prefix = '', suffix = ''] = step.split('*');
    const keys = Object.keys(at);
    const matching = members.filter((_, index) => hasEnds(keys[index]!, prefix, suffix));
    const found = matching.map((member) => descend(member, rest)).filter((value) => value !== undefined);
    if (found.length === 0 && members.length > 0) return undefined;
    return rest.some(isWildcard) ? found.flatMap((value) => value) : found;
  }
  const [, field, expected] = PATH_CONDITION.exec(step) ?? [];
  if (field === undefined) return undefined;
  const isExpected = (value: Json | undefined): boolean => {
    const plain = unwrapTag(value, '#int') ?? value;
    return (typeof plain === 'string' ? plain : JSON.stringify(plain)) === expected;
  };
  return descend(
    members.find((member) => isExpected(valueAt(member, field))),
    rest,
  );
}

/** Returns undefined if the text is not JSON. */
export function tryParseJson(text: string): Json | undefined {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return undefined;
  }
}
