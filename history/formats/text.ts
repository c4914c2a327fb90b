/** A strict UTF-8 decoder. Rejects invalid bytes, because distinct values would otherwise decode to the same string. */
import { isAscii } from 'node:buffer';
import { HistoryFormatError } from '../malformed.ts';

export class Utf8Decoder {
  readonly #file: string;
  readonly #decoder = new TextDecoder('utf-8', { fatal: true });

  /** Whether the last chunk ended on a character boundary. */
  #isAtCharacterBoundary = true;

  constructor(file: string) {
    this.#file = file;
  }

  /** `line` is the line on which the chunk starts, for error messages. Pass undefined at the end of the input. */
  decode(bytes: Buffer | undefined, line: number): string {
    // Most input is ASCII, which decodes ten times faster.
    if (bytes !== undefined && this.#isAtCharacterBoundary && isAscii(bytes)) return bytes.toString('latin1');
    this.#isAtCharacterBoundary = bytes === undefined || (bytes.at(-1) ?? 0) < 0x80;
    try {
      return bytes === undefined ? this.#decoder.decode() : this.#decoder.decode(bytes, { stream: true });
    } catch {
      const errorLine = bytes === undefined ? line : line + linesBeforeInvalidByte(bytes);
      throw new HistoryFormatError(
        this.#file,
        errorLine,
        1,
        'expected UTF-8 on this line or the next: save the file as UTF-8',
      );
    }
  }
}

/** Counts the lines before the first invalid byte. Approximate, since a sequence may start in the previous chunk. */
function linesBeforeInvalidByte(bytes: Buffer): number {
  let line = 0;
  let from = 0;
  for (let to = bytes.indexOf(10); to >= 0; to = bytes.indexOf(10, from)) {
    try {
      new TextDecoder('utf-8', { fatal: true }).decode(bytes.subarray(from, to));
    } catch {
      if (from > 0) return line;
    }
    line++;
    from = to + 1;
  }
  return line;
}
