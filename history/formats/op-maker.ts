/** Builds ops from the parsed fields of a third-party history, and reports missing fields. */
import { excerpt, formatValue } from '../notation.ts';
import { parseFailure, type Json, type Op, type OpType, type ProcessId } from '../op.ts';
import { FieldError, otherNameAdvice } from './field-error.ts';
import { KeyNames } from './key-names.ts';
import { intern } from './op-of.ts';
import type { KeySource } from './parser.ts';

/** Field values as JSON, with EDN-only types tagged (`exactJson`). Absent fields are undefined. */
export interface OpFields {
  readonly process: Json | undefined;
  readonly type: Json | undefined;
  readonly f: Json | undefined;
  readonly value: Json | undefined;
  readonly key: Json | undefined;
  readonly node: Json | undefined;
  readonly error: Json | undefined;
  readonly failure?: Json | undefined;
  readonly isFinal?: boolean;
  readonly isRebalanced?: boolean;
}

/** An op that has no index or time yet. */
export type UnindexedOp = Omit<Op, 'index' | 'time'>;

/** Tags that Jepsen uses for `independent` tuples when it does not print them as `[key value]`. */
const TUPLE_TAGS: ReadonlySet<unknown> = new Set(['jepsen.independent.Tuple', 'clojure.lang.MapEntry']);

export class OpMaker {
  readonly #key: KeySource;
  readonly #keepsNull: boolean;
  readonly keyNames = new KeyNames();

  /** With `keepsNull`, the null of a read's invocation is its argument. */
  constructor(key: KeySource, keepsNull = false) {
    this.#keepsNull = keepsNull;
    this.#key = key;
  }

  createOp(fields: OpFields): UnindexedOp {
    const process = parseProcessId(fields.process);
    const type = parseOpType(fields.type);
    // A numeric code becomes a name that `--map` can refer to.
    const f = typeof fields.f === 'number' ? String(fields.f) : parseName(fields.f)?.trim();
    if (f === undefined || f === '')
      throw new FieldError(
        `expected f, the name of a function, but found ${excerpt(fields.f)}${otherNameAdvice(fields.f, 'f')}`,
      );
    const isClient = typeof process === 'number' || type === 'invoke';
    const { key, value } = isClient
      ? this.#splitKeyAndValue(fields)
      : { key: undefined, value: fields.value };
    const hasValue = value !== undefined && !(value === null && !this.#keepsNull && isPlaceholder(type, f));
    const op = {
      process,
      type: intern(type),
      f: intern(f),
      key: key === undefined ? undefined : this.keyNames.nameFor(key),
      value: hasValue ? value : undefined,
      node: parseOptionalText(fields.node),
      error: parseOptionalText(fields.error),
    };
    const failure = parseFailure(fields.failure);
    if (failure !== undefined) Object.assign(op, { failure });
    if (fields.isRebalanced === true) Object.assign(op, { rebalanced: true });
    return fields.isFinal === true ? { ...op, final: true } : op;
  }

  /** Extracts the key and value according to the key source. A tagged tuple is always split. */
  #splitKeyAndValue({ key, value }: OpFields): {
    readonly key: Json | undefined;
    readonly value: Json | undefined;
  } {
    const tuple = parseTaggedTuple(value);
    if (this.#key.from === 'nowhere') return { key: undefined, value: tuple ? tuple[1] : value };
    if (tuple) return { key: tuple[0], value: tuple[1] };
    if (this.#key.from === 'member') return { key: key === null ? undefined : key, value };
    if (!isPair(value)) throw new FieldError(`expected a value [key value], but found ${excerpt(value)}`);
    return { key: value[0], value: value[1] };
  }
}

/** Returns whether a null value in such an op is a placeholder for the result rather than an argument. */
export function isPlaceholder(type: OpType, f: string): boolean {
  return type === 'invoke' && (f === 'read' || f === 'get');
}

/** Whether `OpMaker` leaves `text` unchanged as a process, function, node or error. */
export function isPlainName(text: string): boolean {
  return /^(?![\s:]|\d*$).*\S$/.test(text);
}

/** Whether `value` is a two-element array, such as `[key nil]`. */
function isPair(value: Json | undefined): value is readonly [Json, Json] {
  return Array.isArray(value) && value.length === 2;
}

/** Returns the key and value of a tagged tuple. */
function parseTaggedTuple(value: Json | undefined): readonly [Json, Json] | undefined {
  const [tag, inner] = taggedList(value, '#tagged') ?? [];
  if (!TUPLE_TAGS.has(tag)) return undefined;
  if (isPair(inner)) return inner;
  const entries = taggedList(inner, '#map');
  const [key, item] = ['key', 'value'].map(
    (name) => entries?.find((entry) => isPair(entry) && parseName(entry[0]) === name) as Json[] | undefined,
  );
  return key === undefined || item === undefined ? undefined : [key[1]!, item[1]!];
}

function taggedList(value: Json | undefined, name: string): readonly Json[] | undefined {
  if (typeof value !== 'object' || value === null || !Object.hasOwn(value, name)) return undefined;
  const inner = (value as { readonly [name: string]: Json })[name];
  return Array.isArray(inner) ? inner : undefined;
}

function parseProcessId(process: Json | undefined): ProcessId {
  if (typeof process === 'number' && Number.isInteger(process)) return process;
  const name = parseName(process)?.trim();
  if (name === undefined || name === '')
    throw new FieldError(
      `expected a process, an integer or a name, but found ${excerpt(process)}${otherNameAdvice(process, 'process')}`,
    );
  return /^\d{1,15}$/.test(name) ? Number(name) : name;
}

function parseOpType(type: Json | undefined): OpType {
  const name = parseName(type)?.trim().toLowerCase();
  if (name === 'invoke' || name === 'ok' || name === 'fail' || name === 'info') return name;
  throw new FieldError(
    `expected a type: invoke, ok, fail or info, but found ${excerpt(type)}; events may also be named call and return, with an id that pairs them; the record of a whole operation needs times named start and end; assign other names as in --fields type=FIELD or --fields start=FIELD,end=FIELD`,
  );
}

/** Returns the name in a string or keyword. Strips the colon from a keyword that was converted to a string. */
function parseName(value: Json | undefined): string | undefined {
  if (typeof value === 'string') return /^:[a-z]/i.test(value) ? value.slice(1) : value;
  if (typeof value !== 'object' || value === null || !Object.hasOwn(value, '#keyword')) return undefined;
  return String((value as { readonly '#keyword': Json })['#keyword']);
}

function parseOptionalText(value: Json | undefined): string | undefined {
  if (value === undefined || value === null || value === '') return undefined;
  return intern(parseName(value) ?? formatValue(value));
}
