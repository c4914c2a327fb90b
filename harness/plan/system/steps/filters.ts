/** Filters convert the value of a placeholder or selector, as in `{key|base64}` and `json.version | plus:1`. */
import { isList, tryParseJson } from '../../../../history/json.ts';
import { jsonText } from '../../../../history/numbers.ts';
import type { Json } from '../../../../systems/contract.ts';

interface Filter {
  /** The argument after the colon, if the filter takes one. */
  readonly argument?: RegExp;
  convert(text: string, argument: string): Json;
}

const INTEGER = /^-?\d+$/;

/** These convert each element of a list, and leave null and a missing value as they are. */
const FILTERS: { readonly [name: string]: Filter } = {
  base64: { convert: (text) => Buffer.from(text).toString('base64') },
  unbase64: { convert: (text) => Buffer.from(text, 'base64').toString() },
  trim: { convert: (text) => text.trim() },
  pad: { argument: /^\d{1,7}$/, convert: (text, length) => text.padEnd(Number(length)) },
  plus: { argument: INTEGER, convert: (text, amount) => exactInteger(integerOf(text) + BigInt(amount)) },
  hex: { convert: (text) => integerOf(text).toString(16) },
};

export const FILTER_FORMS = 'base64, unbase64, trim, pad:LENGTH, plus:INTEGER, hex or or:VALUE';

/** `chain` is empty or has the form `|name|name:argument`. Throws if a filter cannot convert its input. */
export function applyFilters(input: Json | undefined, chain: string): Json | undefined {
  return parseChain(chain).reduce((value, [name, argument = '']) => {
    if (name === 'or') return value ?? parseDefault(argument);
    const convert = (one: Json): Json =>
      one === null ? null : FILTERS[name]!.convert(textOf(one), argument);
    return value === undefined ? undefined : isList(value) ? value.map(convert) : convert(value);
  }, input);
}

/** Returns the first filter of `chain` that does not exist or has a wrong argument. */
export function findInvalidFilter(chain: string): string | undefined {
  const isValid = ([name, argument]: FilterCall): boolean => {
    if (name === 'or') return argument !== undefined;
    if (!Object.hasOwn(FILTERS, name)) return false;
    return FILTERS[name]!.argument?.test(argument ?? '') ?? argument === undefined;
  };
  return parseChain(chain)
    .find((call) => !isValid(call))
    ?.join(':');
}

/** Returns the text that stands for a value in a request. */
export function textOf(value: Json): string {
  return typeof value === 'string' ? value : jsonText(value);
}

type FilterCall = readonly [name: string] | readonly [name: string, argument: string];

function parseChain(chain: string): readonly FilterCall[] {
  return chain
    .split('|')
    .slice(1)
    .map((call) => {
      const [name = '', ...rest] = call.trim().split(':');
      return rest.length === 0 ? [name] : [name, rest.join(':')];
    });
}

function parseDefault(text: string): Json {
  const json = tryParseJson(text);
  return json === undefined ? text : json;
}

function integerOf(text: string): bigint {
  if (!INTEGER.test(text.trim())) throw new Error(`${JSON.stringify(text.slice(0, 100))} is not an integer`);
  return BigInt(text);
}

/** An integer that a number would round stays text. */
function exactInteger(integer: bigint): Json {
  return Number.isSafeInteger(Number(integer)) ? Number(integer) : String(integer);
}
