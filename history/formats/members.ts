/**
 * Looks up the fields of a record under their common names. A field that may hold a key or a value under an unknown name
 * is reported, because ignoring it would change the meaning of the history.
 */
import type { Json } from '../op.ts';
import { FieldError } from './field-error.ts';
import { shellWord } from '../shell-word.ts';

export interface RecordField {
  /** The name as it is written in the file. */
  readonly name: string;
  /** The name in lower case, without separators. */
  readonly normalizedName: string;
  readonly value: Json;
  /** Set for a field of the response struct, such as Porcupine's `Output`. */
  readonly place?: 'response';
}

type FieldRole = 'process' | 'type' | 'f' | 'time' | 'index' | 'node' | 'error' | 'key' | 'value';

/** Plain names, in order of precedence. */
const NAMES_BY_ROLE: { readonly [field in FieldRole]: readonly string[] } = {
  process: ['process', 'client', 'clientid', 'processid', 'thread', 'worker'],
  type: ['type', 'event', 'kind', 'phase'],
  f: ['f', 'op', 'function', 'operation', 'func', 'fn'],
  time: ['time', 'timestamp', 'ts'],
  index: ['index'],
  node: ['node'],
  error: ['error'],
  key: ['key'],
  value: ['value'],
};
const START_WORDS = 'call start begin invoke started invoked called began invocation'.split(' ');
const END_WORDS =
  'return end finish complete ended finished completed returned completion stop stopped done'.split(' ');
/** Without a suffix, these also name a result or a flag. */
const AMBIGUOUS_END_WORDS = ['finished', 'completed', 'returned', 'stop', 'stopped', 'done'];
/** The start and the end of a whole operation. Both names have the same suffix, as in `start_time` or `end_ns`, or none. */
const TIME_FIELD_PAIRS: readonly (readonly [start: string, end: string])[] = [
  ...'|time|ts|timestamp|at|ns|us|ms|timens|timeus|timems'
    .split('|')
    .flatMap((suffix) =>
      START_WORDS.flatMap((start) =>
        END_WORDS.filter((end) => suffix !== '' || !AMBIGUOUS_END_WORDS.includes(end)).map(
          (end) => [`${start}${suffix}`, `${end}${suffix}`] as const,
        ),
      ),
    ),
  ['started', 'finished'],
  ['invoked', 'completed'],
];
const METADATA_FIELDS: ReadonlySet<string> = new Set([
  ...TIME_FIELD_PAIRS.flat().filter((name) => name !== 'completed' && name !== 'finished'),
  ...(['process', 'time', 'index', 'node', 'key'] as const).flatMap((role) => NAMES_BY_ROLE[role]),
]);
/** These also match with a suffix, as in `lockId`. */
const KEY_LIKE_NAMES = new Set(
  `k register reg object obj item name account resource entity record lock mutex semaphore counter set queue topic list
  table row document doc bucket path file variable var cell slot address addr`.split(/\s+/),
);
const VALUE_LIKE_NAMES = new Set(
  'v val arg args argument input data written result output ret return returned response answer'.split(' '),
);

/** Advises the option that assigns a field of an op with this type. */
export const assignValue =
  (type: Json | undefined) =>
  (found: string): string =>
    `pass --fields ${shellWord(`${/invoke/i.test(JSON.stringify(type) ?? '') ? 'value' : 'result'}=${found}`)}, or --fields ${shellWord(`ignore=${found}`)}`;

/** Whether a field is metadata: the process, time, index, node or key. */
export function isMetadataField(normalizedName: string): boolean {
  return METADATA_FIELDS.has(normalizedName);
}

/** Whether a field says who performed which function on what. */
export function isIdentityField(normalizedName: string): boolean {
  return (['process', 'f', 'index', 'node', 'key'] as const).some((role) =>
    NAMES_BY_ROLE[role].includes(normalizedName),
  );
}

export class FieldLookup {
  readonly #members: { readonly [name: string]: Json };
  /** Maps plain names to the names in the record. */
  readonly #names: ReadonlyMap<string, string>;
  readonly #timeFields: FieldLayout['timeFields'];
  readonly #namesWithoutRole: FieldLayout['withoutRole'];

  constructor(members: { readonly [name: string]: Json }) {
    this.#members = members;
    ({
      names: this.#names,
      timeFields: this.#timeFields,
      withoutRole: this.#namesWithoutRole,
    } = getFieldLayout(Object.keys(members)));
  }

  fields(): RecordField[] {
    return Array.from(this.#names, ([normalizedName, name]) => ({
      name,
      normalizedName,
      value: this.#members[name]!,
    }));
  }

  valueByName(normalizedName: string): Json | undefined {
    const name = this.#names.get(normalizedName);
    return name === undefined ? undefined : this.#members[name];
  }

  get(field: FieldRole): Json | undefined {
    for (const name of NAMES_BY_ROLE[field]) if (this.#names.has(name)) return this.valueByName(name);
    return undefined;
  }

  /** The start and the end, if the record has a start. An operation that never returned may have no end. */
  get startAndEnd(): readonly [start: Json, end: Json | undefined] | undefined {
    return (
      this.#timeFields && [this.valueByName(this.#timeFields[0])!, this.valueByName(this.#timeFields[1])]
    );
  }

  /** The name of the start in the record. */
  get startName(): string | undefined {
    return this.#timeFields && this.#names.get(this.#timeFields[0]);
  }

  /** The name of a field that says how long an operation took, if there is one. */
  get duration(): string | undefined {
    return [...this.#names].find(([normalizedName]) =>
      /^(?:latency|duration|elapsed)/.test(normalizedName),
    )?.[1];
  }

  /** `name` is the field that `--key` names, or `key`. */
  key(
    name: string,
    fix = (found: string): string => `use --key ${shellWord(found)}, or --key none`,
  ): Json | undefined {
    if (Object.hasOwn(this.#members, name)) return this.#members[name];
    if (name !== 'key') return undefined;
    const key = this.get('key');
    return key === undefined ? this.#rejectSimilarField(KEY_LIKE_NAMES, 'key', fix) : key;
  }

  value(fix: (found: string) => string = () => 'rename it to "value"'): Json | undefined {
    const value = this.get('value');
    return value === undefined ? this.#rejectSimilarField(VALUE_LIKE_NAMES, 'value', fix) : value;
  }

  /** Returns the fields that `get` does not return for any role, without those of these plain names. */
  fieldsWithoutRole(except: readonly string[]): readonly RecordField[] {
    return this.#namesWithoutRole.flatMap(([normalizedName, name]) =>
      except.includes(normalizedName) ? [] : [{ name, normalizedName, value: this.#members[name]! }],
    );
  }

  #rejectSimilarField(names: ReadonlySet<string>, field: string, fix: (found: string) => string): undefined {
    for (const [normalizedName, name] of this.#names) {
      const isLike =
        names.has(normalizedName) || names.has(normalizedName.replace(/(?:id|name|no|number)$/, ''));
      if (!isLike || this.#members[name] === null) continue;
      throw new FieldError(
        `expected "${field}", but found ${JSON.stringify(name)}, which may be the ${field}: ${fix(name)}`,
      );
    }
    return undefined;
  }
}

interface FieldLayout {
  readonly names: ReadonlyMap<string, string>;
  readonly timeFields: (typeof TIME_FIELD_PAIRS)[number] | undefined;
  readonly withoutRole: readonly (readonly [normalizedName: string, name: string])[];
}

/** A cache: the records of a history share a few sets of names. */
const layoutCache = new Map<string, FieldLayout>();
const MAX_LAYOUTS = 64;

function getFieldLayout(written: readonly string[]): FieldLayout {
  const id = written.join('\0');
  let layout = layoutCache.get(id);
  if (layout !== undefined) return layout;
  // Reverse the entries, so that the first field wins if two names are equal after normalization.
  const names = new Map(written.map((name) => [normalizeName(name), name] as const).reverse());
  const started = TIME_FIELD_PAIRS.filter(([start]) => names.has(start));
  const withRole = Object.values(NAMES_BY_ROLE).map((some) => some.find((name) => names.has(name)));
  layout = {
    names,
    timeFields: started.find(([, end]) => names.has(end)) ?? started[0],
    withoutRole: [...names].filter(([name]) => !withRole.includes(name)).reverse(),
  };
  if (layoutCache.size >= MAX_LAYOUTS) layoutCache.clear();
  layoutCache.set(id, layout);
  return layout;
}

export function normalizeName(name: string): string {
  return name
    .trim()
    .toLowerCase()
    .replace(/^:|[\s_-]/g, '');
}
