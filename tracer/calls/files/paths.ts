/** Resolves the path arguments of system calls. */
import { constants } from 'node:fs';
import { normalize } from 'node:path';
import { sys } from '../../kernel/libc.ts';
import { readLong } from '../../kernel/memory.ts';
import { readLinkTarget } from '../../world/descriptors.ts';
import { inodeOf, STAT, STAT_SIZE } from '../../world/files/file-status.ts';
import type { DiskPath } from '../../world/files/disks.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';

const AT_FDCWD = -100;
const AT_EMPTY_PATH = 0x1000;
const SLASH = 0x2f;
const statBuffer = Buffer.alloc(STAT_SIZE);

/** The positions of a path argument and of the folder descriptor that it is relative to. */
export interface PathArgument {
  readonly path: 0 | 1 | 2 | 3;
  readonly folder?: number;
}

/** Returns a path through which the tracer reaches the same file. */
export function pathOf(thread: Thread, { path, folder }: PathArgument): string {
  const rawPath = thread.memory.readString(thread.arg(path));
  if (rawPath.startsWith('/')) return rawPath;
  const fd = folder === undefined ? AT_FDCWD : thread.intArg(folder);
  const start = fd === AT_FDCWD ? undefined : thread.process.descriptors.get(fd)?.path;
  return `${start ?? `/proc/${thread.tid}/cwd`}/${rawPath}`;
}

/** Removes `.` and `..` from a result of `pathOf`. Symbolic links are kept, except that to the working directory. */
export function normalizePath(path: string, { tid }: Thread): string {
  const cwd = `/proc/${tid}/cwd`;
  return normalize(path.startsWith(`${cwd}/`) ? readLinkTarget(cwd) + path.slice(cwd.length) : path);
}

/**
 * Returns the node's disk that a path argument lies on, and the path within that disk. Returns undefined for a thread
 * of the driver, whose file operations are not subject to disk faults.
 */
export function diskPathOf(thread: Thread, { disks }: World, argument: PathArgument): DiskPath | undefined {
  return thread.isDriver ? undefined : disks.resolvePath(pathOf(thread, argument), thread.tid);
}

/** A file as the tracer's own `openat` names it. Unlike `pathOf`, this works at any depth and for any bytes. */
export interface Location {
  readonly folder: number;
  /** Ends with a NUL. */
  readonly path: Buffer;
}

export interface FileStat {
  readonly inode: string;
  /** The S_IFMT bits of the mode. */
  readonly type: number;
  /** The number of the device that the file stands for. */
  readonly device: number;
}

export function resolvePath(thread: Thread, { path, folder }: PathArgument): Location {
  const rawPath =
    thread.arg(path) === 0 ? '' : thread.memory.readPathBytes(thread.arg(path)).toString('latin1');
  const fd = folder === undefined ? AT_FDCWD : thread.intArg(folder);
  const procFolder = `/proc/${thread.tid}`;
  const at = (start: number, text: string): Location => ({
    folder: start,
    path: Buffer.from(`${text}\0`, 'latin1'),
  });
  if (rawPath.startsWith('/')) {
    const alias = /^\/(?:proc\/(?:thread-)?self|dev(?=\/fd\/))/.exec(rawPath)?.[0];
    return at(
      AT_FDCWD,
      alias === undefined ? `${procFolder}/root${rawPath}` : procFolder + rawPath.slice(alias.length),
    );
  }
  return fd === AT_FDCWD
    ? at(fd, `${procFolder}/cwd/${rawPath}`)
    : at(thread.process.descriptors.get(fd)?.fd ?? -1, rawPath);
}

/** Returns the folder that holds the last part of a path. */
export function parentOf({ folder, path }: Location): Location {
  let end = path.length - 1;
  while (end > 0 && path[end - 1] === SLASH) end--;
  while (end > 0 && path[end - 1] !== SLASH) end--;
  return { folder, path: Buffer.concat([path.subarray(0, end)], end + 1) };
}

/** Returns undefined if there is no such file. `flags` are those of `fstatat`. */
export function statLocation({ folder, path }: Location, flags = 0): FileStat | undefined {
  if (sys.fstatat(folder, path, statBuffer, flags | AT_EMPTY_PATH) < 0) return undefined;
  const type = statBuffer.readUInt32LE(STAT.mode) & constants.S_IFMT;
  return { inode: inodeOf(statBuffer), type, device: readLong(statBuffer, STAT.special) };
}
