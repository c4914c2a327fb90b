/** Receiving from sockets, and accepting connections. */
import { errno, POLLIN, sys } from '../../kernel/libc.ts';
import { encodeInts, totalLength, encodeLongs, readLong } from '../../kernel/memory.ts';
import { MILLISECOND, REALTIME } from '../../world/clock.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import { isListening, MSG_DONTWAIT, readSocketTimeout, socketTypeOf } from '../../world/network/sockets.ts';
import { PASS_THROUGH, type Outcome, type Task, type Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { trackReceivedDescriptors } from '../files/descriptors.ts';
import {
  keepOpenDuring,
  interruptedResult,
  stepHandler,
  serveNestedCall,
  waitForDescriptor,
  type HandlerTable,
} from '../handler.ts';
import { FIONREAD } from '../lists.ts';
import { translateReceivedMessage } from '../translation/addresses.ts';
import { withTranslation } from '../translation/translation.ts';
import {
  MMSGHDR_LAYOUT,
  controlMessages,
  readMessageHeader,
  MSGHDR_LAYOUT,
  passedDescriptors,
  readOnBehalfOf,
  RECVMSG,
  SCM_CREDENTIALS,
  singleBuffer,
  transferMessageRemainder,
  type MessageHeader,
} from './messages.ts';

const MSG = { outOfBand: 1, peek: 2, waitAll: 0x100, errorQueue: 0x2000, waitForOne: 0x10000 } as const;
const NON_BLOCKING_FLAGS = MSG_DONTWAIT | MSG.outOfBand | MSG.errorQueue;
const POLLRDHUP = 0x2000;
const ACCEPT_FLAGS = 0x80800;
/** The ns per unit of the fraction in each kind of timestamp: SO_TIMESTAMP, SO_TIMESTAMPNS and SO_TIMESTAMPING, old and new. */
const TIMESTAMP_UNITS: Readonly<Record<number, number>> = { 29: 1000, 35: 1, 37: 1, 63: 1000, 64: 1, 65: 1 };
const peekBuffer = Buffer.alloc(1);

const messageReceiver = withTranslation(stepHandler(receiveMessage), translateReceivedMessage);

export const receiveCalls: HandlerTable = {
  recvfrom: stepHandler((thread, world) => {
    const socket = thread.descriptor(0);
    const flags = thread.intArg(3);
    if (!mayWait(socket, flags)) return PASS_THROUGH;
    return keepOpenDuring(socket, receive(thread, world, socket, { vectors: singleBuffer(thread) }, flags));
  }),
  recvmsg: messageReceiver,
  recvmmsg: stepHandler(receiveBatch),
  accept: stepHandler((thread, world) => accept(thread, world, 0)),
  accept4: stepHandler((thread, world) => accept(thread, world, thread.intArg(3))),
};

function mayWait(socket: Descriptor | undefined, flags: number): socket is Descriptor {
  return socket?.kind === 'socket' && (flags & NON_BLOCKING_FLAGS) === 0 && socket.isBlocking;
}

/** Serves a blocking call that receives one message. `header` is the address of its `msghdr`, if it has one. */
export function* receive(
  thread: Thread,
  world: World,
  socket: Descriptor,
  envelope: MessageHeader & { readonly header?: number },
  flags: number,
): Task {
  const wantsAll = (flags & MSG.waitAll) !== 0 && socketTypeOf(socket).isStream;
  if (socket.isReady() ? !wantsAll : receiveFailsImmediately(socket)) return PASS_THROUGH;
  const deadline = world.clock.deadlineAfter(readSocketTimeout(socket, 'receiveTimeout'));
  const wakeup = yield* waitForDescriptor(socket, POLLIN, deadline);
  if (wakeup !== 'ready') return wakeup === 'signal' ? interruptedResult(thread, deadline) : -errno.EAGAIN;
  if (socket.isDetached) return readOnBehalfOf(thread, socket, envelope.vectors);
  if (!wantsAll || hasEnoughData(socket, envelope)) return PASS_THROUGH;
  if ((flags & MSG.peek) === 0)
    return yield* receiveAll(thread, world, socket, envelope, { flags, deadline });
  // A socket is readable as soon as one byte has arrived, so the tracer cannot wait for the rest.
  while (socketTypeOf(socket).isInternet && !hasEnoughData(socket, envelope) && world.clock.now < deadline)
    if ((yield { deadline: world.clock.deadlineAfter(MILLISECOND) }) === 'signal') break;
  return socket.withoutBlocking(() => thread.execute());
}

/** Returns whether receiving from a socket that is not readable fails, as from one that listens. */
function receiveFailsImmediately({ fd }: Descriptor): boolean {
  const result = sys.recvfrom(fd, peekBuffer, 1, MSG.peek | MSG_DONTWAIT, null, null);
  return result < 0 && result !== -errno.EAGAIN;
}

function hasEnoughData(socket: Descriptor, { vectors }: MessageHeader): boolean {
  const available = new Int32Array(1);
  return (
    sys.ioctl(socket.fd, FIONREAD, available) < 0 ||
    available[0]! >= totalLength(vectors) ||
    socket.isReady(POLLRDHUP)
  );
}

/** Implements MSG_WAITALL by receiving in parts, because the message may be larger than the socket's buffer. */
function* receiveAll(
  thread: Thread,
  world: World,
  socket: Descriptor,
  envelope: MessageHeader & { readonly header?: number },
  { flags, deadline }: { readonly flags: number; readonly deadline: number },
): Task {
  const { memory } = thread;
  const { header, vectors } = envelope;
  // The first part is the program's own call, which also returns the sender's address.
  let transferredBytes = socket.withoutBlocking(() => thread.execute());
  // A stream ends a message after the part that carries descriptors.
  const hasDescriptors = (): boolean =>
    header !== undefined &&
    passedDescriptors(controlMessages(thread, readMessageHeader(thread, header))).length > 0;
  while (transferredBytes > 0 && transferredBytes < totalLength(vectors) && !hasDescriptors()) {
    if ((yield* waitForDescriptor(socket, POLLIN, deadline)) !== 'ready' || socket.isDetached) break;
    const [received, used] = transferMessageRemainder(thread, world, RECVMSG, envelope, {
      transferredBytes,
      flags,
    });
    if (received <= 0) break;
    transferredBytes += received;
    if (header !== undefined)
      memory.store(header + MSGHDR_LAYOUT.controlLength, memory.load(used + MSGHDR_LAYOUT.controlLength, 12));
  }
  return transferredBytes;
}

function receiveMessage(thread: Thread, world: World): Outcome | Task {
  const socket = thread.descriptor(0);
  const header = thread.arg(1);
  const flags = thread.intArg(2);
  if (socket?.kind !== 'socket') return PASS_THROUGH;
  const waits = mayWait(socket, flags);
  if (thread.isDriver && !waits) return PASS_THROUGH;
  const envelope = { ...readMessageHeader(thread, header), header };
  return keepOpenDuring(
    socket,
    (function* (): Task {
      const outcome = waits ? yield* receive(thread, world, socket, envelope, flags) : PASS_THROUGH;
      if (envelope.controlLength === 0) return outcome;
      const result = typeof outcome === 'number' ? outcome : thread.execute();
      if (result >= 0 && socket.isDetached)
        thread.memory.store(header + MSGHDR_LAYOUT.controlLength, encodeLongs(0));
      else if (result >= 0) rewriteControlMessages(thread, world, readMessageHeader(thread, header));
      return result;
    })(),
  );
}

/** Replaces the kernel's timestamps and process ids, and recognizes the timers that the message has passed. */
function rewriteControlMessages(thread: Thread, world: World, envelope: MessageHeader): void {
  const messages = controlMessages(thread, envelope);
  const [seconds, ns] = world.clock.read(REALTIME, thread.process.group);
  for (const { type, address, data } of messages) {
    if (type === SCM_CREDENTIALS && data.length >= 4)
      thread.memory.store(address, encodeInts(world.threads.ids.shown(data.readInt32LE())));
    const unit = TIMESTAMP_UNITS[type];
    if (unit !== undefined && data.length >= 16 && readLong(data) !== 0)
      thread.memory.store(address, encodeLongs(seconds, Math.floor(ns / unit)));
  }
  trackReceivedDescriptors(thread.process, world, passedDescriptors(messages));
}

/** As on Linux, the timeout is checked only after each message. */
function* receiveBatch(thread: Thread, world: World): Task {
  const { memory } = thread;
  const list = thread.arg(1);
  const count = Math.min(thread.intArg(2) >>> 0, MMSGHDR_LAYOUT.maxCount);
  const timeout = thread.arg(4);
  const until = timeout === 0 ? Infinity : world.clock.deadlineAfter(memory.readDuration(timeout));
  let flags = thread.intArg(3);
  let done = 0;
  while (done < count && (done === 0 || world.clock.now < until)) {
    const header = list + done * MMSGHDR_LAYOUT.size;
    const args = { 1: header, 2: flags & ~MSG.waitForOne };
    const result = yield* serveNestedCall(thread, RECVMSG, args, () => messageReceiver.handle(thread, world));
    if (result < 0) return done > 0 ? done : result;
    memory.store(header + MMSGHDR_LAYOUT.result, encodeInts(result));
    if ((flags & MSG.waitForOne) !== 0) flags |= MSG_DONTWAIT;
    done++;
  }
  return count === 0 ? PASS_THROUGH : done;
}

function accept(thread: Thread, world: World, flags: number): Outcome | Task {
  const started = waitUntilAcceptReady(thread, world, flags);
  const { moments } = world.network;
  if (started === PASS_THROUGH && !moments.isWatched(thread, 'accept')) return PASS_THROUGH;
  return (function* (): Task {
    const outcome = typeof started === 'object' ? yield* started : started;
    if (outcome !== PASS_THROUGH || !moments.isWatched(thread, 'accept')) return outcome;
    const result = thread.execute();
    const socket = result < 0 ? undefined : thread.process.descriptors.get(result);
    if (socket !== undefined && socketTypeOf(socket).isInternet)
      yield* moments.onEstablished(thread, socket, 'accept');
    return result;
  })();
}

/** Gives `PASS_THROUGH` once the kernel can run `accept` without blocking. */
function waitUntilAcceptReady(thread: Thread, { clock }: World, flags: number): Outcome | Task {
  const socket = thread.descriptor(0);
  if (!mayWait(socket, 0) || (flags & ~ACCEPT_FLAGS) !== 0 || !isListening(socket)) return PASS_THROUGH;
  const until = clock.deadlineAfter(readSocketTimeout(socket, 'receiveTimeout'));
  return (function* (): Task {
    const wakeup = yield* waitForDescriptor(socket, POLLIN, until);
    if (wakeup !== 'ready') return wakeup === 'signal' ? interruptedResult(thread, until) : -errno.EAGAIN;
    // The socket was closed meanwhile, usually after `shutdown`, for which Linux returns this error.
    return socket.isDetached ? -errno.EINVAL : PASS_THROUGH;
  })();
}
