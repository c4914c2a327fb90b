/**
 * Parses filter expressions such as `process=3 key=x f=read,get time=12s..13s fault=partition`.
 *
 * All terms must match. Commas separate alternatives, `!=` negates a term, `*` is a wildcard, and quotes protect
 * spaces. A bare word means `text=WORD`, a case-insensitive search in the op's JSON.
 */
import { findClosestWord } from '../../../../../platform/text/nearest.ts';
import { parseDuration } from '../../../../plan/fields/units.ts';

/** The fields that a filter can test. */
export const FILTER_FIELDS = [
  'process',
  'key',
  'f',
  'type',
  'node',
  'error',
  'text',
  'time',
  'fault',
] as const;
export type FilterField = (typeof FILTER_FIELDS)[number];

export interface FilterTerm {
  readonly field: FilterField;
  readonly isNegated: boolean;
  readonly test:
    | { readonly kind: 'patterns'; readonly patterns: readonly string[] }
    /** A time range in ns, including both ends. */
    | { readonly kind: 'span'; readonly from: number; readonly until: number };
}

/** A list of terms that must all match. An empty filter matches everything. */
export type Filter = readonly FilterTerm[];

export interface FilterProblem {
  /** The 0-based offset and the length of the error in the text. */
  readonly at: number;
  readonly length: number;
  readonly problem: string;
}

const OP_TYPES = ['invoke', 'ok', 'fail', 'info'];
const FILTER_TERM = /(?:([a-zA-Z]+)(!?=))?((?:"[^"]*"?|[^\s"])*)/y;

/** Returns the parsed filter, or the first error. */
export function parseFilter(text: string): { readonly filter: Filter } | { readonly problem: FilterProblem } {
  const terms: FilterTerm[] = [];
  let at = 0;
  for (;;) {
    while (/\s/.test(text[at] ?? '')) at++;
    if (at >= text.length) return { filter: terms };
    FILTER_TERM.lastIndex = at;
    const [match, name, sign = '=', written] = FILTER_TERM.exec(text)! as unknown as readonly [
      string,
      string | undefined,
      string | undefined,
      string,
    ];
    const reject = (
      problem: string,
      offset = 0,
      length = match.length - offset,
    ): { problem: FilterProblem } => ({
      problem: { at: at + offset, length: Math.max(1, length), problem },
    });
    if ((written.match(/"/g)?.length ?? 0) % 2 === 1)
      return reject('expected a closing quote', match.indexOf('"'));
    const field = name === undefined ? 'text' : FILTER_FIELDS.find((one) => one === name.toLowerCase());
    if (field === undefined) {
      const suggestion = findClosestWord(name!, FILTER_FIELDS);
      return reject(
        `there is no ${name}: ${suggestion === undefined ? FILTER_FIELDS.join(', ') : `did you mean ${suggestion}=?`}`,
        0,
        name!.length,
      );
    }
    if (written === '') return reject(`expected ${exampleByField[field]}`);
    const test = field === 'time' ? parseTimeSpan(written) : parsePatterns(field, written);
    if ('problem' in test) return reject(test.problem, match.length - written.length);
    terms.push({ field, isNegated: sign === '!=', test });
    at += match.length;
  }
}

const exampleByField: { readonly [field in FilterField]: string } = {
  process: 'a process, such as process=3',
  key: 'a key, such as key=x',
  f: 'a function, such as f=read',
  type: 'a type, such as type=info',
  node: 'a node, such as node=n1',
  error: 'text, such as error=timeout',
  text: 'text, such as text=timeout',
  time: 'a time, such as time=12s..13s',
  fault: 'a fault, such as fault=partition, fault=#2, fault=any or fault=none',
};

/** Splits a value at the commas outside quotes. */
function parsePatterns(
  field: FilterField,
  written: string,
): FilterTerm['test'] | { readonly problem: string } {
  const patterns = [...written.matchAll(/((?:"[^"]*"|[^,"])*)(?:,|$)/g)]
    .map(([, pattern]) => pattern!.replaceAll('"', ''))
    .filter((pattern) => pattern !== '');
  if (patterns.length === 0) return { problem: `expected ${exampleByField[field]}` };
  if (field === 'type') {
    const unknownType = patterns.find((pattern) => !OP_TYPES.includes(pattern));
    if (unknownType !== undefined) {
      const suggestion = findClosestWord(unknownType, OP_TYPES);
      return {
        problem: `expected ${OP_TYPES.join(', ')}${suggestion === undefined ? '' : `: did you mean ${suggestion}?`}`,
      };
    }
  }
  return { kind: 'patterns', patterns };
}

/** Parses `12s..13s`, `12s..` or `..13s`. A single time covers its last digit: `12.5s` means 12.5 to 12.6 s. */
function parseTimeSpan(written: string): FilterTerm['test'] | { readonly problem: string } {
  const text = written.replaceAll('"', '');
  const parts = text.split('..');
  if (parts.length > 2) return { problem: `expected ${exampleByField.time}` };
  const [first = '', last = ''] = parts;
  const from = first === '' ? { ns: 0, precision: 0 } : parseTime(first);
  if ('problem' in from) return from;
  if (parts.length === 1) return { kind: 'span', from: from.ns, until: from.ns + from.precision };
  const until = last === '' ? { ns: Infinity } : parseTime(last);
  if ('problem' in until) return until;
  if (until.ns < from.ns) return { problem: `expected the end after the beginning: ${last}..${first}` };
  return { kind: 'span', from: from.ns, until: until.ns };
}

/** Parses a time such as `12.5s`. A bare number is in seconds. */
export function parseTime(
  text: string,
): { readonly ns: number; readonly precision: number } | { readonly problem: string } {
  const written = /^\d+(\.\d+)?$/.test(text.trim()) ? `${text.trim()}s` : text;
  const parsed = parseDuration(written);
  if ('problem' in parsed) return { problem: `expected a time such as 12.5s or 300ms` };
  const [, digits = '', unit = 's'] = /\.?(\d*)\s*([a-z]+)$/i.exec(written.trim()) ?? [];
  const isFraction = /\.\d+\s*[a-z]+$/i.test(written.trim());
  const one = parseDuration(`1${unit}`);
  const size = 'problem' in one ? 1000 : one.value;
  return {
    ns: Math.round(parsed.value * 1e6),
    precision: Math.round((size * 1e6) / (isFraction ? 10 ** digits.length : 1)),
  };
}
