/** The address space of a traced process, and its files as the process sees them. */
import { constants, closeSync, openSync, readFileSync, readlinkSync } from 'node:fs';
import { syscallNumber } from '../client/syscall-names.ts';
import { realName, shownName, withShownNames } from './file-names.ts';
import { libcFunction } from './libc.ts';
import { encodeLongs, readLong } from './memory.ts';

const MAPPING_LINE = /^([\da-f]{1,12})-([\da-f]+) (\S{4}) ([\da-f]+) \S+ \d+ *(.*)$/gm;
const OPENAT2 = syscallNumber('openat2');
const RESOLVE_IN_ROOT = 0x10;
const O_CLOEXEC = 0x80000;
const openat2 = libcFunction('long syscall(long, long, const char *, void *, long)');

export interface Mapping {
  readonly start: number;
  readonly end: number;
  /** Such as `r-xp`. */
  readonly permissions: string;
  /** The position in the file. */
  readonly offset: number;
  /** A file, a name such as `[stack]`, or an empty string. */
  readonly path: string;
}

export function mappingsOf(tid: number): Mapping[] {
  return [...withShownNames(readFileSync(`/proc/${tid}/maps`, 'utf8')).matchAll(MAPPING_LINE)].map(
    ([, start, end, permissions, offset, path]) => ({
      start: parseInt(start!, 16),
      end: parseInt(end!, 16),
      permissions: permissions!,
      offset: parseInt(offset!, 16),
      path: path!,
    }),
  );
}

export const isCode = ({ permissions, path }: Mapping): boolean => permissions === 'r-xp' && path[0] === '/';

export function executableOf(tid: number): string {
  return shownName(readlinkSync(`/proc/${tid}/exe`)).replace(/ \(deleted\)$/, '');
}

/** Opens a file for reading, within the root folder of a thread. Returns a negative number on failure. */
export function openInRoot(tid: number, path: string): number {
  // The executable stays readable after it was deleted.
  if (path === executableOf(tid)) return openSync(`/proc/${tid}/exe`, 'r');
  const root = openSync(`/proc/${tid}/root`, 'r');
  const openHow = encodeLongs(O_CLOEXEC | constants.O_NONBLOCK, 0, RESOLVE_IN_ROOT);
  const fd = openat2(OPENAT2, root, realName(path), openHow, openHow.length);
  closeSync(root);
  return fd;
}

export function auxiliaryVector(pid: number): ReadonlyMap<number, number> {
  const bytes = readFileSync(`/proc/${pid}/auxv`);
  const entries = new Map<number, number>();
  for (let at = 0; at < bytes.length; at += 16) entries.set(readLong(bytes, at), readLong(bytes, at + 8));
  return entries;
}
