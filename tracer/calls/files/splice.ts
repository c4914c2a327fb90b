/** Moving bytes between two descriptors. Bytes reach files and TCP sockets through the same code as those of `write`. */
import { fstatSync, constants } from 'node:fs';
import { errno, POLLIN, POLLOUT, sys } from '../../kernel/libc.ts';
import { encodeLongs, readLong } from '../../kernel/memory.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import { socketTypeOf } from '../../world/network/sockets.ts';
import { PASS_THROUGH, type Outcome, type Task, type Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { fileOffsetOf } from './direct.ts';
import { writeFile } from './durability.ts';
import {
  keepOpenDuring,
  interruptedResult,
  stepHandler,
  serveNestedCall,
  waitUntilReady,
  type HandlerTable,
} from '../handler.ts';
import { writeWithoutBlocking, writeStream } from './streams.ts';
import { syscallNumber } from '../../client/syscall-names.ts';

const SPLICE_F = { nonblock: 2, all: 15 } as const;
const SENDFILE = syscallNumber('sendfile');
const SEEK_SET = 0;
const O_NONBLOCK = 0x800;
/** The most bytes per call. Callers must expect fewer bytes than they ask for. */
const MAX_BYTES = { blocking: 1 << 26, other: 1 << 20 } as const;

/** The descriptors of a call, and the positions of its arguments. A pointer is 0 for the file's current offset. */
interface Transfer {
  readonly source: Descriptor;
  readonly target: Descriptor;
  readonly sourcePointer: number;
  readonly targetPointer: number;
  readonly lengthArgument: 2 | 3 | 4;
}

export const spliceCalls: HandlerTable = {
  sendfile: stepHandler((thread, world) => {
    const move = parseTransfer(thread, world, 1, 0, {
      sourcePointer: thread.arg(2),
      targetPointer: 0,
      lengthArgument: 3,
    });
    if (typeof move !== 'object') return move;
    const { source, target } = move;
    if (target.kind === 'pipe')
      return retryUntilTransferred(thread, move, 0, () => attemptTransfer(thread, move));
    if (source.kind !== 'file') return PASS_THROUGH;
    if (target.kind === 'file') return copyFile(thread, world, move);
    return isStream(target) ? sendFile(thread, world, move) : attemptTransfer(thread, move);
  }),
  copy_file_range: stepHandler((thread, world) => {
    const move = parseTransfer(thread, world, 0, 2, offsetPointerArguments(thread));
    if (typeof move !== 'object') return move;
    if (move.source.kind !== 'file' || move.target.kind !== 'file' || thread.intArg(5) !== 0)
      return PASS_THROUGH;
    return crossesFileSystems(move) ? copyAcross(thread, world, move) : copyFile(thread, world, move);
  }),
  splice: stepHandler((thread, world) => {
    const move = parseTransfer(thread, world, 0, 2, offsetPointerArguments(thread));
    const flags = thread.intArg(5);
    if (typeof move !== 'object') return move;
    const { source, target, sourcePointer, targetPointer } = move;
    const isValid = (flags & ~SPLICE_F.all) === 0 && (source.kind !== 'pipe' || sourcePointer === 0);
    if (!isValid || (source.kind !== 'pipe' && target.kind !== 'pipe')) return PASS_THROUGH;
    if (target.kind === 'file')
      return retryUntilTransferred(thread, move, flags, () => spliceToFile(thread, world, move));
    if (target.kind === 'socket' && isStream(target) && targetPointer === 0)
      return retryUntilTransferred(thread, move, flags, () => spliceToSocket(thread, world, move));
    return retryUntilTransferred(thread, move, flags, () => attemptTransfer(thread, move));
  }),
  tee: stepHandler((thread, world) => {
    const move = parseTransfer(thread, world, 0, 1, {
      sourcePointer: 0,
      targetPointer: 0,
      lengthArgument: 2,
    });
    return typeof move === 'object'
      ? retryUntilTransferred(thread, move, thread.intArg(3), () => attemptTransfer(thread, move))
      : move;
  }),
  vmsplice: stepHandler(function* (thread, { externalInodes, refusals }) {
    const pipe = thread.descriptor(0);
    const flags = thread.intArg(3);
    if (pipe?.kind !== 'pipe' || (flags & SPLICE_F.nonblock) !== 0) return PASS_THROUGH;
    if (externalInodes.has(pipe.inode)) return refusals.refuse(thread, errno.EINVAL);
    for (;;) {
      const result = thread.execute({ 3: flags | SPLICE_F.nonblock });
      if (result !== -errno.EAGAIN) return result;
      const wakeup = yield* waitUntilReady({ descriptors: [[pipe, pipe.isWritable ? POLLOUT : POLLIN]] });
      if (wakeup === 'signal') return interruptedResult(thread);
    }
  }),
};

const offsetPointerArguments = (thread: Thread) =>
  ({ sourcePointer: thread.arg(1), targetPointer: thread.arg(3), lengthArgument: 4 }) as const;

const isStream = (target: Descriptor): boolean =>
  target.kind === 'socket' ? socketTypeOf(target).isStream : target.kind === 'terminal';

/** Returns the call's outcome instead if it moves nothing. */
function parseTransfer(
  thread: Thread,
  { externalInodes, refusals }: World,
  sourceAt: number,
  targetAt: number,
  rest: Omit<Transfer, 'source' | 'target'>,
): Transfer | Outcome {
  const source = thread.descriptor(sourceAt);
  const target = thread.descriptor(targetAt);
  if (source?.isReadable !== true || target?.isWritable !== true || thread.arg(rest.lengthArgument) === 0)
    return PASS_THROUGH;
  // After this error, programs use `read` and `write`, through which random bytes follow the seed.
  if (source.kind === 'random' || externalInodes.has(target.inode))
    return refusals.refuse(thread, errno.EINVAL);
  return { source, target, ...rest };
}

function attemptTransfer(thread: Thread, { source, target }: Transfer): number {
  return source.withoutBlocking(() => target.withoutBlocking(() => thread.execute()));
}

/** Calls `move` until it does not return EAGAIN, and in between waits for the side that is not ready. */
function retryUntilTransferred(
  thread: Thread,
  { source, target }: Transfer,
  flags: number,
  move: () => number | Task<number>,
): Task {
  return keepOpenDuring(
    source,
    keepOpenDuring(
      target,
      (function* (): Task {
        for (;;) {
          const started = source.isDetached || target.isDetached ? -errno.EBADF : move();
          const result = typeof started === 'number' ? started : yield* started;
          if (result !== -errno.EAGAIN) return result;
          const [side, events] = source.isReady() ? [target, POLLOUT] : [source, POLLIN];
          // A pipe does not block if the call's other pipe is non-blocking.
          const isPipeNonblocking =
            (flags & SPLICE_F.nonblock) !== 0 ||
            [source, target].some((descriptor) => descriptor.kind === 'pipe' && !descriptor.isBlocking);
          if (!side.isBlocking || (side.kind === 'pipe' && isPipeNonblocking)) return result;
          if (side.isReady(events)) return result;
          if ((yield* waitUntilReady({ descriptors: [[side, events]] })) === 'signal')
            return interruptedResult(thread);
        }
      })(),
    ),
  );
}

function offsetOf({ memory }: Thread, file: Descriptor, pointer: number): number {
  return pointer === 0 ? fileOffsetOf(file) : readLong(memory.load(pointer, 8));
}

/** Returns the bytes that the call would take from its source, a file. */
function peekSourceBytes(
  thread: Thread,
  { source, target, sourcePointer, lengthArgument }: Transfer,
): Buffer {
  const offset = offsetOf(thread, source, sourcePointer);
  const requestedLength = thread.arg(lengthArgument);
  const { size } = fstatSync(source.fd);
  // Files in `/proc` have no size.
  const left = size === 0 ? MAX_BYTES.other : size - offset;
  const limit = target.isBlocking ? MAX_BYTES.blocking : MAX_BYTES.other;
  const bytes = Buffer.allocUnsafe(
    Math.max(0, Math.min(requestedLength < 0 ? limit : requestedLength, left, limit)),
  );
  return bytes.subarray(0, Math.max(0, sys.pread(source.fd, bytes, bytes.length, offset)));
}

/** Returns the first bytes of a pipe without removing them, or the error of reading it. */
function peekPipe({ fd }: Descriptor, length: number): Buffer | number {
  const ends = new Int32Array(2);
  sys.pipe(ends, O_NONBLOCK);
  const copied = sys.tee(fd, ends[1]!, length < 0 ? MAX_BYTES.other : length, SPLICE_F.nonblock);
  const bytes = Buffer.allocUnsafe(Math.max(0, copied));
  sys.read(ends[0]!, bytes, bytes.length);
  for (const end of ends) sys.close(end);
  return copied <= 0 ? copied : bytes;
}

function copyFile(thread: Thread, world: World, move: Transfer): Outcome | Task {
  const bytes = peekSourceBytes(thread, move);
  return bytes.length === 0 ? PASS_THROUGH : runAsFileWrite(thread, world, move, bytes);
}

function crossesFileSystems({ source, target }: Transfer): boolean {
  const from = fstatSync(source.fd);
  const to = fstatSync(target.fd);
  return from.isFile() && to.isFile() && from.dev !== to.dev && (target.flags & constants.O_APPEND) === 0;
}

/** The run's copy of a file may lie on another file system than its neighbors, which only `sendfile` accepts. */
function* copyAcross(thread: Thread, world: World, move: Transfer): Task<number> {
  const { target, targetPointer, sourcePointer } = move;
  const position = fileOffsetOf(target);
  const offset = offsetOf(thread, target, targetPointer);
  if (sys.lseek(target.fd, offset, SEEK_SET) < 0) return -errno.EINVAL;
  const length = Math.min(thread.arg(4) < 0 ? Infinity : thread.arg(4), MAX_BYTES.blocking);
  const args = { 0: thread.intArg(2), 1: thread.intArg(0), 2: sourcePointer, 3: length };
  const copied = yield* serveNestedCall(thread, SENDFILE, args, () =>
    copyFile(thread, world, { ...move, targetPointer: 0, lengthArgument: 3 }),
  );
  if (targetPointer === 0) return copied;
  sys.lseek(target.fd, position, SEEK_SET);
  if (copied > 0) thread.memory.store(targetPointer, encodeLongs(offset + copied));
  return copied;
}

function spliceToFile(thread: Thread, world: World, move: Transfer): number | Task<number> {
  const bytes = peekPipe(move.source, thread.arg(move.lengthArgument));
  return typeof bytes === 'number'
    ? attemptTransfer(thread, move)
    : runAsFileWrite(thread, world, move, bytes);
}

/** Runs the program's call, limited to `bytes`, as a write to its target. */
function runAsFileWrite(
  thread: Thread,
  world: World,
  { target, targetPointer, lengthArgument }: Transfer,
  bytes: Buffer,
): Task<number> {
  const offset = offsetOf(thread, target, targetPointer);
  world.log.hashWrittenBytes(bytes);
  return serveNestedCall(thread, thread.syscall, { [lengthArgument]: bytes.length }, () =>
    offset < 0 ? PASS_THROUGH : writeFile(thread, world, target, bytes, { offset, lengthArgument }),
  );
}

function spliceToSocket(thread: Thread, world: World, move: Transfer): number {
  const { source, target } = move;
  const bytes = peekPipe(source, thread.arg(move.lengthArgument));
  if (typeof bytes === 'number') return bytes;
  const sent = writeWithoutBlocking(thread, world, target, bytes);
  if (sent === -errno.EPIPE) return attemptTransfer(thread, move);
  if (sent <= 0) return sent;
  world.log.hashWrittenBytes(bytes.subarray(0, sent));
  return sys.read(source.fd, bytes, sent);
}

function* sendFile(thread: Thread, world: World, move: Transfer): Task {
  const { source, target, sourcePointer } = move;
  const offset = offsetOf(thread, source, sourcePointer);
  const bytes = peekSourceBytes(thread, move);
  if (bytes.length === 0 || thread.arg(3) < 0) return attemptTransfer(thread, move);
  const sent = yield* keepOpenDuring(source, writeStream(thread, world, target, bytes));
  if (typeof sent !== 'number' || sent < 0) return sent;
  world.log.hashWrittenBytes(bytes.subarray(0, sent));
  if (sourcePointer === 0) sys.lseek(source.fd, offset + sent, SEEK_SET);
  else thread.memory.store(sourcePointer, encodeLongs(offset + sent));
  return sent;
}
