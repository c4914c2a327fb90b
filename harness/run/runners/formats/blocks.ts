/** Splits output into the blocks in which runners describe failures. */
import type { Line } from '../runner.ts';

export interface Block {
  readonly heading: Line;
  readonly body: readonly string[];
  /** The number of the last line. */
  readonly end: number;
}

const MAX_BODY_LINES = 2000;

/**
 * Yields each line for which `isHeading` holds with the lines up to the next one. A long body loses its middle, since
 * messages and stacks are at its ends.
 */
export function* blocksOf(lines: Iterable<Line>, isHeading: (text: string) => boolean): Generator<Block> {
  let block = { heading: { text: '', number: 0 }, body: [] as string[], end: 0 };
  for (const line of lines) {
    if (isHeading(line.text)) {
      yield block;
      block = { heading: line, body: [], end: line.number };
    } else {
      block.end = line.number;
      if (block.body.push(line.text) > MAX_BODY_LINES)
        block.body.splice(MAX_BODY_LINES / 4, MAX_BODY_LINES / 2);
    }
  }
  yield block;
}

export const linesOf = (text: string): readonly Line[] =>
  text.split('\n').map((line, at) => ({ text: line.trimEnd(), number: at + 1 }));

/** Returns the first line of a message, and a few of the following ones as its detail. */
export function splitMessage(lines: readonly string[]): { message: string; detail: string } {
  const [message = '', ...rest] = lines.map((line) => line.trim()).filter((line) => line !== '');
  return { message, detail: rest.slice(0, 6).join(' ') };
}

export function linesBefore(lines: readonly string[], end: RegExp): readonly string[] {
  const index = lines.findIndex((line) => end.test(line));
  return index === -1 ? lines : lines.slice(0, index);
}
