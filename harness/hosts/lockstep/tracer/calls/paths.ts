/** Resolves the path arguments of system calls. */
import { readlinkSync } from 'node:fs';
import { normalize } from 'node:path';
import type { Place } from '../world/disks.ts';
import type { Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';

const AT_FDCWD = -100;

/** The positions of a path argument and of the folder descriptor that it is relative to. */
export interface PathArgument {
  readonly path: 0 | 1 | 2 | 3;
  readonly folder?: number;
}

/** Returns a path through which the tracer reaches the same file. */
export function pathOf(thread: Thread, { path, folder }: PathArgument): string {
  const given = thread.memory.string(thread.arg(path));
  if (given.startsWith('/')) return given;
  const fd = folder === undefined ? AT_FDCWD : thread.int(folder);
  const start = fd === AT_FDCWD ? undefined : thread.process.descriptors.get(fd)?.path;
  return `${start ?? `/proc/${thread.tid}/cwd`}/${given}`;
}

/** Removes `.` and `..` from a result of `pathOf`. Symbolic links are kept, except that to the working directory. */
export function normalized(path: string, { tid }: Thread): string {
  const cwd = `/proc/${tid}/cwd`;
  return normalize(path.startsWith(`${cwd}/`) ? readlinkSync(cwd) + path.slice(cwd.length) : path);
}

/**
 * Returns the node's disk that a path argument lies on, and the path within that disk. Returns undefined for a thread
 * of the driver, whose file operations are not subject to disk faults.
 */
export function placeOf(thread: Thread, { disks }: World, argument: PathArgument): Place | undefined {
  return thread.isDriver ? undefined : disks.at(pathOf(thread, argument), thread.tid);
}
