/** Changing and syncing the contents of files. A sync takes virtual time and never reaches the machine's disk. */
import { constants, fstatSync } from 'node:fs';
import type { FileOperation } from '../../../nemesis/moments/moment.ts';
import { dataRanges } from '../../../platform/disk/native.ts';
import type { Range } from '../../../platform/disk/pages.ts';
import { syscallNumber } from '../../client/syscall-names.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import type { OpenFile } from '../../world/files/disk.ts';
import type { DiskPath } from '../../world/files/disks.ts';
import { alignUp, PAGE_BYTES } from '../../kernel/pages.ts';
import { readSharedMappings } from '../../world/files/mappings.ts';
import { errno, sys } from '../../kernel/libc.ts';
import { mayRunOutOfSpace } from '../../world/machine-errors.ts';
import { PASS_THROUGH, type Outcome, type Task, type Thread } from '../../world/thread.ts';
import { forgetSharedFutexes } from '../../world/futexes.ts';
import type { World } from '../../world/world.ts';
import {
  quietHandler,
  stepHandler,
  serveNestedCall,
  type HandlerTable,
  type HandlerFunction,
  type Handler,
} from '../handler.ts';
import { resolvePath, diskPathOf, statLocation } from './paths.ts';
import type { NodeId, Sync } from '../../../platform/disk/log/operations.ts';
import type { FileLog } from '../../world/files/log/file-log.ts';
import { F_SETFL } from '../lists.ts';

/** The maximum duration of a sync. Syncs take time so that a premature reply can arrive before the sync ends. */
const MAX_SYNC_DURATION_NS = 2 * MILLISECOND;
const SEEK_CUR = 1;
const O_PATH = 0x200000;
const SYNCFS = syscallNumber('syncfs');
const SYNC = syscallNumber('sync');
const FDATASYNC = syscallNumber('fdatasync');
const MS_ASYNC = 1;
const MS_SYNC = 4;
/** The flags of `sync_file_range`. Without them, the call only checks its arguments. */
const WRITEBACK_FLAGS = 7;
const MAP_SHARED = 1;
const PROT_READ = 1;
const PROT_WRITE = 2;
const FALLOCATE = { keepSize: 1, punchHole: 2 } as const;

/** Adds the virtual modification time to a call that changes the size of a file. */
const resizeHandler = (inodeOf: (thread: Thread) => string | undefined, handle: HandlerFunction): Handler =>
  stepHandler(function* (thread, world): Task {
    const inode = thread.isDriver ? undefined : inodeOf(thread);
    const result = yield* serveNestedCall(thread, thread.syscall, {}, () => handle(thread, world));
    if (result === 0) world.fileStatus.onWrite(inode);
    return result;
  });
const inodeOfPathArgument = (thread: Thread): string | undefined =>
  statLocation(resolvePath(thread, { path: 0 }))?.inode;
const inodeOfDescriptorArgument = (thread: Thread): string | undefined => thread.descriptor(0)?.inode;

export const durabilityCalls: HandlerTable = {
  'fsync fdatasync': stepHandler((thread, world) => {
    const descriptor = thread.descriptor(0);
    if (thread.isDriver || (descriptor?.kind !== 'file' && descriptor?.kind !== 'folder'))
      return PASS_THROUGH;
    if ((descriptor.flags & O_PATH) !== 0 || descriptor.isInProc) return PASS_THROUGH;
    const node = world.fileLog?.nodes.ofDescriptor(descriptor);
    if (node !== undefined)
      return syncLoggedFile(thread, world, { node, isDataOnly: thread.syscall === FDATASYNC });
    return syncFile(world, world.disks.openFileOf(descriptor), undefined, thread.syscall === FDATASYNC);
  }),
  'sync syncfs': stepHandler((thread, world) => {
    if (thread.syscall === SYNCFS && thread.descriptor(0) === undefined) return -errno.EBADF;
    if (world.fileLog !== undefined) return syncLoggedFile(thread, world, {});
    const disk = world.disks.find(thread.process.group.name);
    return (
      disk?.runOperation({ operation: 'sync', file: '.' }, () =>
        disk.sync(undefined, randomSyncDeadline(world)),
      ) ?? 0
    );
  }),
  // Starts writeback, but makes nothing durable.
  sync_file_range: stepHandler((thread) => thread.execute({ 3: thread.intArg(3) & ~WRITEBACK_FLAGS })),
  msync: stepHandler(syncMappings),
  // The seccomp filter stops `mmap` only for shared mappings and for code.
  mmap: quietHandler((thread, { disks, fileLog }) => {
    forgetSharedFutexes(thread.process);
    if ((thread.intArg(3) & MAP_SHARED) !== 0)
      fileLog?.noteMapping(thread.descriptor(4), thread.intArg(2) === PROT_READ);
    const descriptor =
      (thread.intArg(2) & PROT_WRITE) === 0 || (thread.intArg(3) & MAP_SHARED) === 0 || thread.isDriver
        ? undefined
        : thread.descriptor(4);
    const file = descriptor && disks.openFileOf(descriptor);
    if (file?.handle !== undefined) file.disk.mappedFiles.add(file.id);
    return PASS_THROUGH;
  }),
  truncate: resizeHandler(inodeOfPathArgument, (thread, world) => {
    const place = diskPathOf(thread, world, { path: 0 });
    return place === undefined ? PASS_THROUGH : resizeFile(place, thread.arg(1), () => thread.execute());
  }),
  ftruncate: resizeHandler(inodeOfDescriptorArgument, (thread, { disks }) => {
    const descriptor = thread.isDriver ? undefined : thread.descriptor(0);
    const file = descriptor && disks.openFileOf(descriptor);
    return file === undefined ? PASS_THROUGH : resizeOpenFile(file, thread.arg(1), () => thread.execute());
  }),
  fallocate: resizeHandler(inodeOfDescriptorArgument, allocateAsHole),
};

interface FileWrite {
  /** Defaults to the position of the descriptor. */
  readonly offset?: number;
  readonly isSynced?: boolean;
  /** For a call that takes its bytes from another descriptor: the position of the argument that limits them. */
  readonly lengthArgument?: number;
}

export function writeFile(
  thread: Thread,
  world: World,
  descriptor: Descriptor,
  bytes: Buffer,
  write: FileWrite,
): Outcome | Task {
  const { fileLog } = world;
  const { length } = bytes;
  world.fileStatus.onWrite(descriptor.inode);
  world.outputs.beforeWrite(descriptor, write.lengthArgument === undefined ? bytes : undefined);
  const node = fileLog?.nodes.ofDescriptor(descriptor);
  if (fileLog !== undefined && node !== undefined)
    return writeLoggedFile(thread, world, { fileLog, node }, pendingWrite(thread, descriptor, bytes, write));
  fileLog?.noteOutput(thread, descriptor, bytes);
  const file = world.disks.openFileOf(descriptor);
  const handle = file?.handle;
  if (file === undefined || handle === undefined)
    return mayRunOutOfSpace(descriptor, length) ? thread.execute() : PASS_THROUGH;
  const { disk } = file;
  return (function* (): Task {
    let pending: PendingWrite | undefined;
    const written = yield* disk.runOperation(toFileOperation(file, 'write'), () => {
      pending = pendingWrite(thread, descriptor, bytes, write);
      const count =
        disk.diskHealth.isFull && addsData(handle, pending) ? disk.diskHealth.takeSpace(pending) : length;
      disk.files.noteWriter(file.id, thread.process.pid);
      const { from, execute } = pending;
      return disk.write(file.id, handle, { from, to: from + count }, () => execute(count));
    });
    if (written < 0 || pending?.isSynced !== true) return written;
    // A synchronous write makes only its own pages durable.
    return (yield* syncFile(world, file, { from: pending.from, to: pending.from + written })) || written;
  })();
}

/** Whether a write ends beyond the file, or in a hole. */
const addsData = (handle: number, { to, size }: PendingWrite): boolean =>
  to > size || dataRanges(handle, to - 1, to).next().done === true;

interface PendingWrite extends Range {
  readonly bytes: Buffer;
  /** Of the file, before the write. */
  readonly size: number;
  readonly isSynced: boolean;
  /** Writes the first `count` bytes, and returns the result of the call. */
  readonly execute: (count: number) => number;
}

function pendingWrite(
  thread: Thread,
  { fd, flags }: Descriptor,
  bytes: Buffer,
  { offset, isSynced, lengthArgument }: FileWrite,
): PendingWrite {
  const { size } = fstatSync(fd);
  const from = (flags & constants.O_APPEND) === 0 ? (offset ?? sys.lseek(fd, 0, SEEK_CUR)) : size;
  return {
    bytes,
    size,
    from,
    to: from + bytes.length,
    isSynced: isSynced === true || (flags & constants.O_DSYNC) !== 0,
    execute(count) {
      if (count === bytes.length) return thread.execute();
      if (lengthArgument !== undefined) return thread.execute({ [lengthArgument]: count });
      // The tracer's buffer is not aligned for direct I/O.
      sys.fcntl(fd, F_SETFL, flags & ~constants.O_DIRECT);
      const written =
        offset === undefined ? sys.write(fd, bytes, count) : sys.pwrite(fd, bytes, count, offset);
      sys.fcntl(fd, F_SETFL, flags);
      return written;
    },
  };
}

function* writeLoggedFile(
  thread: Thread,
  world: World,
  { fileLog, node }: { readonly fileLog: FileLog; readonly node: NodeId },
  write: PendingWrite,
): Task {
  const { from, bytes } = write;
  const attempt = fileLog.attempt(thread);
  if (attempt.error !== undefined) return fileLog.refuse(attempt, node);
  const count = fileLog.takeSpace(write.size, write);
  if (count === 0) return fileLog.refuse({ ...attempt, error: 'ENOSPC' }, node);
  const written = write.execute(count);
  if (written === -errno.ENOSPC)
    fileLog.giveUp('has filled the temporary folder; set TMPDIR to a larger one');
  if (written <= 0) return written;
  fileLog.addWrite(
    { ...attempt, error: count < bytes.length ? 'short' : undefined },
    node,
    from,
    bytes.subarray(0, written),
  );
  if (!write.isSynced) return written;
  return (
    (yield* syncLoggedFile(thread, world, { node, range: { from, to: from + written }, isDataOnly: true })) ||
    written
  );
}

function* syncLoggedFile(thread: Thread, world: World, sync: Omit<Sync, 'kind' | 'covers'>): Task<number> {
  const fileLog = world.fileLog!;
  // `sync` cannot report an error.
  const attempt = thread.syscall === SYNC ? fileLog.begin(thread) : fileLog.attempt(thread);
  const covers = fileLog.length;
  yield* syncFile(world, undefined);
  fileLog.add({ ...attempt, time: world.clock.now / MILLISECOND }, { kind: 'sync', covers, ...sync });
  return attempt.error === undefined ? 0 : -errno.EIO;
}

export function* resizeFile({ disk, file }: DiskPath, size: number, execute: () => number): Task {
  const opened = disk.open(file);
  if (opened === undefined) return execute();
  try {
    return yield* resizeOpenFile(opened, size, execute);
  } finally {
    disk.close(opened);
  }
}

function resizeOpenFile(file: OpenFile, size: number, execute: () => number): Task<number> {
  return file.disk.runOperation(toFileOperation(file, 'write'), () => file.disk.resize(file, size, execute));
}

/** Leaves a hole where the kernel would reserve space, because data folders are in memory. */
function allocateAsHole(thread: Thread, { disks, refusals }: World): Outcome | Task {
  const descriptor = thread.descriptor(0);
  const mode = thread.intArg(1);
  const from = thread.arg(2);
  const to = thread.arg(2) + thread.arg(3);
  const isWritable = ((descriptor?.flags ?? 0) & (constants.O_WRONLY | constants.O_RDWR)) !== 0;
  if (descriptor?.kind !== 'file' || !isWritable || from < 0 || to <= from || thread.isDriver)
    return PASS_THROUGH;
  if ((mode & ~(FALLOCATE.keepSize | FALLOCATE.punchHole)) !== 0)
    return refusals.refuse(thread, errno.EOPNOTSUPP);
  const file = disks.openFileOf(descriptor);
  const perform = (): number => {
    if ((mode & FALLOCATE.punchHole) !== 0)
      return file?.disk.punchHole(file, { from, to }, () => thread.execute()) ?? thread.execute();
    file?.disk.diskHealth.checkSpace();
    if ((mode & FALLOCATE.keepSize) !== 0 || fstatSync(descriptor.fd).size >= to) return 0;
    const grow = (): number => sys.ftruncate(descriptor.fd, to);
    return file?.disk.resize(file, to, grow) ?? grow();
  };
  return file === undefined ? perform() : file.disk.runOperation(toFileOperation(file, 'write'), perform);
}

/** Syncs the mapped range of each file, whichever names the file has now. */
function* syncMappings(thread: Thread, world: World): Task {
  const from = thread.arg(0);
  const flags = thread.intArg(2);
  if ((flags & MS_SYNC) === 0 || (flags & MS_ASYNC) !== 0) return PASS_THROUGH;
  // Without the flag, the kernel only checks the arguments. It syncs the mapped parts of a range that has gaps.
  const result = thread.execute({ 2: flags & ~MS_SYNC });
  if (result < 0 && result !== -errno.ENOMEM) return result;
  for (const mapping of readSharedMappings(thread.tid, {
    from,
    to: from + alignUp(thread.arg(1), PAGE_BYTES),
  })) {
    const file = world.disks.openInode(mapping.device, mapping.inode);
    const node = world.fileLog?.mappedNodes.get(mapping.inode);
    const range = { from: mapping.from, to: mapping.to };
    try {
      const error = yield* node === undefined
        ? syncFile(world, file, range)
        : syncLoggedFile(thread, world, { node, range, isDataOnly: true });
      if (error < 0) return error;
    } finally {
      file?.disk.close(file);
    }
  }
  return result;
}

function* syncFile(
  world: World,
  file: OpenFile | undefined,
  range?: Range,
  isDataOnly?: boolean,
): Task<number> {
  if (file !== undefined)
    return yield* file.disk.runOperation(toFileOperation(file, 'sync'), () =>
      file.disk.sync(file, randomSyncDeadline(world), range, isDataOnly),
    );
  yield { deadline: randomSyncDeadline(world), ignoresSignals: true };
  return 0;
}

function randomSyncDeadline({ clock, streams }: World): number {
  return clock.deadlineAfter(streams.syncs.int(MAX_SYNC_DURATION_NS));
}

function toFileOperation({ disk, id }: OpenFile, operation: 'write' | 'sync'): FileOperation | undefined {
  const file = disk.files.folders.pathOf(id);
  return file === undefined ? undefined : { operation, file };
}
