/**
 * System calls that create, rename and remove directory entries. On a node's disk, a fault can start at each of these
 * calls, and a power loss may undo them.
 */
import { errno } from '../../kernel/libc.ts';
import { reserveTmpInodes } from '../../main/tmp-inodes.ts';
import { PASS_THROUGH, type Task } from '../../world/thread.ts';
import { stepHandler, serveNestedCall, type HandlerTable, type Handler } from '../handler.ts';
import { resolvePath, parentOf, diskPathOf, statLocation, type PathArgument } from './paths.ts';

const RENAME_EXCHANGE = 2;
const AT_SYMLINK_NOFOLLOW = 0x100;
const FIRST_PATH_ARGUMENT = { path: 0 } as const;
const FIRST_DIRFD_PATH_ARGUMENTS = { folder: 0, path: 1 } as const;
const SECOND_DIRFD_PATH_ARGUMENTS = { folder: 2, path: 3 } as const;

const fileCreationHandler = (argument: PathArgument): Handler =>
  stepHandler((thread, world) => {
    reserveTmpInodes(world);
    const place = diskPathOf(thread, world, argument);
    if (place === undefined || place.disk.stat(place.file) !== undefined) return PASS_THROUGH;
    const { disk, file } = place;
    return disk.runOperation({ operation: 'create', file }, () => disk.create(file, () => thread.execute()));
  });

const fileRemovalHandler = (argument: PathArgument): Handler =>
  stepHandler((thread, world) => {
    const place = diskPathOf(thread, world, argument);
    if (place?.disk.stat(place.file) === undefined || place.file === '.') return PASS_THROUGH;
    const { disk, file } = place;
    return disk.runOperation({ operation: 'remove', file }, () => disk.remove(file, () => thread.execute()));
  });

const fileRenameHandler = (source: PathArgument, target: PathArgument, flagsAt?: number): Handler =>
  stepHandler((thread, world) => {
    const from = diskPathOf(thread, world, source);
    const to = diskPathOf(thread, world, target);
    // A node's disk is a separate mount, also where the tracer only emulates that.
    if (from?.disk !== to?.disk) return world.isolation.mounts ? PASS_THROUGH : -errno.EXDEV;
    if (from?.disk.stat(from.file) === undefined || to === undefined) return PASS_THROUGH;
    if (flagsAt !== undefined && (thread.intArg(flagsAt) & RENAME_EXCHANGE) !== 0)
      return world.refusals.refuse(thread, errno.EINVAL);
    const { disk, file } = from;
    return disk.runOperation({ operation: 'rename', file, to: to.file }, () =>
      disk.rename(file, to.file, () => thread.execute()),
    );
  });

/** Adds the virtual times of the files that a call names, and of their folders. `isNew` if it creates a file. */
const addTimestampUpdates = (handler: Handler, names: readonly PathArgument[], isNew = false): Handler =>
  stepHandler(function* (thread, world): Task {
    const { fileStatus } = world;
    const locations = thread.isDriver ? [] : names.map((name) => resolvePath(thread, name));
    const inodes = (): (string | undefined)[] =>
      locations.map((location) => statLocation(location, AT_SYMLINK_NOFOLLOW)?.inode);
    const before = inodes();
    const folders = locations.map((location) => statLocation(parentOf(location))?.inode);
    const result = yield* serveNestedCall(thread, thread.syscall, {}, () => handler.handle(thread, world));
    if (result < 0) return result;
    for (const folder of folders) fileStatus.onWrite(folder);
    for (const inode of before.some(Boolean) ? before : inodes()) {
      if (isNew) fileStatus.onCreate(inode);
      else fileStatus.touch(inode, ['changed']);
    }
    return result;
  });

const timestampedCreateHandler = (name: PathArgument, isNew = true): Handler =>
  addTimestampUpdates(fileCreationHandler(name), [name], isNew);

export const directoryEntryCalls: HandlerTable = {
  'mkdir mknod': timestampedCreateHandler(FIRST_PATH_ARGUMENT),
  'mkdirat mknodat': timestampedCreateHandler(FIRST_DIRFD_PATH_ARGUMENTS),
  link: timestampedCreateHandler({ path: 1 }, false),
  linkat: timestampedCreateHandler(SECOND_DIRFD_PATH_ARGUMENTS, false),
  symlink: timestampedCreateHandler({ path: 1 }),
  symlinkat: timestampedCreateHandler({ folder: 1, path: 2 }),
  'unlink rmdir': addTimestampUpdates(fileRemovalHandler(FIRST_PATH_ARGUMENT), [FIRST_PATH_ARGUMENT]),
  unlinkat: addTimestampUpdates(fileRemovalHandler(FIRST_DIRFD_PATH_ARGUMENTS), [FIRST_DIRFD_PATH_ARGUMENTS]),
  rename: addTimestampUpdates(fileRenameHandler(FIRST_PATH_ARGUMENT, { path: 1 }), [
    FIRST_PATH_ARGUMENT,
    { path: 1 },
  ]),
  renameat: addTimestampUpdates(fileRenameHandler(FIRST_DIRFD_PATH_ARGUMENTS, SECOND_DIRFD_PATH_ARGUMENTS), [
    FIRST_DIRFD_PATH_ARGUMENTS,
    SECOND_DIRFD_PATH_ARGUMENTS,
  ]),
  renameat2: addTimestampUpdates(
    fileRenameHandler(FIRST_DIRFD_PATH_ARGUMENTS, SECOND_DIRFD_PATH_ARGUMENTS, 4),
    [FIRST_DIRFD_PATH_ARGUMENTS, SECOND_DIRFD_PATH_ARGUMENTS],
  ),
};
