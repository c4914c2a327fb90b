/** Reading and changing the status of files. The kernel keeps the status, and `FileStatus` the virtual times. */
import { errno } from '../../kernel/libc.ts';
import { readLong } from '../../kernel/memory.ts';
import { STAT_SIZE, STATFS_SIZE, STATX_SIZE } from '../../world/files/file-status.ts';
import { PASS_THROUGH, type Outcome, type Thread } from '../../world/thread.ts';
import { quietHandler, type HandlerTable, type Handler } from '../handler.ts';
import { resolvePath, statLocation, type PathArgument } from './paths.ts';

const AT_SYMLINK_NOFOLLOW = 0x100;
const [UTIME_NOW, UTIME_OMIT] = [2 ** 30 - 1, 2 ** 30 - 2];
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

/** `timesAt` is the position of the argument with the two times. Only those of `utimensat` have special values. */
const setTimesHandler = (subject: ChangedInode, timesAt: number, hasSpecialValues = false): Handler =>
  quietHandler((thread, { fileStatus }) => {
    if (thread.isDriver) return PASS_THROUGH;
    const result = thread.execute();
    if (result < 0) return result;
    const times = thread.arg(timesAt);
    const kindAt = (offset: number): 'now' | 'omitted' | 'given' => {
      const ns =
        times === 0 ? UTIME_NOW : hasSpecialValues ? readLong(thread.memory.load(times + offset + 8, 8)) : 0;
      return ns === UTIME_NOW ? 'now' : ns === UTIME_OMIT ? 'omitted' : 'given';
    };
    fileStatus.onSetTimes(subject(thread), kindAt(0), kindAt(16));
    return result;
  });

export const attributeCalls: HandlerTable = {
  'stat lstat fstat': quietHandler((thread, { fileStatus }) =>
    rewriteResult(thread, 1, STAT_SIZE, (stat) => fileStatus.normalize(stat)),
  ),
  newfstatat: quietHandler((thread, { fileStatus }) =>
    rewriteResult(thread, 2, STAT_SIZE, (stat) => fileStatus.normalize(stat)),
  ),
  statx: quietHandler((thread, { fileStatus }) =>
    rewriteResult(thread, 4, STATX_SIZE, (statx) => fileStatus.normalizeExtended(statx)),
  ),
  'statfs fstatfs': quietHandler((thread, { fileStatus }) =>
    rewriteResult(thread, 1, STATFS_SIZE, (statfs) => fileStatus.normalizeFileSystem(statfs)),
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
  'setuid setgid setreuid setregid setresuid setresgid': denyOtherUsers(
    quietHandler((thread) => (process.getuid!() === 0 ? PASS_THROUGH : thread.execute())),
  ),
  'utime utimes': setTimesHandler(createPathInodeResolver(PATH_ARGUMENT), 1),
  futimesat: setTimesHandler(createPathInodeResolver(DIRFD_PATH_ARGUMENTS), 2),
  utimensat: setTimesHandler(
    createPathInodeResolver(DIRFD_PATH_ARGUMENTS, (thread) => thread.intArg(3)),
    2,
    true,
  ),
};

/** Runs the call and edits the structure that it has written to argument `index`. */
function rewriteResult(thread: Thread, index: number, size: number, edit: (struct: Buffer) => void): Outcome {
  if (thread.isDriver) return PASS_THROUGH;
  const result = thread.execute();
  if (result < 0) return result;
  const struct = thread.memory.readStruct(thread.arg(index), size);
  edit(struct);
  thread.memory.write(thread.arg(index), struct);
  return result;
}
