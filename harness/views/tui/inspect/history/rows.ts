/**
 * The rows of a history in the inspector: one per non-blank line. Malformed lines are kept, so that a user can see
 * where a file is damaged.
 */
import { FastLineParser } from '../../../../../history/formats/json/fast-line.ts';
import { opProblem } from '../../../../../history/formats/op-problem.ts';
import type { Op } from '../../../../../history/op.ts';

export type Row =
  | { readonly kind: 'op'; readonly op: Op }
  | { readonly kind: 'broken'; readonly text: string; readonly problem: string };

/** The maximum number of characters to keep of a malformed line. */
const MAX_MALFORMED_LENGTH = 2000;

/** Parses rows from bytes, with caches that speed up later rows. */
export class RowReader {
  readonly #fastParser = new FastLineParser();

  /** Parses `buffer[from..to)` as the 0-based row `index`. `ended` is whether the line had a newline. */
  read(buffer: Buffer, from: number, to: number, index: number, ended = true): Row {
    this.#fastParser.setBuffer(buffer);
    const fast = this.#fastParser.read(from);
    if (fast?.index === index && this.#fastParser.end === to) return { kind: 'op', op: fast };
    const text = buffer.toString('utf8', from, to);
    const broken = (problem: string): Row => ({
      kind: 'broken',
      text: text.slice(0, MAX_MALFORMED_LENGTH),
      problem,
    });
    let value: unknown;
    try {
      value = JSON.parse(text);
    } catch {
      return broken(ended ? 'not JSON' : 'the line is truncated');
    }
    const problem = opProblem(value, index, -Infinity);
    return problem === undefined ? { kind: 'op', op: value as Op } : broken(problem); // `opProblem` has validated the shape
  }
}

/** Returns the row's time in ns, or undefined for a malformed row. */
export function timeOf(row: Row | undefined): number | undefined {
  return row?.kind === 'op' ? row.op.time : undefined;
}
