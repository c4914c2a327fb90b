/** Buffered, size-limited line writer. At the limit, it writes a truncation notice and drops all further lines. */
import { closeSync, openSync, writeSync } from 'node:fs';
import { escapeControls } from '../../../../platform/text/escape.ts';

/** Flush threshold in characters, small enough to stay in the CPU cache. */
const FLUSH_CHARS = 64 * 1024;
/** Maximum UTF-8 bytes per UTF-16 code unit. */
const MAX_BYTES_PER_CODE_UNIT = 3;

export class LineFile {
  readonly #fd: number;
  readonly #limit: number;
  readonly #onError: (error: unknown) => void;
  readonly #bytes = Buffer.allocUnsafeSlow(2 * FLUSH_CHARS * MAX_BYTES_PER_CODE_UNIT);
  #pendingText = '';
  #size = 0;

  /** Creates the file at `path`. `onError` is called once if a write fails, and nothing more is written. */
  constructor(path: string, limit: number, onError: (error: unknown) => void) {
    this.#fd = openSync(path, 'w');
    this.#limit = limit;
    this.#onError = onError;
  }

  write(line: string): void {
    if (this.#size > this.#limit) return;
    this.#size += line.length + 1;
    this.#pendingText += `${this.#size > this.#limit ? '(further lines were dropped)' : escapeControls(line)}\n`;
    if (this.#pendingText.length > FLUSH_CHARS) this.#flush();
  }

  close(): void {
    this.#flush();
    closeSync(this.#fd);
  }

  #flush(): void {
    const text = this.#pendingText;
    this.#pendingText = '';
    const isShort = text.length * MAX_BYTES_PER_CODE_UNIT <= this.#bytes.length;
    const bytes = isShort ? this.#bytes.subarray(0, this.#bytes.write(text)) : Buffer.from(text);
    try {
      for (let at = 0; at < bytes.length;) at += writeSync(this.#fd, bytes, at);
    } catch (error) {
      this.#size = Infinity;
      this.#onError(error);
    }
  }
}
