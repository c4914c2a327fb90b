/** Copies the contents of a data folder. */
import {
  chmodSync,
  closeSync,
  ftruncateSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  symlinkSync,
  lutimesSync,
  type Stats,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';

const CHUNK_BYTES = 1 << 16;
let zeros: Buffer | undefined;

/**
 * Copies files, folders and symbolic links with their modes and times, and skips sockets and pipes. Entries are created
 * in sorted order, because a memory file system lists them by age. Preallocated space stays sparse.
 * `finish` gets each copy with the status of its original, in place of setting its times.
 */
export function copyTree(from: string, to: string, finish = keepTimes): void {
  copyEntry(from, to);

  function copyEntry(source: string, target: string): void {
    const stats = lstatSync(source);
    if (stats.isSymbolicLink()) symlinkSync(readlinkSync(source), target);
    else if (stats.isDirectory()) {
      mkdirSync(target, { recursive: true });
      for (const name of readdirSync(source).sort()) copyEntry(join(source, name), join(target, name));
    } else if (stats.isFile()) copyWithHoles(source, target, stats.size);
    else return;
    finish(target, stats);
    if (!stats.isSymbolicLink()) chmodSync(target, stats.mode);
  }
}

const keepTimes = (copy: string, { atime, mtime }: Stats): void => lutimesSync(copy, atime, mtime);

/** Copies a regular file of `size` bytes, and leaves holes for long runs of zeros. */
export function copyWithHoles(source: string | Buffer, target: string | Buffer, size: number): void {
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  zeros ??= Buffer.alloc(CHUNK_BYTES);
  const input = openSync(source, 'r');
  const output = openSync(target, 'w');
  try {
    for (let at = 0, length; (length = readSync(input, chunk, 0, CHUNK_BYTES, at)) > 0; at += length) {
      if (chunk.compare(zeros, 0, length, 0, length) === 0) continue;
      for (let done = 0; done < length;) done += writeSync(output, chunk, done, length - done, at + done);
    }
    ftruncateSync(output, size);
  } finally {
    closeSync(input);
    closeSync(output);
  }
}
