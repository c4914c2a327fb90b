/**
 * Writes that can block: to pipes, terminals, sockets and devices. They are made in parts that cannot block. The tracer
 * writes to TCP sockets itself, so that it can hold data back for a cut link.
 */
import { errno, POLLOUT, sys } from '../../kernel/libc.ts';
import { totalLength } from '../../kernel/memory.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import { MSG_DONTWAIT, send, readSocketTimeout, socketTypeOf } from '../../world/network/sockets.ts';
import { PASS_THROUGH, type Outcome, type Task, type Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { keepOpenDuring, interruptedResult, waitForDescriptor } from '../handler.ts';
import { SENDMSG, transferMessageRemainder, type MessageHeader } from '../network/messages.ts';

/** A pipe that is writable takes this many bytes without blocking, and a local stream socket half as many. */
const PIPE_BUF = 4096;

export function isBlocking(descriptor: Descriptor, flags: number): boolean {
  return (flags & MSG_DONTWAIT) === 0 && descriptor.isBlocking;
}

/** Waits in real time, so that a slow reader outside the run cannot change the schedule. */
export function writeToExternalReader(descriptor: Descriptor, bytes: Buffer): Outcome {
  for (let done = 0; done < bytes.length;) {
    const written = sys.write(descriptor.fd, bytes.subarray(done), bytes.length - done);
    if (written === -errno.EAGAIN) descriptor.isReady(POLLOUT, -1);
    else if (written >= 0) done += written;
    else if (written !== -errno.EINTR) return PASS_THROUGH;
  }
  return bytes.length === 0 ? PASS_THROUGH : bytes.length;
}

export function writeDevice(thread: Thread, world: World, device: Descriptor): Outcome | Task {
  if (device.substitute !== undefined) return -errno.EINVAL;
  if (!device.isEventfd && device.path === '/dev/full') return thread.execute();
  if (!device.isBlocking || !device.isEventfd) return PASS_THROUGH;
  return writeInParts(thread, world, device, { length: 0, flags: 0 }, () =>
    device.withoutBlocking(() => thread.execute()),
  );
}

export function* writeStream(
  thread: Thread,
  world: World,
  stream: Descriptor,
  bytes: Buffer,
  flags = 0,
): Task {
  const write = (part: Buffer): Task<number> =>
    writeInParts(thread, world, stream, { length: part.length, flags }, (done) => {
      const { requests } = world.network;
      if (requests !== undefined) requests.origin = world.holds?.origins?.lookupFor(thread)(world.clock.now);
      return writeWithoutBlocking(thread, world, stream, part.subarray(done));
    });
  const { moments } = world.network;
  const isWatched =
    moments.watchesWrites(thread) && stream.kind === 'socket' && socketTypeOf(stream).isInternet;
  const outcome = yield* isWatched
    ? keepOpenDuring(stream, writeWatched(thread, world, stream, bytes, write))
    : write(bytes);
  // Let the kernel run the call, so that the thread also gets SIGPIPE.
  return outcome === -errno.EPIPE && !stream.isDetached ? PASS_THROUGH : outcome;
}

/** Waits at any moment that comes before the write or within it. */
function* writeWatched(
  thread: Thread,
  { network: { moments }, clock }: World,
  socket: Descriptor,
  bytes: Buffer,
  write: (part: Buffer) => Task<number>,
): Task<number> {
  yield* moments.beforeSend(thread, socket, bytes);
  const pause = moments.writeInterruption(thread, socket, bytes.length, clock.now);
  if (pause === undefined) return yield* write(bytes);
  const { after, task } = pause;
  const first = after === 0 ? 0 : yield* write(bytes.subarray(0, after));
  if (first < after) return first;
  yield* task;
  const rest = yield* write(bytes.subarray(after));
  return rest < 0 && first > 0 ? first : first + rest;
}

/** Returns the number of bytes that `stream` has taken without blocking, or a negative error number. */
export function writeWithoutBlocking(
  thread: Thread,
  world: World,
  stream: Descriptor,
  bytes: Buffer,
): number {
  if (stream.kind === 'socket')
    return socketTypeOf(stream).isInternet ? world.network.sendStream(stream, bytes) : send(stream, bytes);
  const write = (): number => sys.write(stream.fd, bytes, bytes.length);
  if (stream.kind === 'pipe' && bytes.length <= PIPE_BUF && stream.isReady(POLLOUT)) return write();
  const written = stream.withoutBlocking(write);
  if (stream.kind === 'terminal') world.kernelSignals.flushTerminals(thread.process.group);
  return written;
}

/** Lets the thread send a message itself. */
export function sendInThread(
  thread: Thread,
  world: World,
  socket: Descriptor,
  envelope: MessageHeader,
  flags: number,
): Outcome | Task {
  const { vectors } = envelope;
  const length = totalLength(vectors);
  const fits = socketTypeOf(socket).isStream && length <= PIPE_BUF / 2;
  if (!isBlocking(socket, flags) || (fits && socket.isReady(POLLOUT))) return PASS_THROUGH;
  return writeInParts(thread, world, socket, { length, flags }, (transferredBytes) => {
    if (socket.isDetached) return -errno.EBADF;
    if (transferredBytes === 0) return socket.withoutBlocking(() => thread.execute());
    return transferMessageRemainder(thread, world, SENDMSG, { vectors }, { transferredBytes, flags })[0];
  });
}

/** Calls `writePart` until it has written `length` bytes, and waits whenever it returns EAGAIN. */
function* writeInParts(
  thread: Thread,
  { clock }: World,
  target: Descriptor,
  { length, flags }: { readonly length: number; readonly flags: number },
  writePart: (done: number) => number,
): Task<number> {
  let until: number | undefined;
  target.retain();
  try {
    for (let done = 0; ;) {
      const written = writePart(done);
      done += Math.max(0, written);
      if (written >= 0 && done >= length) return done;
      if (written > 0) continue;
      if (written !== -errno.EAGAIN || !isBlocking(target, flags)) return done > 0 ? done : written;
      until ??= clock.deadlineAfter(readSocketTimeout(target, 'sendTimeout'));
      // A datagram socket can be writable although the receiver's queue is full, and an eventfd for a smaller count.
      const wakeup = target.isReady(POLLOUT)
        ? yield { deadline: Math.min(until, clock.deadlineAfter(MILLISECOND)) }
        : yield* waitForDescriptor(target, POLLOUT, until);
      if (wakeup === 'signal') return done > 0 ? done : interruptedResult(thread, until);
      if (wakeup === 'timeout' && clock.now >= until) return done > 0 ? done : -errno.EAGAIN;
    }
  } finally {
    target.close();
  }
}
