/** Converts the filter options of `inspect` to the filter expression that the inspector accepts after `/`. */
import { FILTER_FIELDS, parseFilter, type FilterField } from '../../../views/tui/inspect/history/filter.ts';

export type FilterOptions = { readonly filter?: string } & { readonly [field in FilterField]?: string };

export const FILTER_OPTIONS: readonly (readonly [flags: string, about: string])[] = [
  ['--process <process>', 'filter by client process'],
  ['--key <key>', 'filter by key; in every filter, * is a wildcard and a comma separates alternatives'],
  ['--f <function>', 'filter by operation name'],
  ['--type <type>', 'filter by type: invoke, ok, fail or info'],
  ['--node <node>', 'filter by the node that responded'],
  ['--error <text>', 'filter by text in the error'],
  ['--text <text>', 'filter by text in any field'],
  ['--time <span>', 'filter by time: 12s..13s, 12s.. or ..13s'],
  ['--fault <fault>', 'filter by active fault: a fault name, a number such as #2, any or none'],
];

export class BadFilterError extends Error {
  override readonly name = 'BadFilterError';
}

/** Returns '' if no filter was given. Throws `BadFilterError` if a filter is invalid. */
export function buildFilterExpression(options: FilterOptions): string {
  const parts = FILTER_FIELDS.flatMap((field) => {
    const value = options[field];
    if (value === undefined) return [];
    const written = /\s/.test(value) && !value.includes('"') ? `"${value}"` : value;
    return [validateFilter(`${field}=${written}`, `--${field}`)];
  });
  return [
    ...(options.filter === undefined ? [] : [validateFilter(options.filter, '--filter')]),
    ...parts,
  ].join(' ');
}

function validateFilter(text: string, option: string): string {
  const parsed = parseFilter(text);
  if ('filter' in parsed) return text;
  const { at, length, problem } = parsed.problem;
  throw new BadFilterError(`${option}: ${problem}\n  ${text}\n  ${' '.repeat(at)}${'^'.repeat(length)}`);
}
