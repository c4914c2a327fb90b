/** The system calls that change a file which they name by its path. */
import { constants } from 'node:fs';
import type { PathArgument } from '../../calls/files/paths.ts';
import { splitWords, syscallNumber } from '../../client/syscall-names.ts';
import type { Thread } from '../../world/thread.ts';

export interface Change {
  /** `entry` creates a name, and `removal` removes or replaces one. `end` appends. */
  readonly of: 'contents' | 'end' | 'attributes' | 'entry' | 'removal';
  readonly paths: readonly PathArgument[];
}

const { O_APPEND, O_CREAT, O_TRUNC, O_WRONLY, O_RDWR } = constants;
const [FIRST, SECOND] = [{ path: 0 }, { path: 1 }] as const;
const [FIRST_AT, SECOND_AT] = [
  { folder: 0, path: 1 },
  { folder: 2, path: 3 },
] as const;
const [OPEN, OPENAT] = ['open', 'openat'].map(syscallNumber);

const CHANGES_BY_NAMES: Readonly<Record<string, Change>> = {
  'open creat truncate': { of: 'contents', paths: [FIRST] },
  openat: { of: 'contents', paths: [FIRST_AT] },
  'chmod chown lchown setxattr lsetxattr removexattr lremovexattr utime utimes': {
    of: 'attributes',
    paths: [FIRST],
  },
  'fchmodat fchmodat2 fchownat futimesat utimensat': { of: 'attributes', paths: [FIRST_AT] },
  'mkdir mknod': { of: 'entry', paths: [FIRST] },
  'mkdirat mknodat': { of: 'entry', paths: [FIRST_AT] },
  symlink: { of: 'entry', paths: [SECOND] },
  symlinkat: { of: 'entry', paths: [{ folder: 1, path: 2 }] },
  link: { of: 'entry', paths: [FIRST, SECOND] },
  linkat: { of: 'entry', paths: [FIRST_AT, SECOND_AT] },
  'unlink rmdir': { of: 'removal', paths: [FIRST] },
  unlinkat: { of: 'removal', paths: [FIRST_AT] },
  rename: { of: 'removal', paths: [FIRST, SECOND] },
  'renameat renameat2': { of: 'removal', paths: [FIRST_AT, SECOND_AT] },
};
const CHANGES = new Map(
  Object.entries(CHANGES_BY_NAMES).flatMap(([names, change]) =>
    splitWords(names).map((name) => [syscallNumber(name), change] as const),
  ),
);

/** Returns what the call at which the thread stands may change. */
export function changeOf(thread: Thread): Change | undefined {
  const change = CHANGES.get(thread.syscall);
  if (thread.syscall !== OPEN && thread.syscall !== OPENAT) return change;
  const flags = thread.intArg(thread.syscall === OPEN ? 1 : 2);
  if ((flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) === 0) return undefined;
  return (flags & (O_APPEND | O_TRUNC)) === O_APPEND ? { ...change!, of: 'end' } : change;
}
