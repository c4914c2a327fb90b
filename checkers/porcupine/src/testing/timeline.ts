/**
 * Parses small test histories that are drawn as text, with one operation per line:
 *
 *     write 1               |--|
 *     cas 1 2 → mismatch      |---|
 *     write 3 → ?              |------
 *     read → 1                   |-|
 *
 * An interval runs from its first `|` to its last; without a second one the outcome is unknown. Ids are
 * line numbers from 0. Values are numbers, `nil`, JSON texts, lists and records, or other strings, all
 * without blanks. `mismatch`, `empty` and `refused` stand for the result `{ ok: false }`.
 */
import type { Operation } from '../model.ts';
import type { Value } from '../models/value.ts';

export interface DrawnInput {
  readonly f: string;
  readonly value?: Value;
}

export interface DrawnOutput {
  readonly value?: Value;
  readonly ok?: boolean;
}

export function parseTimeline<I = DrawnInput, O = DrawnOutput>(drawing: string): Operation<I, O>[] {
  return dedentedLines(drawing).map((line, id) => {
    const call = line.indexOf('|');
    const end = line.lastIndexOf('|');
    const [callText, answered] = line.slice(0, call).trim().split(' → ');
    const [f, ...args] = callText!.trim().split(' ');
    const values = args.map(parseValue);
    const input = { f, ...(values.length > 0 && { value: values.length === 1 ? values[0] : values }) };
    const isOutcomeKnown = end > call;
    return {
      id,
      process: id,
      input: input as I,
      output: (isOutcomeKnown ? parseOutput(answered) : undefined) as O | undefined,
      call,
      return: isOutcomeKnown ? end : Infinity,
    };
  });
}

const REFUSAL_WORDS: ReadonlySet<string> = new Set(['mismatch', 'empty', 'refused']);

/** Returns the non-empty lines, and removes the common indentation from all lines after the first. */
function dedentedLines(drawing: string): string[] {
  const [first, ...others] = drawing.split('\n').filter((line) => line.trim() !== '');
  const indentation = Math.min(...others.map((line) => line.search(/\S/)));
  return first === undefined ? [] : [first, ...others.map((line) => line.slice(indentation))];
}

function parseOutput(text: string | undefined): DrawnOutput | undefined {
  if (text === undefined) return {};
  if (text === '?') return undefined;
  if (text === 'ok') return { ok: true };
  return REFUSAL_WORDS.has(text) ? { ok: false } : { value: parseValue(text) };
}

function parseValue(text: string): Value {
  if (text === 'nil') return null;
  return /^(-?\d+$|true$|false$|["[{])/.test(text) ? (JSON.parse(text) as Value) : text;
}
