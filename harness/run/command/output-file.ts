/** Reads the file that receives a command's output. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { KEPT_OUTPUT_BYTES } from '../../../tracer/index.ts';

const CHUNK_BYTES = 64 * 1024;
const INTERVAL_MS = 50;

/**
 * Passes whole lines to `onText` as they are written. Returns a function that passes the rest and stops. After `signal` has
 * aborted, the rest is left out: the tracer was killed before it cut the output, which may have gigabytes.
 */
export function followOutput(file: string, onText: (text: string) => void, signal?: AbortSignal): () => void {
  const fd = openSync(file, 'a+');
  const decoder = new TextDecoder();
  const buffer = Buffer.alloc(CHUNK_BYTES);
  let offset = 0;
  let partial = '';
  const read = (limit: number): void => {
    for (const size = Math.min(fstatSync(fd).size, limit); offset < size;) {
      const length = readSync(fd, buffer, 0, Math.min(CHUNK_BYTES, size - offset), offset);
      if (length === 0) return;
      offset += length;
      const text = partial + decoder.decode(buffer.subarray(0, length), { stream: true });
      const end = text.length > 2 * CHUNK_BYTES ? text.length : text.lastIndexOf('\n');
      if (end >= 0) onText(text.slice(0, end));
      partial = text.slice(end + 1);
    }
  };
  // What follows the start may still be cut.
  const timer = setInterval(() => read(KEPT_OUTPUT_BYTES), INTERVAL_MS);
  return () => {
    clearInterval(timer);
    read(signal?.aborted === true ? KEPT_OUTPUT_BYTES : Infinity);
    if (partial !== '') onText(partial);
    closeSync(fd);
  };
}

export function lastLines(file: string, count: number): readonly string[] {
  const fd = openSync(file, 'r');
  const buffer = Buffer.alloc(CHUNK_BYTES);
  const length = readSync(fd, buffer, 0, CHUNK_BYTES, Math.max(0, fstatSync(fd).size - CHUNK_BYTES));
  closeSync(fd);
  const text = buffer.toString('utf8', 0, length).trimEnd();
  return text === '' ? [] : text.split('\n').slice(-count);
}
