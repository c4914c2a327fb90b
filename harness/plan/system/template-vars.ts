/** Expands `{word}` and `{word|filter}` placeholders in strings. `{{word}}` yields a literal `{word}`. */
import { isList, isObject } from '../../../history/json.ts';
import type { Json } from '../../../systems/contract.ts';
import { applyFilters, findInvalidFilter, textOf } from './steps/filters.ts';

const PLACEHOLDER_PATTERN = /\{\{(\w+)\}\}|\{(\w+)((?: *\|[^{}|]+)*)\}/g;

export type TemplateVars = { readonly [word: string]: Json };

/** Placeholders available in a node's description. */
export const NODE_PLACEHOLDERS = [
  'node',
  'number',
  'kind',
  'index',
  'ip',
  'host',
  'data',
  'folder',
  'life',
] as const;
/** Placeholders available in a client's request, besides `requestId`, which a `take` may replace. */
export const REQUEST_PLACEHOLDERS = ['key', 'value', 'old', 'new', 'from', 'to', 'amount'] as const;

export function expandTemplate(
  text: string,
  fillings: TemplateVars,
  write = (value: string, _word: string): string => value,
): string {
  return text.replaceAll(PLACEHOLDER_PATTERN, (match, literal?: string, word = '', filters = '') => {
    if (literal !== undefined) return `{${literal}}`;
    const value = valueOf(word as string, filters as string, fillings);
    return value === undefined ? match : write(textOf(value), word as string);
  });
}

/** Expands the strings of a JSON value. A string that is only a placeholder becomes the value, with its JSON type. */
export function expandJson(json: Json, fillings: TemplateVars): Json {
  if (isList(json)) return json.map((inner) => expandJson(inner, fillings));
  if (isObject(json))
    return Object.fromEntries(
      Object.entries(json).map(([name, inner]) => [
        expandTemplate(name, fillings),
        expandJson(inner, fillings),
      ]),
    );
  if (typeof json !== 'string') return json;
  const [match, , word = '', filters = ''] = [...json.matchAll(PLACEHOLDER_PATTERN)][0] ?? [];
  const value = match === json ? valueOf(word, filters, fillings) : undefined;
  return value === undefined ? expandTemplate(json, fillings) : value;
}

/** Returns the names of the placeholders in `text`. Other text in braces, such as a shell's `{a|b}`, is none. */
export function findPlaceholders(text: string): readonly string[] {
  return [...text.matchAll(PLACEHOLDER_PATTERN)].flatMap(([, , word, filters = '']) =>
    word === undefined || findInvalidFilter(filters) !== undefined ? [] : word,
  );
}

/** Returns the first invalid filter that `text` applies to one of `words`. */
export function findInvalidPlaceholderFilter(text: string, words: readonly string[]): string | undefined {
  return [...text.matchAll(PLACEHOLDER_PATTERN)].flatMap(([, , word = '', filters = '']) =>
    words.includes(word) ? (findInvalidFilter(filters) ?? []) : [],
  )[0];
}

function valueOf(word: string, filters: string, fillings: TemplateVars): Json | undefined {
  if (!Object.hasOwn(fillings, word) || findInvalidFilter(filters) !== undefined) return undefined;
  return applyFilters(fillings[word], filters);
}
