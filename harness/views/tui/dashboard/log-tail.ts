/**
 * Reads the end of a node's growing log. It reads only on demand and only the tail, so that large logs do not slow down
 * the run.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { timestampedLogPath } from '../../../store/node-logs.ts';

/** The number of bytes to read from the end of the log. */
const TAIL_BYTES = 64 * 1024;

export class LogTail {
  readonly #folder: string;
  readonly #hide: (line: string) => string;
  #node = '';
  #size = -1;
  #lines: readonly string[] = [];

  /** `folder` is the run folder. Its logs keep their secrets until the run has been checked, so `hide` removes them. */
  constructor(folder: string, hide: (line: string) => string) {
    this.#hide = hide;
    this.#folder = folder;
  }

  /** Returns the last complete lines, oldest first, or none if the log does not exist yet. */
  linesOf(node: string): readonly string[] {
    let fd: number;
    try {
      fd = openSync(timestampedLogPath(join(this.#folder, 'nodes', node)), 'r');
    } catch {
      return [];
    }
    try {
      const { size } = fstatSync(fd);
      if (node !== this.#node || size !== this.#size) this.#lines = readLastLines(fd, size).map(this.#hide);
      this.#node = node;
      this.#size = size;
    } finally {
      closeSync(fd);
    }
    return this.#lines;
  }
}

function readLastLines(fd: number, size: number): readonly string[] {
  const from = Math.max(0, size - TAIL_BYTES);
  const buffer = Buffer.allocUnsafe(size - from);
  const read = readSync(fd, buffer, 0, buffer.length, from);
  const lines = buffer.toString('utf8', 0, read).split('\n');
  // Drop the first line, which may start mid-line, and the unterminated last line.
  return lines.slice(from > 0 ? 1 : 0, -1);
}
