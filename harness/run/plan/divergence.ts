/**
 * The first event or random value that differs between two traces of what should be the same simulation. Later
 * differences are only its consequences.
 */
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { readRunChunksSync } from '../../../history/chunks.ts';
import { isSameButForSecrets } from '../../secrets/comparison.ts';

export interface Divergence {
  /** 1-based line number. */
  readonly line: number;
  /** The line in each trace, or undefined if that trace had ended. */
  readonly first: string | undefined;
  readonly second: string | undefined;
  /** The last lines that both traces share, oldest first. */
  readonly before: readonly string[];
}

/** Number of context lines kept before the first difference. */
const CONTEXT_LINES = 5;

/** Compares two trace files line by line. Returns undefined if they are equal. */
export async function firstDivergence(one: string, other: string): Promise<Divergence | undefined> {
  const a = readLines(one);
  const b = readLines(other);
  const before: string[] = [];
  try {
    for (let line = 1; ; line++) {
      const first = await nextLine(a);
      const second = await nextLine(b);
      const isSame =
        first === undefined || second === undefined
          ? first === second
          : isSameButForSecrets(outcomeOf(first), outcomeOf(second));
      if (!isSame) return { line, first, second, before };
      if (first === undefined) return undefined;
      before.push(first);
      if (before.length > CONTEXT_LINES) before.shift();
    }
  } finally {
    await Promise.all([a.return?.(), b.return?.()]);
  }
}

/** The server's words only illustrate an outcome, and a recording need not have them. */
const outcomeOf = (line: string): string => line.replace(/,"serverText":"(?:[^"\\]|\\.)*"/, '');

function readLines(file: string): AsyncIterator<string, undefined> {
  return createInterface({ input: Readable.from(readChunkCopies(file)), crlfDelay: Infinity })[
    Symbol.asyncIterator
  ]() as AsyncIterator<string, undefined>;
}

/** Copies each chunk, because a stream reads ahead and `readRunChunksSync` reuses its buffer. */
function* readChunkCopies(file: string): Generator<Buffer> {
  for (const chunk of readRunChunksSync(file)) yield Buffer.from(chunk);
}

async function nextLine(lines: AsyncIterator<string, undefined>): Promise<string | undefined> {
  const { value, done } = await lines.next();
  return done ? undefined : value;
}
