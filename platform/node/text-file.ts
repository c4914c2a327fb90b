/**
 * Decodes hand-written files (plans, SQL scripts, known findings, `.env`) as editors and shells save them: UTF-8 or
 * UTF-16, with or without a byte order mark, and with any line ending.
 */
import { readFileSync } from 'node:fs';
import { utf16Encoding } from '../../history/utf16.ts';

/** The file's bytes are not text in a supported encoding. The message names the file, the position and the remedy. */
export class TextEncodingError extends Error {
  override readonly name = 'TextEncodingError';
  /** What is wrong, without the file's name, the position or the remedy. */
  readonly reason: string;
  readonly hint = 'save the file as UTF-8';
  /** The text as far as it could be decoded, and the position of the first invalid character in it. */
  readonly text: string;
  readonly offset: number;

  constructor(file: string, reason: string, text: string, offset: number) {
    super();
    const lines = text.slice(0, offset).split('\n');
    this.reason = reason;
    this.text = text;
    this.offset = offset;
    this.message = `${file}:${lines.length}:${lines.at(-1)!.length + 1}: ${reason}; ${this.hint}`;
  }
}

/** Reads a file with `decodeText`. Errors of the file system, such as `ENOENT`, are thrown unchanged. */
export function readTextFile(file: string): string {
  return decodeText(readFileSync(file), file);
}

/** Returns the text with LF line endings and no byte order mark, or throws a `TextEncodingError` that names `file`. */
export function decodeText(bytes: Buffer, file: string): string {
  if (/^(fffe0000|0000feff)/.test(bytes.toString('hex', 0, 4)))
    throw new TextEncodingError(file, 'the file is in UTF-32, which is not supported', '', 0);
  const encoding = utf16Encoding(bytes) ?? 'utf-8';
  let text: string;
  try {
    text = normalizeLines(new TextDecoder(encoding, { fatal: true }).decode(bytes));
  } catch {
    const replaced = normalizeLines(new TextDecoder(encoding).decode(bytes));
    const reason = `the file is not valid ${encoding === 'utf-8' ? 'UTF-8' : 'UTF-16'}`;
    throw new TextEncodingError(file, reason, replaced, replaced.indexOf('\ufffd'));
  }
  // PowerShell's `>>` appends UTF-16 to a UTF-8 file, which leaves a zero byte after each character.
  if (text.includes('\0')) {
    const reason = 'the file contains a zero byte, so it is binary or mixes UTF-8 and UTF-16';
    throw new TextEncodingError(file, reason, text, text.indexOf('\0'));
  }
  return text;
}

/** Concatenated files have a byte order mark at the start of a later line, and DOS tools end a file with Ctrl-Z. */
function normalizeLines(text: string): string {
  const lines = text.replaceAll(/\r\r?\n|\r/g, '\n').replaceAll(/^\ufeff+/gm, '');
  return lines.endsWith('\x1a') ? lines.slice(0, -1) : lines;
}
