/**
 * Calls on descriptors. One that was opened for reading may refer to a file of the user's. It is moved to the copy before
 * a call changes or locks the file, and after another call has made a copy.
 */
import { constants, readdirSync, readFileSync } from 'node:fs';
import { syscallNumber } from '../../client/syscall-names.ts';
import type { BytePath } from '../../client/files/protocol.ts';
import { CallError, errno } from '../../kernel/libc.ts';
import { linkOfDescriptor, type FileView } from '../../view/file-view.ts';
import type { Entry } from '../../view/folder.ts';
import { AT_FDCWD, checkAccess, cString, statusOf } from '../../view/native.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { FCNTL, SET_ATTRIBUTE_IOCTLS } from '../lists.ts';
import { isOwner, SLOTS, type Interceptor, type InterceptorTable } from './redirection.ts';

const [OPENAT, LSEEK, DUP3, CLOSE] = ['openat', 'lseek', 'dup3', 'close'].map(syscallNumber);
const O_CLOEXEC = 0x80000;
const LOCK_COMMANDS: readonly number[] = [
  FCNTL.testLock,
  FCNTL.testFileLock,
  FCNTL.tryLock,
  FCNTL.tryFileLock,
  FCNTL.waitForLock,
  FCNTL.waitForFileLock,
  FCNTL.setLease,
];

/** Returns the real path at which the attributes of an existing file may change, or undefined for a device. */
export function claimAttributes(
  { copies }: FileView,
  entry: Entry,
  needsOwner: boolean,
): BytePath | undefined {
  const { status, subfolder, isPrivate, source } = entry;
  if (isPrivate) return source;
  const access = status!.kind === 'link' ? 0 : checkAccess(status!.source, constants.W_OK);
  if (access === -errno.EROFS) throw new CallError(errno.EROFS);
  if (!isOwner(status!) && (needsOwner || access < 0))
    throw new CallError(needsOwner ? errno.EPERM : errno.EACCES);
  if (status!.kind === 'device') return undefined;
  return subfolder ? copies.claimAttributes(subfolder) : copies.claim(entry, 'contents').source;
}

/** Call before a call changes the attributes of the file `fd`. Returns the call's result if it must not run. */
export function claimDescriptor(
  thread: Thread,
  view: FileView,
  world: World,
  fd: number,
  needsOwner: boolean,
): number | undefined {
  const file = view.fileBehind(linkOfDescriptor(thread, fd));
  if (file === 'private') return undefined;
  const source = file === 'lost' ? undefined : claimAttributes(view, file, needsOwner);
  return source === undefined ? 0 : reopen(thread, world, fd, source);
}

/** Moves a descriptor to the copy of its file, if one was made since it was opened. */
export function followCopy(thread: Thread, view: FileView, world: World, fd: number): undefined {
  const { openedCount, byOriginal } = view.copies;
  if (openedCount === 0 || fd < 0) return;
  const link = linkOfDescriptor(thread, fd);
  const file = byOriginal.has(statusOf(link, true)?.key ?? '') ? view.fileBehind(link) : 'private';
  if (typeof file === 'object') reopen(thread, world, fd, file.source);
}

/** Like `followCopy` for all descriptors of the process, because calls such as `pread` do not stop. */
export function followCopies(thread: Thread, view: FileView, world: World): void {
  for (const fd of readdirSync(`/proc/${thread.tid}/fd`)) followCopy(thread, view, world, Number(fd));
}

/** Makes `fd` refer to `source`, with the same flags and position. Returns a negative error number on failure. */
function reopen(thread: Thread, { clock }: World, fd: number, source: BytePath): number | undefined {
  if (statusOf(linkOfDescriptor(thread, fd), true)?.key === statusOf(source)?.key) return undefined;
  const info = readFileSync(`/proc/${thread.tid}/fdinfo/${fd}`, 'latin1');
  const position = Number(/^pos:\s*(\d+)/m.exec(info)![1]);
  const flags = parseInt(/^flags:\s*(\d+)/m.exec(info)![1]!, 8);
  const path = clock.placeInSharedPage(cString(source), SLOTS[0]);
  const opened = thread.execute({ 0: AT_FDCWD, 1: path, 2: flags, 3: 0 }, OPENAT);
  if (opened < 0) return opened;
  if (position > 0) thread.execute({ 0: opened, 1: position, 2: 0 }, LSEEK);
  thread.process.descriptors.forget(fd);
  thread.execute({ 0: opened, 1: fd, 2: flags & O_CLOEXEC }, DUP3);
  thread.execute({ 0: opened }, CLOSE);
  return undefined;
}

/** A lock on the user's file would be seen by other seeds, and not by those who have opened the copy. */
const locking: Interceptor = (thread, view, world) => {
  const fd = thread.intArg(0);
  const file = fd < 0 ? 'private' : view.fileBehind(linkOfDescriptor(thread, fd));
  if (typeof file !== 'object' || file.status!.kind === 'device') return undefined;
  // The program `flock` locks a descriptor of its parent, which must go on sharing it.
  const [own, parents] = [thread.tid, thread.process.parentPid].map((id) =>
    statusOf(`/proc/${id}/fd/${fd}`, true),
  );
  if (own?.key === parents?.key) return undefined;
  const { copies } = view;
  return reopen(
    thread,
    world,
    fd,
    file.subfolder ? copies.ofFolder(file.subfolder) : copies.claim(file, 'contents').source,
  );
};

const changing =
  (needsOwner: boolean): Interceptor =>
  (thread, view, world) =>
    thread.intArg(0) < 0 ? undefined : claimDescriptor(thread, view, world, thread.intArg(0), needsOwner);

const readingFrom =
  (index: number): Interceptor =>
  (thread, view, world) =>
    followCopy(thread, view, world, thread.intArg(index));

export const descriptorCalls: InterceptorTable = {
  'read readv preadv2 fstat copy_file_range splice': readingFrom(0),
  sendfile: readingFrom(1),
  mmap: readingFrom(4),
  'fchmod fchown': changing(true),
  'fsetxattr fremovexattr': changing(false),
  flock: locking,
  fcntl: (thread, view, world) =>
    LOCK_COMMANDS.includes(thread.intArg(1)) ? locking(thread, view, world) : undefined,
  // An immutable copy could not be removed from the store.
  ioctl: (thread, _, { refusals }) =>
    SET_ATTRIBUTE_IOCTLS.includes(thread.intArg(1)) ? refusals.refuse(thread, errno.EOPNOTSUPP) : undefined,
};
