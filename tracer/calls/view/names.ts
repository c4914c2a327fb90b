/** Calls that create, remove and rename files. The names move into the store, where the kernel then does the work. */
import { errno } from '../../kernel/libc.ts';
import { linkOfDescriptor, type FileView, type Resolved } from '../../view/file-view.ts';
import type { Entry } from '../../view/folder.ts';
import { namesIn } from '../../view/listing.ts';
import { statusOf } from '../../view/native.ts';
import type { Thread } from '../../world/thread.ts';
import type { PathArgument } from '../files/paths.ts';
import { claimDescriptor } from './descriptors.ts';
import {
  checkNameWritable,
  placePaths,
  readPath,
  resolveFile,
  type Interceptor,
  type InterceptorTable,
  type PathRequest,
} from './redirection.ts';

const AT_REMOVEDIR = 0x200;
const AT_SYMLINK_FOLLOW = 0x400;
const RENAME_NOREPLACE = 1;
const RENAME_EXCHANGE = 2;
const [FIRST, SECOND] = [{ path: 0 }, { path: 1 }] as const;
const [FIRST_AT, SECOND_AT] = [
  { folder: 0, path: 1 },
  { folder: 2, path: 3 },
] as const;

/** These calls never follow a link in the last part of a path. */
const resolveName = (thread: Thread, view: FileView, { fd, text }: PathRequest): Resolved =>
  view.resolve(thread, fd, text, false);

const isFilled = ({ tree }: FileView, { subfolder, isPrivate }: Entry): boolean =>
  subfolder !== undefined && !isPrivate && namesIn(tree, subfolder).length > 0;

const creating =
  (argument: PathArgument): Interceptor =>
  (thread, view, world) => {
    const request = readPath(thread, argument);
    if (request.text === '') return undefined;
    const entry = resolveName(thread, view, request);
    if (entry.status !== undefined) return -errno.EEXIST;
    checkNameWritable(entry);
    const { source } = view.copies.claim(entry, 'name');
    return {
      place: placePaths(world, [request, source]),
      after: (result) => view.copies.onCreate(result < 0 ? undefined : statusOf(source), entry.folder),
    };
  };

const removing =
  (argument: PathArgument, isForFolder: (thread: Thread) => boolean): Interceptor =>
  (thread, view, world) => {
    const request = readPath(thread, argument);
    if (request.text === '') return undefined;
    const entry = resolveName(thread, view, request);
    const { copies } = view;
    if (entry.status === undefined) return -errno.ENOENT;
    if (entry.dots !== undefined)
      return -(!isForFolder(thread) ? errno.EISDIR : entry.dots === '.' ? errno.EINVAL : errno.ENOTEMPTY);
    checkNameWritable(entry);
    if (entry.subfolder !== undefined && !isForFolder(thread)) return -errno.EISDIR;
    if (isFilled(view, entry)) return -errno.ENOTEMPTY;
    const claimed = copies.claim(entry, 'name');
    return {
      place: placePaths(world, [request, claimed.source]),
      after: (result) => (result < 0 ? copies.release(entry) : copies.onRemove(claimed)),
    };
  };

const renaming =
  (source: PathArgument, target: PathArgument, flagsAt?: number): Interceptor =>
  (thread, view, world) => {
    const requests = [readPath(thread, source), readPath(thread, target)] as const;
    if (requests.some(({ text }) => text === '')) return undefined;
    const flags = flagsAt === undefined ? 0 : thread.intArg(flagsAt);
    const exchanges = (flags & RENAME_EXCHANGE) !== 0;
    const old = resolveName(thread, view, requests[0]);
    const replaced = resolveName(thread, view, requests[1]);
    if (old.dots !== undefined || replaced.dots !== undefined) return -errno.EBUSY;
    if (old.status === undefined) return -errno.ENOENT;
    if (replaced.status !== undefined && (flags & RENAME_NOREPLACE) !== 0) return -errno.EEXIST;
    if (old.status.key === replaced.status?.key) return 0;
    for (const entry of [old, replaced]) checkNameWritable(entry);
    if (!exchanges && isFilled(view, replaced) && !old.folder.path.startsWith(`${replaced.subfolder!.path}/`))
      return old.subfolder === undefined && old.folder !== replaced.subfolder
        ? -errno.EISDIR
        : -errno.ENOTEMPTY;
    const { copies } = view;
    copies.claim(old, 'contents');
    // Claiming a folder moves everything below it, which may include the other name.
    const unclaimed = view.lookUp(replaced.folder, replaced.name);
    const to = copies.claim(unclaimed, exchanges ? 'contents' : 'name');
    const from = view.lookUp(old.folder, old.name);
    return {
      place: placePaths(world, [requests[0], from.source], [requests[1], to.source]),
      after(result) {
        if (result < 0) return exchanges ? undefined : copies.release(unclaimed);
        from.folder.subfolders.delete(from.name);
        if (exchanges) to.folder.subfolders.delete(to.name);
        if (exchanges) copies.onMove(to, from);
        else copies.onRemove(to);
        copies.onMove(from, to);
      },
    };
  };

const linking =
  (source: PathArgument, target: PathArgument, flagsAt?: number): Interceptor =>
  (thread, view, world) => {
    const old = readPath(thread, source);
    const added = readPath(thread, target);
    if (added.text === '' || (old.text === '' && old.fd < 0)) return undefined;
    const follows = flagsAt !== undefined && (thread.intArg(flagsAt) & AT_SYMLINK_FOLLOW) !== 0;
    const file = old.text === '' ? undefined : resolveFile(thread, view, old, follows);
    if (file !== undefined && file.status === undefined) return -errno.ENOENT;
    const entry = resolveName(thread, view, added);
    if (entry.status !== undefined) return -errno.EEXIST;
    checkNameWritable(entry);
    if (file?.subfolder !== undefined) return -errno.EPERM;
    const name = [added, view.copies.claim(entry, 'name').source] as const;
    if (file !== undefined)
      return { place: placePaths(world, name, [old, view.copies.claim(file, 'contents').source]) };
    if (statusOf(linkOfDescriptor(thread, old.fd), true)?.kind === 'folder') return -errno.EPERM;
    const failure = claimDescriptor(thread, view, world, old.fd, false);
    return failure === undefined ? { place: placePaths(world, name) } : failure || -errno.ENOENT;
  };

export const nameCalls: InterceptorTable = {
  'mkdir mknod': creating(FIRST),
  'mkdirat mknodat': creating(FIRST_AT),
  symlink: creating(SECOND),
  symlinkat: creating({ folder: 1, path: 2 }),
  unlink: removing(FIRST, () => false),
  rmdir: removing(FIRST, () => true),
  unlinkat: removing(FIRST_AT, (thread) => (thread.intArg(2) & AT_REMOVEDIR) !== 0),
  rename: renaming(FIRST, SECOND),
  renameat: renaming(FIRST_AT, SECOND_AT),
  renameat2: renaming(FIRST_AT, SECOND_AT, 4),
  link: linking(FIRST, SECOND),
  linkat: linking(FIRST_AT, SECOND_AT, 4),
};
