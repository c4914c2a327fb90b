/** Reads the free space of a file system. */
import { statfsSync } from 'node:fs';

/** A write that does not fit can fail while a few blocks are still free. */
const MIN_FREE_BYTES = 256 * 1024;

/** Returns the bytes that this user can still write beside `path`. A file system that reports no size has no limit. */
export function freeBytes(path: string): number {
  const { blocks, bavail, bfree, bsize } = statfsSync(path);
  return blocks === 0 ? Infinity : (process.getuid?.() === 0 ? bfree : bavail) * bsize;
}

/** Returns whether the file system of `path` has run out of space or of inodes. */
export function isFull(path: string): boolean {
  const { files, ffree } = statfsSync(path);
  return freeBytes(path) < MIN_FREE_BYTES || (files > 0 && ffree === 0);
}
