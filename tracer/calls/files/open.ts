/** Opening files. */
import { constants, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { processor } from '../../arch/processor.ts';
import { syscallNumber } from '../../client/syscall-names.ts';
import { errno } from '../../kernel/libc.ts';
import type { ArgumentChanges } from '../../kernel/tracee.ts';
import { isSdkOutput, keepSdkOutput } from '../../main/sdk-output.ts';
import { reserveTmpInodes } from '../../main/tmp-inodes.ts';
import { kindOfDevice } from '../../world/descriptors.ts';
import { NO_SUCH_FILE, USE_REAL_FILE, emulateSystemFile } from '../../world/files/system-files.ts';
import { PASS_THROUGH, RESTART, type Outcome, type Task, type Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { noteBytecodeFile } from './bytecode.ts';
import { traceReads } from './descriptors.ts';
import { directFlag } from './direct.ts';
import { resizeFile } from './durability.ts';
import { openFifo } from './fifo.ts';
import { serveNestedCall, type HandlerTable, type Handler } from '../handler.ts';
import { resolvePath, normalizePath, parentOf, pathOf, statLocation, type PathArgument } from './paths.ts';

const { O_CREAT, O_TRUNC, O_EXCL, O_WRONLY, O_RDWR, O_DIRECT, O_DIRECTORY, O_NOFOLLOW } = constants;
const O_PATH = 0x200000;
const O_TMPFILE = 0x400000;
const AT_SYMLINK_NOFOLLOW = 0x100;

function openHandler(argument: PathArgument, flagsAt: 1 | 2 | undefined): Handler {
  const flagsOf = (thread: Thread): number =>
    flagsAt === undefined ? O_CREAT | O_TRUNC | O_WRONLY : thread.intArg(flagsAt);
  return {
    isQuiet: (thread) => (flagsOf(thread) & (O_CREAT | O_TRUNC)) === 0,
    handle(thread, world) {
      if (thread.process.awaitsCpuidTrap) return trapCpuidFirst(thread);
      const flags = flagsOf(thread);
      const path = pathOf(thread, argument);
      if ((flags & O_CREAT) !== 0) keepSdkOutput(path, flags, thread, world);
      const contents =
        (flags & (O_WRONLY | O_RDWR)) === 0
          ? emulateSystemFile(normalizePath(path, thread), thread, world)
          : USE_REAL_FILE;
      if (contents !== USE_REAL_FILE)
        return contents === NO_SUCH_FILE ? -errno.ENOENT : openSubstitute(thread, world, argument, contents);
      if ((flags & (O_PATH | O_DIRECTORY)) !== 0 && (flags & O_TMPFILE) === 0) return PASS_THROUGH;
      const changes =
        flagsAt !== undefined && (flags & O_DIRECT) !== 0
          ? { [flagsAt]: (flags & ~O_DIRECT) | directFlag(world) }
          : {};
      return open(thread, world, { argument, path, flags, changes });
    },
  };
}

export const openCalls: HandlerTable = {
  open: openHandler({ path: 0 }, 1),
  openat: openHandler({ folder: 0, path: 1 }, 2),
  creat: openHandler({ path: 0 }, undefined),
};

function trapCpuidFirst(thread: Thread): Outcome {
  thread.process.awaitsCpuidTrap = false;
  processor.trapIdentification((name, code, isEnabled) =>
    thread.execute({ 0: code, 1: isEnabled }, syscallNumber(name)),
  );
  return RESTART;
}

interface OpenRequest {
  readonly argument: PathArgument;
  readonly path: string;
  readonly flags: number;
  readonly changes: ArgumentChanges;
}

function open(thread: Thread, world: World, { argument, path, flags, changes }: OpenRequest): Outcome | Task {
  const { fileStatus, kernelSignals, clock } = world;
  const location = resolvePath(thread, argument);
  const status = statLocation(location, (flags & O_NOFOLLOW) === 0 ? 0 : AT_SYMLINK_NOFOLLOW);
  if (status?.type === constants.S_IFIFO && (flags & O_EXCL) === 0) {
    const redirect = (other: string): ArgumentChanges => ({
      [argument.path]: clock.placeInSharedPage(Buffer.from(`${other}\0`)),
    });
    return openFifo(thread, world, { location, inode: status.inode, flags, redirect });
  }
  const creates = (flags & O_TMPFILE) !== 0 || (status === undefined && (flags & O_CREAT) !== 0);
  if (creates) reserveTmpInodes(world);
  if (thread.isDriver) return PASS_THROUGH;
  if (status !== undefined && (flags & (O_WRONLY | O_RDWR)) === 0) noteBytecodeFile(thread, path);
  const kind = status?.type === constants.S_IFCHR ? kindOfDevice(status.device) : undefined;
  const checksReads = kind === 'random' || (flags & O_DIRECT) !== 0;
  const truncates = status?.type === constants.S_IFREG && (flags & O_TRUNC) !== 0;
  const execute = (): number => thread.execute(changes);
  const start = (): Outcome | Task => diskChangeOf(world, thread, path, flags, execute) ?? PASS_THROUGH;
  if (kind !== 'terminal' && !checksReads && !creates && !truncates) return start();
  return (function* (): Task {
    const fd = yield* serveNestedCall(thread, thread.syscall, changes, start);
    if (fd < 0) return fd;
    // Only after success: bash tries to open `/dev/tty` whenever it starts, and each user of a terminal slows every step.
    if (kind === 'terminal') kernelSignals.terminalUsers.add(thread.process.group);
    if (checksReads) traceReads(thread, world, fd);
    if (truncates) fileStatus.onWrite(status.inode);
    if (creates) fileStatus.onCreate(thread.process.descriptors.get(fd)?.inode);
    // The SDK for C++ never flushes its stream, so a process that is killed would lose its assertions.
    if ((flags & O_TRUNC) !== 0 && isSdkOutput(path, world))
      fileStatus.showUnbuffered(thread.process.descriptors.get(fd)?.inode);
    if (creates && status === undefined) fileStatus.onWrite(statLocation(parentOf(location))?.inode);
    return fd;
  })();
}

/** Returns undefined unless the call creates or truncates a file on a node's disk. */
function diskChangeOf(
  { disks }: World,
  { tid }: Thread,
  path: string,
  flags: number,
  execute: () => number,
): Task | undefined {
  const place = (flags & (O_CREAT | O_TRUNC)) === 0 ? undefined : disks.resolvePath(path, tid);
  if (place === undefined) return undefined;
  const { disk, file } = place;
  if (disk.stat(file) !== undefined)
    return (flags & O_TRUNC) === 0 || (flags & O_EXCL) !== 0 ? undefined : resizeFile(place, 0, execute);
  if ((flags & O_CREAT) === 0) return undefined;
  // Another thread may create the file while this thread is held at a moment.
  const create = (): number => (disk.stat(file) === undefined ? disk.create(file, execute, true) : execute());
  return disk.runOperation({ operation: 'create', file }, create);
}

/** Opens a temporary file with `contents` in place of the requested one. */
function openSubstitute(
  thread: Thread,
  { folder, clock }: World,
  { path }: PathArgument,
  contents: string,
): number {
  const file = join(folder, 'substitute');
  writeFileSync(file, contents, { encoding: 'latin1', mode: 0o444 });
  const fd = thread.execute({ [path]: clock.placeInSharedPage(Buffer.from(`${file}\0`)) });
  unlinkSync(file);
  return fd;
}
