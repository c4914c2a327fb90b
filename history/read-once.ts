/**
 * Makes read-once inputs rereadable. Standard input, pipes and multi-file histories are copied to an unlinked temporary
 * file, which disappears when the process exits.
 */
import { createReadStream, fstatSync, mkdtempSync, openSync, rmSync, statSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { allReports } from './client-reports.ts';

const STDIN_PATHS = new Set(['/dev/stdin', '/dev/fd/0', '/proc/self/fd/0']);
const inputCopies = new Map<string, Promise<number>>();

/** Whether `path` is standard input or anything other than a regular file. */
export function isReadOnce(path: string): boolean {
  return STDIN_PATHS.has(path) || !statSync(path).isFile();
}

/** Whether `path` is standard input or a pipe, which another process or thread cannot read again. */
export function isStream(path: string): boolean {
  return STDIN_PATHS.has(path) || (isReadOnce(path) && !statSync(path).isDirectory());
}

/** Returns a file descriptor for the whole content of `path`. The descriptor stays open. */
export function openInputCopy(path: string, signal?: AbortSignal): Promise<number> {
  const copy = inputCopies.getOrInsertComputed(path, () => copyInput(path, signal));
  return copy;
}

/** Uses a copy that another thread made. A worker thread cannot read standard input itself. */
export function registerInputCopy(path: string, fd: number): void {
  inputCopies.set(path, Promise.resolve(fd));
}

async function copyInput(path: string, signal: AbortSignal | undefined): Promise<number> {
  const isInput = STDIN_PATHS.has(path);
  if (isInput && fstatSync(0).isFile()) return 0;
  const folder = mkdtempSync(join(tmpdir(), 'faultline-input-'));
  const copy = openSync(join(folder, 'copy'), 'wx+');
  rmSync(folder, { recursive: true });
  const stream = isInput ? process.stdin : statSync(path).isDirectory() ? undefined : createReadStream(path);
  signal?.addEventListener('abort', () => stream?.destroy());
  for await (const chunk of stream ?? allReports(path)) {
    const bytes = chunk as Buffer; // a Buffer, since no encoding is set
    for (let at = 0; at < bytes.length;) at += writeSync(copy, bytes, at);
  }
  return copy;
}
