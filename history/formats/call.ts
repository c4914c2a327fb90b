/** Splits the record of a whole operation into function, key, argument, result and the remaining fields. */
import { isObject } from '../json.ts';
import { excerpt } from '../notation.ts';
import type { Json } from '../op.ts';
import { FieldError, otherNameAdvice } from './field-error.ts';
import { functionKind, type FunctionKind } from './function-kind.ts';
import { isMetadataField, FieldLookup, type RecordField } from './members.ts';
import { isOutcomeName } from './outcome-names.ts';
import type { ParserOptions } from './parser.ts';

export interface Call {
  readonly f: string;
  readonly kind: FunctionKind;
  readonly key: Json | undefined;
  readonly argument: Json | undefined;
  /** A field such as `result`, which may hold a returned value or a status. */
  readonly result: RecordField | undefined;
  /** The returned value if `result` is missing or is a status. */
  readonly value: Json | undefined;
  /** The fields that were not read. `OutcomeClassifier` looks for the outcome among them. */
  readonly unreadFields: readonly RecordField[];
}

const FUNCTION_FIELDS = [
  'f',
  'op',
  'function',
  'operation',
  'func',
  'fn',
  'method',
  'command',
  'cmd',
  'action',
];
/** These hold the function only if none of `FUNCTION_FIELDS` is present. Otherwise they may hold the outcome. */
const FUNCTION_FALLBACKS = ['optype', 'type', 'kind'];
export const VALUE_FIELDS = ['value', 'val', 'v'];
const ARGUMENT_FIELDS = [...VALUE_FIELDS, 'arg', 'args', 'argument', 'arg1', 'delta', 'element'];
export const RESULT_FIELDS = [
  'result',
  'output',
  'answer',
  'response',
  'reply',
  'ret',
  'retval',
  'returned',
  'returnvalue',
  'readvalue',
  'observed',
  'out',
];
export const ID_FIELDS = ['opid', 'operationid', 'requestid', 'reqid', 'callid', 'id'];
const OPERATION_FIELDS = [
  ...FUNCTION_FIELDS,
  ...ARGUMENT_FIELDS,
  ...RESULT_FIELDS,
  ...ID_FIELDS,
  'input',
  'request',
];
const CAS_ARGUMENTS = [
  ['expected', 'new'],
  ['old', 'new'],
  ['from', 'to'],
  ['oldvalue', 'newvalue'],
  ['expected', 'newvalue'],
  ['arg1', 'arg2'],
  ['expected', 'value'],
  ['old', 'value'],
] as const;

/** Whether a record has none of the parts of an operation, like a line that marks a phase or describes the run. */
export function isRemark(record: FieldLookup): boolean {
  return (
    record.get('process') == null &&
    record.startAndEnd?.[1] === undefined &&
    !/^:?(?:invoke|ok|fail)$/i.test(String(record.get('type'))) &&
    OPERATION_FIELDS.every((name) => record.valueByName(name) == null)
  );
}

/** Throws `FieldError`. */
export function parseCall(record: FieldLookup, { key, aliases, keepsValues }: ParserOptions): Call {
  const outer = new UnreadFields(record);
  const input = outer.takeField(['input', 'request'])?.value;
  const request = isObject(input) ? new UnreadFields(new FieldLookup(input)) : outer;
  const f = functionName(request, outer, input);
  const namedKind = functionKind(aliases?.get(f) ?? f);
  const keyName = key.from === 'member' ? key.name : undefined;
  const pair = namedKind === 'cas' || namedKind === 'other' ? casArguments(request) : undefined;
  const given =
    pair ?? (request === outer && input !== undefined ? input : request.takeField(ARGUMENT_FIELDS)?.value);
  const result = withoutOk(outer.takeField(RESULT_FIELDS), namedKind);
  // The `peek` of a set asks for one element.
  const hasArgument = input === undefined ? (given ?? '') !== '' : !isZeroValue(given);
  const isQuery = /^peek$/i.test(aliases?.get(f) ?? f) && hasArgument && typeof result?.value === 'boolean';
  const kind = isQuery ? 'contains' : namedKind;
  const response = isResponse(result) ? new UnreadFields(new FieldLookup(result.value)) : undefined;
  // A flat record has one `value` for both the argument and the result.
  const flatValue = input === undefined ? given : outer.takeField(VALUE_FIELDS)?.value;
  const returned = response?.takeField(VALUE_FIELDS)?.value;
  return {
    f,
    kind,
    key: keyName === undefined ? undefined : (request.members.key(keyName) ?? record.key(keyName)),
    argument:
      !keepsValues && kind === 'read' && (input === undefined || isZeroValue(given)) ? undefined : given,
    result: response === undefined ? result : response.takeField(RESULT_FIELDS),
    // Treat an update's result of 0 as missing, because Go writes 0 for a struct field that was never set.
    value:
      kind === 'update' && !(keepsValues && input !== undefined)
        ? returned || undefined
        : response === undefined
          ? flatValue
          : returned,
    unreadFields: [...outer.remainingFields(), ...(response?.remainingFields('response') ?? [])].filter(
      ({ name, normalizedName }) => name !== keyName && !isMetadataField(normalizedName),
    ),
  };
}

function functionName(request: UnreadFields, outer: UnreadFields, input: Json | undefined): string {
  const f = (
    request.takeField(FUNCTION_FIELDS) ??
    (request === outer ? undefined : request.takeField(FUNCTION_FALLBACKS)) ??
    outer.takeField(FUNCTION_FIELDS) ??
    outer.takeField(FUNCTION_FALLBACKS)
  )?.value;
  if (typeof f === 'string' || typeof f === 'number' || typeof f === 'boolean') return String(f);
  if (isObject(input) && Object.keys(input).length === 0)
    throw new FieldError(
      'expected a function, but Input is empty: Go writes only fields whose names begin with a capital letter',
    );
  throw new FieldError(
    `expected a function such as "get" or "put" in a field named Op or f, but found ${excerpt(f)}${otherNameAdvice(f, 'f')}`,
  );
}

function casArguments(request: UnreadFields): Json | undefined {
  const names = CAS_ARGUMENTS.find((pair) =>
    pair.every((name) => request.members.valueByName(name) !== undefined),
  );
  return names?.map((name) => request.takeField([name])!.value);
}

/**
 * Unwraps `{"Ok": 7}`, as Rust's serde writes a result. A boolean there is a flag, and so is the 1 in `{"ok": 1}` for an update. What
 * is inside gets the name `result`, so that a document is not taken for a response.
 */
function withoutOk(result: RecordField | undefined, kind: FunctionKind): RecordField | undefined {
  const [only, ...others] = isObject(result?.value) ? Object.entries(result.value) : [];
  if (only === undefined || others.length > 0) return result;
  const [name, value] = only;
  const isWrapper = typeof value !== 'boolean' && (name === 'Ok' || (name === 'ok' && kind === 'read'));
  return isWrapper ? { name: result!.name, normalizedName: 'result', value } : result;
}

/** Whether the result is a struct that wraps the returned value, as opposed to being that value. */
function isResponse(
  result: RecordField | undefined,
): result is RecordField & { value: { [name: string]: Json } } {
  if (result === undefined || !isObject(result.value)) return false;
  const names = new FieldLookup(result.value).fields().map(({ normalizedName }) => normalizedName);
  const hasValue = names.some((name) => VALUE_FIELDS.includes(name) || RESULT_FIELDS.includes(name));
  if (['output', 'response', 'reply'].includes(result.normalizedName)) return !names[0]?.startsWith('#');
  return names.some(isOutcomeName) && (hasValue || names.every(isOutcomeName));
}

function isZeroValue(value: Json | undefined): boolean {
  return value === '' || value === 0 || value === null;
}

/** The fields of a record that have not been interpreted yet. `takeField` removes a field. */
class UnreadFields {
  readonly members: FieldLookup;
  readonly #fields: RecordField[];

  constructor(members: FieldLookup) {
    this.members = members;
    this.#fields = members.fields();
  }

  takeField(names: readonly string[]): RecordField | undefined {
    for (const name of names) {
      if (this.members.valueByName(name) === undefined) continue;
      const at = this.#fields.findIndex(({ normalizedName }) => normalizedName === name);
      if (at >= 0) return this.#fields.splice(at, 1)[0];
    }
    return undefined;
  }

  remainingFields(place?: 'response'): readonly RecordField[] {
    return place === undefined ? this.#fields : this.#fields.map((field) => ({ ...field, place }));
  }
}
