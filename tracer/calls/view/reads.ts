/** Calls that only look at a file. They reach the original unless the view has something else at its path. */
import { bytesOf } from '../../client/files/protocol.ts';
import { errno } from '../../kernel/libc.ts';
import { linkOfDescriptor, PathError, type FileView, type Resolved } from '../../view/file-view.ts';
import { AT_FDCWD, AT_SYMLINK_NOFOLLOW, cString } from '../../view/native.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import type { PathArgument } from '../files/paths.ts';
import { followCopy } from './descriptors.ts';
import {
  placePaths,
  readPath,
  resolveFile,
  type Interceptor,
  type InterceptorTable,
  type PathRequest,
  type Redirection,
} from './redirection.ts';

const [PATH, AT_PATH] = [{ path: 0 }, { folder: 0, path: 1 }] as const;
const PATH_MAX = 4096;

/** Returns undefined if the path is invalid in a way that the kernel reports by itself. */
export function resolveForReading(
  thread: Thread,
  view: FileView,
  request: PathRequest,
  follows: boolean,
): Resolved | undefined {
  try {
    const entry = request.text === '' ? undefined : resolveFile(thread, view, request, follows);
    return entry?.subfolder?.isRemoved === true ? undefined : entry;
  } catch (error) {
    if (error instanceof PathError && !error.isRedirected) return undefined;
    throw error;
  }
}

export function redirectReading(
  world: World,
  request: PathRequest,
  entry: Resolved | undefined,
): number | Redirection | undefined {
  if (entry?.isRedirected !== true) return undefined;
  return entry.status === undefined ? -errno.ENOENT : { place: placePaths(world, [request, entry.source]) };
}

/** `flagsAt` is the position of the AT_ flags. */
const reading =
  (argument: PathArgument, follows: boolean, flagsAt?: number): Interceptor =>
  (thread, view, world) => {
    const request = readPath(thread, argument);
    if (request.text === '' && request.fd >= 0) return followCopy(thread, view, world, request.fd);
    const isFollowed =
      follows && (flagsAt === undefined || (thread.intArg(flagsAt) & AT_SYMLINK_NOFOLLOW) === 0);
    return redirectReading(world, request, resolveForReading(thread, view, request, isFollowed));
  };

const readingLink =
  (argument: PathArgument): Interceptor =>
  (thread, view, world) => {
    const request = readPath(thread, argument);
    const entry = resolveForReading(thread, view, request, false);
    const size = thread.intArg(argument.path + 2);
    const isInProc = entry?.status?.kind === 'link' && entry.source.startsWith('/proc/');
    const target = isInProc && size > 0 ? view.shownTargetOf(entry.source) : undefined;
    if (target === undefined) return redirectReading(world, request, entry);
    thread.memory.store(thread.arg(argument.path + 1), bytesOf(target.slice(0, size)));
    return Math.min(size, target.length);
  };

export const readingCalls: InterceptorTable = {
  'stat statfs access chdir getxattr listxattr': reading(PATH, true),
  'lstat lgetxattr llistxattr': reading(PATH, false),
  faccessat: reading(AT_PATH, true),
  'newfstatat faccessat2': reading(AT_PATH, true, 3),
  statx: reading(AT_PATH, true, 2),
  readlink: readingLink(PATH),
  readlinkat: readingLink(AT_PATH),
  getcwd(thread, view, { mounts, view: commandView }) {
    const folder = view.folderBehind(linkOfDescriptor(thread, AT_FDCWD));
    if (folder?.isRedirected !== true) return undefined;
    if (folder.isRemoved) return -errno.ENOENT;
    // Only a command's view contains the mounts.
    const path = cString(
      view === commandView ? folder.path : mounts.shownPath(folder.path, thread.process.group.name),
    );
    if (path.length > PATH_MAX) return -errno.ENAMETOOLONG;
    if (path.length > thread.arg(1)) return -errno.ERANGE;
    thread.memory.store(thread.arg(0), path);
    return path.length;
  },
};
