/** Bounds a file that a node's process appends to directly. */
import { closeSync, ftruncateSync, openSync, readSync, statSync, writeSync } from 'node:fs';

export const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;
/** Bytes kept from the start of the output when truncating, because the start usually shows the configuration. */
export const KEPT_OUTPUT_BYTES = 16 * 1024 * 1024;
const TRUNCATION_NOTICE =
  '\n[faultline: this file exceeded 64 MiB; the output between its first 16 MiB and here was removed]\n';

const TAIL_BYTES = 64 * 1024;

/** Truncates `file` if it is too large. For output that no `OutputLog` follows. */
export function limitOutput(file: string): void {
  if (fileSize(file) > MAX_OUTPUT_BYTES) truncateOutput(file);
}

/** Returns the last lines of `file`. */
export function readOutputTail(file: string): readonly string[] {
  const size = fileSize(file);
  if (size === 0) return [];
  const tail = Buffer.alloc(Math.min(size, TAIL_BYTES));
  const fd = openSync(file, 'r');
  try {
    return tail.toString('utf8', 0, readSync(fd, tail, 0, tail.length, size - tail.length)).split('\n');
  } finally {
    closeSync(fd);
  }
}

function fileSize(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0;
}

/** Truncates `file` to `KEPT_OUTPUT_BYTES` bytes. A process that opened it for appending continues at the new end. */
export function truncateOutput(file: string): void {
  const fd = openSync(file, 'r+');
  try {
    // The notice overwrites the end of the kept part, because appending it would race with the process.
    writeSync(fd, TRUNCATION_NOTICE, KEPT_OUTPUT_BYTES - TRUNCATION_NOTICE.length);
    ftruncateSync(fd, KEPT_OUTPUT_BYTES);
  } finally {
    closeSync(fd);
  }
}
