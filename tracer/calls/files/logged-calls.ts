/**
 * Enters the calls that change names, sizes and attributes into a command's log of operations. They are examined before
 * the view redirects them, so the log has the paths that the command knows. `durability.ts` logs writes and syncs.
 */
import { constants } from 'node:fs';
import type { NodeId } from '../../../platform/disk/log/operations.ts';
import { fromBytePath } from '../../client/files/protocol.ts';
import { CallError, errno } from '../../kernel/libc.ts';
import { linkOfDescriptor } from '../../view/file-view.ts';
import type { Entry } from '../../view/folder.ts';
import { AT_SYMLINK_NOFOLLOW, statusOf, type Status } from '../../view/native.ts';
import type { FileLog } from '../../world/files/log/file-log.ts';
import { isLoggedPlace, pathOfPlace, secondsOf } from '../../world/files/log/logged-nodes.ts';
import { PASS_THROUGH, type Outcome, type Task, type Thread } from '../../world/thread.ts';
import type { Handler } from '../handler.ts';
import { CLONE_IOCTLS } from '../lists.ts';
import { readPath } from '../view/redirection.ts';
import type { PathArgument } from './paths.ts';

const { O_CREAT, O_TRUNC, O_EXCL, O_NOFOLLOW } = constants;
const O_PATH = 0x200000;
const O_TMPFILE = 0x400000;
const AT_SYMLINK_FOLLOW = 0x400;
const RENAME_EXCHANGE = 2;
const FALLOC_FL_PUNCH_HOLE = 2;
const FIRST = { path: 0 } as const;
const SECOND = { path: 1 } as const;
const FIRST_AT = { folder: 0, path: 1 } as const;
const SECOND_AT = { folder: 2, path: 3 } as const;

type OnSuccess = (result: number) => void;
/** Returns the result of a call that must fail, or undefined for one that is not logged. */
type Logger = (thread: Thread, log: FileLog) => OnSuccess | number | undefined;

/** The file that a call concerns. */
interface Target {
  readonly node: NodeId | undefined;
  status(): Status | undefined;
}
type TargetFinder = (thread: Thread, log: FileLog) => Target;

function entryOf(thread: Thread, { view }: FileLog, argument: PathArgument, follows = false): Entry {
  const { fd, text } = readPath(thread, argument);
  return view.resolve(thread, fd, text, follows);
}

const byDescriptor: TargetFinder = (thread, { nodes }) => {
  const link = linkOfDescriptor(thread, thread.intArg(0));
  return { node: nodes.ofDescriptor(thread.descriptor(0)), status: () => statusOf(link, true) };
};

const byPath =
  (argument: PathArgument, follows: (thread: Thread) => boolean = () => true): TargetFinder =>
  (thread, log) => {
    const { fd, text } = readPath(thread, argument);
    if (text === '' && fd >= 0) return byDescriptor(thread, log);
    const isFollowed = follows(thread);
    const find = (): Entry => log.view.resolve(thread, fd, text, isFollowed);
    return { node: log.nodes.ofEntry(find()), status: () => statusOf(find().source, isFollowed) };
  };

const unlessNoFollowAt =
  (index: number) =>
  (thread: Thread): boolean =>
    (thread.intArg(index) & AT_SYMLINK_NOFOLLOW) === 0;

/** Logs a new name, for the file `linked` or else for a new one. */
function logCreation(thread: Thread, log: FileLog, entry: Entry, linked?: NodeId): ReturnType<Logger> {
  if (entry.status !== undefined || !isLoggedPlace(entry)) return undefined;
  const attempt = { ...log.attempt(thread, true), path: pathOfPlace(entry) };
  if (attempt.error !== undefined) return log.refuse(attempt);
  return () => {
    const node = linked ?? log.nodes.onCreate(log.view.lookUp(entry.folder, entry.name).status, entry);
    if (node !== undefined) log.add(attempt, { kind: 'link', node, at: log.nodes.onNamed(node, entry) });
  };
}

function logResize(
  thread: Thread,
  log: FileLog,
  { node, status }: Target,
  needsSpace = false,
): ReturnType<Logger> {
  const before = status();
  if (node === undefined || before?.kind !== 'file') return undefined;
  const attempt = log.attempt(thread, needsSpace);
  if (attempt.error !== undefined) return log.refuse(attempt, node);
  return () => {
    const { size } = status() ?? before;
    if (size !== before.size) log.add(attempt, { kind: 'resize', node, size });
  };
}

const giveUpOnArrival =
  (log: FileLog, entry: Entry): OnSuccess =>
  () =>
    log.giveUp(`moves ${fromBytePath(pathOfPlace(entry))} there from a place that is on no disk`);

const opening =
  (argument: PathArgument, flagsAt?: number): Logger =>
  (thread, log) => {
    const flags = flagsAt === undefined ? O_CREAT | O_TRUNC : thread.intArg(flagsAt);
    if ((flags & (O_CREAT | O_TRUNC | O_TMPFILE)) === 0 || (flags & O_PATH) !== 0) return undefined;
    const follows = (flags & O_NOFOLLOW) === 0 && (flags & (O_CREAT | O_EXCL)) !== (O_CREAT | O_EXCL);
    const entry = entryOf(thread, log, argument, follows);
    if ((flags & O_TMPFILE) !== 0) {
      const place = entry.subfolder && { folder: entry.subfolder, name: '(unnamed file)' };
      if (place === undefined || !isLoggedPlace(place)) return undefined;
      return (fd) => void log.nodes.onCreate(statusOf(linkOfDescriptor(thread, fd), true), place);
    }
    log.noteOpening(pathOfPlace(entry));
    if (entry.status === undefined)
      return (flags & O_CREAT) === 0 ? undefined : logCreation(thread, log, entry);
    return (flags & O_TRUNC) === 0
      ? undefined
      : logResize(thread, log, byPath(argument, () => follows)(thread, log));
  };

const creating =
  (argument: PathArgument): Logger =>
  (thread, log) =>
    logCreation(thread, log, entryOf(thread, log, argument));

const linking =
  (source: TargetFinder, target: PathArgument): Logger =>
  (thread, log) => {
    const { node, status } = source(thread, log);
    const entry = entryOf(thread, log, target);
    if (node !== undefined) return logCreation(thread, log, entry, node);
    return status()?.kind === 'file' && isLoggedPlace(entry) ? giveUpOnArrival(log, entry) : undefined;
  };

const removing =
  (argument: PathArgument): Logger =>
  (thread, log) => {
    const entry = entryOf(thread, log, argument);
    const node = log.nodes.ofEntry(entry);
    if (node === undefined) return undefined;
    const attempt = { ...log.attempt(thread), path: pathOfPlace(entry) };
    if (attempt.error !== undefined) return log.refuse(attempt, node);
    return () => log.add(attempt, { kind: 'unlink', node, at: log.nodes.nameOf(entry) });
  };

const renaming =
  (source: PathArgument, target: PathArgument, flagsAt?: number): Logger =>
  (thread, log) => {
    const { nodes } = log;
    const from = entryOf(thread, log, source);
    const to = entryOf(thread, log, target);
    if (!isLoggedPlace(to)) return removing(source)(thread, log);
    if (!isLoggedPlace(from)) return giveUpOnArrival(log, to);
    const node = nodes.ofEntry(from);
    const replaced = nodes.ofEntry(to);
    if (node === undefined || node === replaced) return undefined;
    const isExchange = flagsAt !== undefined && (thread.intArg(flagsAt) & RENAME_EXCHANGE) !== 0;
    const attempt = { ...log.attempt(thread), path: pathOfPlace(from), toPath: pathOfPlace(to) };
    if (attempt.error !== undefined) return log.refuse(attempt, node);
    nodes.need(replaced);
    nodes.needTree(from.subfolder);
    if (isExchange) nodes.needTree(to.subfolder);
    return () => {
      if (isExchange && replaced !== undefined) nodes.onNamed(replaced, from);
      log.add(attempt, {
        kind: 'rename',
        node,
        replaced,
        isExchange,
        at: nodes.nameOf(from),
        to: nodes.onNamed(node, to),
      });
    };
  };

const changing =
  (find: TargetFinder, setsTime = false): Logger =>
  (thread, log) => {
    const { node, status } = find(thread, log);
    if (node === undefined) return undefined;
    const attempt = log.begin(thread);
    return () => {
      const now = status();
      if (now === undefined) return;
      const { mode, user, group } = now;
      log.add(attempt, {
        kind: 'attributes',
        node,
        attributes: { mode, user, group, modified: setsTime ? secondsOf(now) : undefined },
      });
    };
  };

const allocating: Logger = (thread, log) => {
  const target = byDescriptor(thread, log);
  if ((thread.intArg(1) & FALLOC_FL_PUNCH_HOLE) === 0) return logResize(thread, log, target, true);
  const { node } = target;
  if (node === undefined) return undefined;
  const range = { from: thread.arg(2), to: thread.arg(2) + thread.arg(3) };
  const attempt = log.attempt(thread);
  return attempt.error === undefined
    ? () => log.add(attempt, { kind: 'hole', node, range })
    : log.refuse(attempt, node);
};

/** By the names of their system calls. A key may list several names. */
export const LOGGERS: Readonly<Record<string, Logger>> = {
  open: opening(FIRST, 1),
  openat: opening(FIRST_AT, 2),
  creat: opening(FIRST),
  'mkdir mknod': creating(FIRST),
  'mkdirat mknodat': creating(FIRST_AT),
  symlink: creating(SECOND),
  symlinkat: creating({ folder: 1, path: 2 }),
  link: linking(
    byPath(FIRST, () => false),
    SECOND,
  ),
  linkat: linking(
    byPath(FIRST_AT, (thread) => (thread.intArg(4) & AT_SYMLINK_FOLLOW) !== 0),
    SECOND_AT,
  ),
  'unlink rmdir': removing(FIRST),
  unlinkat: removing(FIRST_AT),
  rename: renaming(FIRST, SECOND),
  renameat: renaming(FIRST_AT, SECOND_AT),
  renameat2: renaming(FIRST_AT, SECOND_AT, 4),
  truncate: (thread, log) => logResize(thread, log, byPath(FIRST)(thread, log)),
  ftruncate: (thread, log) => logResize(thread, log, byDescriptor(thread, log)),
  fallocate: allocating,
  'chmod chown': changing(byPath(FIRST)),
  lchown: changing(byPath(FIRST, () => false)),
  // An access list also sets the mode.
  'fchmod fchown fsetxattr': changing(byDescriptor),
  setxattr: changing(byPath(FIRST)),
  fchmodat: changing(byPath(FIRST_AT)),
  fchmodat2: changing(byPath(FIRST_AT, unlessNoFollowAt(3))),
  fchownat: changing(byPath(FIRST_AT, unlessNoFollowAt(4))),
  'utime utimes': changing(byPath(FIRST), true),
  futimesat: changing(byPath(FIRST_AT), true),
  utimensat: changing(byPath(FIRST_AT, unlessNoFollowAt(3)), true),
  // As on ext4. Programs then copy the data, which the log sees.
  ioctl: (thread) => (CLONE_IOCTLS.includes(thread.intArg(1)) ? -errno.EOPNOTSUPP : undefined),
};

export function withFileLog(handler: Handler, logger: Logger): Handler {
  return {
    ...handler,
    handle(thread, world) {
      const { fileLog } = world;
      const logged = fileLog && unlessPathFails(() => logger(thread, fileLog));
      if (typeof logged === 'number') return logged;
      const started = handler.handle(thread, world);
      return logged === undefined ? started : finishCall(thread, started, logged);
    },
  };
}

/** The call itself reports a path that cannot be resolved. */
function unlessPathFails<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof CallError) return undefined;
    throw error;
  }
}

function* finishCall(thread: Thread, started: Outcome | Task, onSuccess: OnSuccess): Task {
  const outcome = typeof started === 'object' ? yield* started : started;
  const result = outcome === PASS_THROUGH ? thread.execute() : outcome;
  if (typeof result === 'number' && result >= 0) unlessPathFails(() => onSuccess(result));
  return result;
}
