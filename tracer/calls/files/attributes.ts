/** Reading and changing the status of files. The kernel keeps the status, and `FileStatus` the virtual times. */
import { errno, sys } from '../../kernel/libc.ts';
import { encodeLongs, readLong } from '../../kernel/memory.ts';
import { STAT_SIZE, STATFS_SIZE, STATX_SIZE, type TimeSetting } from '../../world/files/file-status.ts';
import { PASS_THROUGH, type Outcome, type Thread } from '../../world/thread.ts';
import { quietHandler, type HandlerTable, type Handler } from '../handler.ts';
import { resolvePath, statLocation, type PathArgument } from './paths.ts';

const AT_FDCWD = -100;
const AT_SYMLINK_NOFOLLOW = 0x100;
const UTIME_NOW = 2 ** 30 - 1;
const UTIME_OMIT = 2 ** 30 - 2;
const PATH_ARGUMENT = { path: 0 } as const;
const DIRFD_PATH_ARGUMENTS = { folder: 0, path: 1 } as const;

/** Returns the inode of the file that a call has changed. */
type ChangedInode = (thread: Thread) => string | undefined;

const inodeFromDescriptor: ChangedInode = (thread) => thread.descriptor(0)?.inode;
/** `flags` returns the AT_ flags of the call. A missing or empty path names the folder argument itself. */
const createPathInodeResolver =
  (argument: PathArgument, flags: (thread: Thread) => number = () => 0): ChangedInode =>
  (thread) =>
    statLocation(resolvePath(thread, argument), flags(thread) & AT_SYMLINK_NOFOLLOW)?.inode;

const attributeChangeHandler = (subject: ChangedInode): Handler =>
  quietHandler((thread, { fileStatus }) => {
    if (thread.isDriver) return PASS_THROUGH;
    const result = thread.execute();
    if (result === 0) fileStatus.touch(subject(thread), ['changed']);
    return result;
  });

/** An ordinary user's sandbox knows no other user, so the kernel calls their ids invalid instead of forbidden. */
const denyOtherUsers = (handler: Handler): Handler =>
  quietHandler((thread, world) => {
    const outcome = handler.handle(thread, world);
    return outcome === -errno.EINVAL && process.getuid!() !== 0 ? -errno.EPERM : outcome;
  });

/** The argument after the path has the two times: as a `utimbuf`, or as two of `timeval` or `timespec`. */
const setTimesHandler = (argument: PathArgument, format: 'utimbuf' | 'timeval' | 'timespec'): Handler =>
  quietHandler((thread, { fileStatus }) => {
    const result = thread.execute();
    if (result < 0) return result;
    const address = thread.arg(argument.path + 1);
    const settingAt = (index: number): TimeSetting => {
      if (address === 0) return 'now';
      if (format === 'utimbuf') return [readLong(thread.memory.load(address + index * 8, 8)), 0];
      const time = thread.memory.load(address + index * 16, 16);
      const ns = readLong(time, 8) * (format === 'timeval' ? 1000 : 1);
      return ns === UTIME_NOW ? 'now' : ns === UTIME_OMIT ? 'omitted' : [readLong(time), ns];
    };
    const isDescriptor = thread.arg(argument.path) === 0;
    const flags = format === 'timespec' && !isDescriptor ? thread.intArg(3) : 0;
    const location = isDescriptor
      ? { folder: AT_FDCWD, path: Buffer.from(`/proc/${thread.tid}/fd/${thread.intArg(0)}\0`) }
      : resolvePath(thread, argument);
    const inode = statLocation(location, flags)?.inode;
    if (inode === undefined) return result;
    const real = (['accessed', 'modified'] as const).map((field, index) =>
      fileStatus.onSetTime(inode, field, settingAt(index)),
    );
    const times = encodeLongs(...real.flatMap((time) => time ?? [0, UTIME_OMIT]));
    if (real.some(Boolean)) sys.utimensat(location.folder, location.path, times, flags);
    return result;
  });

/** `index` is the position of the argument that receives a `stat`, or a `statx` if `isExtended`. */
const statusHandler = (index: number, isExtended = false): Handler =>
  quietHandler((thread, { fileStatus }) =>
    rewriteResult(thread, index, isExtended ? STATX_SIZE : STAT_SIZE, (stat) => {
      if (thread.isDriver) fileStatus.normalizeTimes(stat, isExtended);
      else if (isExtended) fileStatus.normalizeExtended(stat);
      else fileStatus.normalize(stat);
    }),
  );

export const attributeCalls: HandlerTable = {
  'stat lstat fstat': statusHandler(1),
  newfstatat: statusHandler(2),
  statx: statusHandler(4, true),
  'statfs fstatfs': quietHandler((thread, { fileStatus }) =>
    thread.isDriver
      ? PASS_THROUGH
      : rewriteResult(thread, 1, STATFS_SIZE, (statfs) => fileStatus.normalizeFileSystem(statfs)),
  ),
  chmod: attributeChangeHandler(createPathInodeResolver(PATH_ARGUMENT)),
  fchmod: attributeChangeHandler(inodeFromDescriptor),
  fchmodat: attributeChangeHandler(createPathInodeResolver(DIRFD_PATH_ARGUMENTS)),
  fchmodat2: attributeChangeHandler(
    createPathInodeResolver(DIRFD_PATH_ARGUMENTS, (thread) => thread.intArg(3)),
  ),
  'setxattr removexattr': attributeChangeHandler(createPathInodeResolver(PATH_ARGUMENT)),
  'lsetxattr lremovexattr': attributeChangeHandler(
    createPathInodeResolver(PATH_ARGUMENT, () => AT_SYMLINK_NOFOLLOW),
  ),
  'fsetxattr fremovexattr': attributeChangeHandler(inodeFromDescriptor),
  chown: denyOtherUsers(attributeChangeHandler(createPathInodeResolver(PATH_ARGUMENT))),
  lchown: denyOtherUsers(
    attributeChangeHandler(createPathInodeResolver(PATH_ARGUMENT, () => AT_SYMLINK_NOFOLLOW)),
  ),
  fchown: denyOtherUsers(attributeChangeHandler(inodeFromDescriptor)),
  fchownat: denyOtherUsers(
    attributeChangeHandler(createPathInodeResolver(DIRFD_PATH_ARGUMENTS, (thread) => thread.intArg(4))),
  ),
  utime: setTimesHandler(PATH_ARGUMENT, 'utimbuf'),
  utimes: setTimesHandler(PATH_ARGUMENT, 'timeval'),
  futimesat: setTimesHandler(DIRFD_PATH_ARGUMENTS, 'timeval'),
  utimensat: setTimesHandler(DIRFD_PATH_ARGUMENTS, 'timespec'),
};

/** Runs the call and edits the structure that it has written to argument `index`. */
function rewriteResult(thread: Thread, index: number, size: number, edit: (struct: Buffer) => void): Outcome {
  const result = thread.execute();
  if (result < 0) return result;
  const struct = thread.memory.readStruct(thread.arg(index), size);
  edit(struct);
  thread.memory.write(thread.arg(index), struct);
  return result;
}
