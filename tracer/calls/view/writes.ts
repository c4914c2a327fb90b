/** Calls that change a file's contents or attributes. They get the path of a copy. */
import { constants } from 'node:fs';
import { errno } from '../../kernel/libc.ts';
import { linkOfDescriptor, type FileView, type Resolved } from '../../view/file-view.ts';
import { AT_FDCWD, AT_SYMLINK_NOFOLLOW, statusOf, TYPE_BY_KIND } from '../../view/native.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import type { PathArgument } from '../files/paths.ts';
import { claimAttributes, claimDescriptor, followCopies } from './descriptors.ts';
import { redirectReading, resolveForReading } from './reads.ts';
import {
  checkNameWritable,
  checkWritable,
  placePaths,
  readPath,
  resolveFile,
  type Interceptor,
  type InterceptorTable,
  type PathRequest,
  type Redirection,
} from './redirection.ts';

const { O_CREAT, O_TRUNC, O_EXCL, O_WRONLY, O_RDWR, O_NOFOLLOW, O_DIRECTORY } = constants;
const O_PATH = 0x200000;
const O_TMPFILE = 0x400000;
const AT_EMPTY_PATH = 0x1000;
const RLIMIT_CORE = 4;
const IN_DONT_FOLLOW = 0x2000000;
const [PATH, AT_PATH] = [{ path: 0 }, { folder: 0, path: 1 }] as const;

interface Opening {
  readonly request: PathRequest;
  readonly flags: number;
}

const opening =
  (argument: PathArgument, flagsAt?: number): Interceptor =>
  (thread, view, world) => {
    const request = readPath(thread, argument);
    const given = flagsAt === undefined ? O_CREAT | O_TRUNC | O_WRONLY : thread.intArg(flagsAt);
    const flags = (given & O_PATH) === 0 ? given : given & (O_PATH | O_NOFOLLOW);
    const follows = (flags & O_NOFOLLOW) === 0 && (flags & (O_CREAT | O_EXCL)) !== (O_CREAT | O_EXCL);
    if ((flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) !== 0 && request.text !== '')
      return openToWrite(thread, view, world, resolveFile(thread, view, request, follows), {
        request,
        flags,
      });
    const entry = resolveForReading(thread, view, request, follows);
    if (entry?.status === undefined || entry.isPrivate || (flags & O_PATH) !== 0)
      return redirectReading(world, request, entry);
    // A FIFO of the user's would connect the seeds with each other.
    if (entry.status.kind === 'fifo')
      return { place: placePaths(world, [request, view.copies.claim(entry, 'contents').source]) };
    view.copies.read.add(entry.status.key);
    return redirectReading(world, request, entry);
  };

function openToWrite(
  thread: Thread,
  view: FileView,
  world: World,
  entry: Resolved,
  { request, flags }: Opening,
): number | Redirection | undefined {
  const { copies } = view;
  const { status, subfolder } = entry;
  const creating = (source: string, folder = entry.folder): Redirection => ({
    place: placePaths(world, [request, source]),
    after: (fd) => copies.onCreate(fd < 0 ? undefined : statusOf(linkOfDescriptor(thread, fd), true), folder),
  });
  if (status === undefined) {
    if ((flags & O_CREAT) === 0) return -errno.ENOENT;
    if (entry.folder.isDirect && !entry.isRedirected) return undefined;
    checkNameWritable(entry);
    return creating(copies.claim(entry, 'name').source);
  }
  if ((flags & O_TMPFILE) !== 0 && subfolder !== undefined) {
    if (!entry.isPrivate) checkWritable(status);
    return creating(copies.ofFolder(subfolder), subfolder);
  }
  if (entry.isPrivate) return redirectReading(world, request, entry);
  if ((flags & (O_CREAT | O_EXCL)) === (O_CREAT | O_EXCL)) return -errno.EEXIST;
  if (subfolder !== undefined) return -errno.EISDIR;
  if ((flags & O_DIRECTORY) !== 0) return -errno.ENOTDIR;
  if (status.kind === 'link') return -errno.ELOOP;
  if (status.kind === 'socket') return -errno.ENXIO;
  // A block device holds the user's files.
  if (status.kind === 'device')
    return status.type === TYPE_BY_KIND.device ? redirectReading(world, request, entry) : -errno.EACCES;
  if ((flags & (O_WRONLY | O_RDWR | O_TRUNC)) !== 0) checkWritable(status);
  const truncates = (flags & O_TRUNC) !== 0 && status.kind === 'file';
  const wasOpened = copies.read.has(status.key);
  return {
    place: placePaths(world, [request, copies.claim(entry, truncates ? 'attributes' : 'contents').source]),
    after(fd) {
      if (fd < 0 && truncates) copies.release(entry);
      else if (wasOpened) followCopies(thread, view, world);
    },
  };
}

interface AttributeCall {
  readonly follows?: false;
  /** The position of the AT_ flags. */
  readonly flagsAt?: number;
  /** Whether only the file's owner may make the call. Otherwise, it needs write access. */
  readonly needsOwner?: (thread: Thread) => boolean;
}

const changing =
  (argument: PathArgument, { follows, flagsAt, needsOwner = () => true }: AttributeCall = {}): Interceptor =>
  (thread, view, world) => {
    let request = readPath(thread, argument);
    const flags = flagsAt === undefined ? 0 : thread.intArg(flagsAt);
    if (request.text === '') {
      if (request.fd >= 0) return claimDescriptor(thread, view, world, request.fd, needsOwner(thread));
      if (request.fd !== AT_FDCWD || (flags & AT_EMPTY_PATH) === 0) return undefined;
      request = { ...request, text: '.' };
    }
    const entry = resolveFile(
      thread,
      view,
      request,
      follows !== false && (flags & AT_SYMLINK_NOFOLLOW) === 0,
    );
    if (entry.status === undefined || entry.subfolder?.isRemoved === true) return -errno.ENOENT;
    const source = claimAttributes(view, entry, needsOwner(thread));
    return source === undefined ? 0 : { place: placePaths(world, [request, source]) };
  };

const withAccess = { needsOwner: () => false } as const;
/** Write access suffices to set the times to the present. */
const withTimesAt = (index: number): AttributeCall => ({ needsOwner: (thread) => thread.arg(index) !== 0 });

export const writingCalls: InterceptorTable = {
  open: opening(PATH, 1),
  openat: opening(AT_PATH, 2),
  creat: opening(PATH),
  'chmod chown': changing(PATH),
  lchown: changing(PATH, { follows: false }),
  fchmodat: changing(AT_PATH),
  fchmodat2: changing(AT_PATH, { flagsAt: 3 }),
  fchownat: changing(AT_PATH, { flagsAt: 4 }),
  'truncate setxattr removexattr': changing(PATH, withAccess),
  'lsetxattr lremovexattr': changing(PATH, { ...withAccess, follows: false }),
  'utime utimes': changing(PATH, withTimesAt(1)),
  futimesat: changing(AT_PATH, withTimesAt(2)),
  utimensat: changing(AT_PATH, { ...withTimesAt(2), flagsAt: 3 }),
  // The kernel would write a core file to the real working directory.
  prlimit64: (thread) => (thread.intArg(1) === RLIMIT_CORE ? { place: () => ({ 2: 0 }) } : undefined),
  setrlimit: (thread) => (thread.intArg(0) === RLIMIT_CORE ? 0 : undefined),
  // The changes that the command waits for will happen to the copy.
  inotify_add_watch(thread, view, world) {
    const request = readPath(thread, { path: 1 });
    const entry = resolveForReading(thread, view, request, (thread.intArg(2) & IN_DONT_FOLLOW) === 0);
    if (entry?.status === undefined || entry.isPrivate || entry.status.kind === 'device')
      return redirectReading(world, request, entry);
    const { copies } = view;
    const source = entry.subfolder
      ? copies.ofFolder(entry.subfolder)
      : copies.claim(entry, 'contents').source;
    return { place: placePaths(world, [request, source]) };
  },
};
