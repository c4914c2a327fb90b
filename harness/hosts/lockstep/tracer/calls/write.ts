/**
 * Writing and sending. Every byte enters the run's hash. The tracer writes to streams itself, in pieces that cannot
 * block, and can hold data back for a cut link.
 */
import { constants } from 'node:fs';
import { CLIENTS } from '../../../../../nemesis/host.ts';
import { CONTROL_FD } from '../../protocol.ts';
import type { Descriptor } from '../world/descriptors.ts';
import { errno, POLLOUT, sys } from '../kernel/libc.ts';
import { longs, readLong } from '../kernel/memory.ts';
import { MSG_DONTWAIT, peerOf, send, timeoutOf, typeOf } from '../world/sockets.ts';
import { PASS, type Outcome, type Task, type Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import { writeFile } from './durability.ts';
import { passWhenReady, step, untilReady, type Family } from './handler.ts';

/** A pipe that is writable takes this many bytes without blocking. */
const PIPE_BUF = 4096;
const [SEEK_SET, SEEK_CUR] = [0, 1];
const [RWF_DSYNC, RWF_SYNC] = [2, 4];
const MSG_OOB = 1;
const MAX_SENDFILE = 1 << 20;
/** The size of `mmsghdr`, and the offset of its result. */
const MESSAGE = { size: 64, sent: 56 } as const;

interface Message {
  /** Reads the data, which is needed only for some descriptors. */
  readonly bytes: () => Buffer;
  readonly flags?: number;
  readonly to?: Buffer | undefined;
  /** Whether descriptors or credentials travel with the data. */
  readonly hasControl?: boolean;
  /** The position in a file. Defaults to the current one. */
  readonly offset?: number;
  readonly isSynced?: boolean;
}

const plain = (thread: Thread) => (): Buffer => thread.memory.read(thread.arg(1), Math.max(0, thread.arg(2)));
const gathered =
  ({ memory }: Thread, address: number, count: number) =>
  (): Buffer =>
    Buffer.concat(memory.vectors(address, count).map(([at, length]) => memory.read(at, Math.max(0, length))));
const vector = (thread: Thread): (() => Buffer) => gathered(thread, thread.arg(1), thread.int(2));

export const writeCalls: Family = {
  write: step((thread, world) =>
    thread.int(0) === CONTROL_FD && world.control !== undefined && thread.isDriver
      ? world.control.request(plain(thread)())
      : write(thread, world, { bytes: plain(thread) }),
  ),
  writev: step((thread, world) => write(thread, world, { bytes: vector(thread) })),
  pwrite64: step((thread, world) => write(thread, world, { bytes: plain(thread), offset: thread.arg(3) })),
  pwritev: step((thread, world) => write(thread, world, { bytes: vector(thread), offset: thread.arg(3) })),
  pwritev2: step((thread, world) => {
    const isSynced = (thread.int(5) & (RWF_DSYNC | RWF_SYNC)) !== 0;
    return write(thread, world, {
      bytes: vector(thread),
      isSynced,
      ...(thread.arg(3) >= 0 && { offset: thread.arg(3) }),
    });
  }),
  sendto: step((thread, world) => {
    const to = thread.arg(4) === 0 ? undefined : thread.memory.read(thread.arg(4), thread.int(5));
    return write(thread, world, { bytes: plain(thread), flags: thread.int(3), to });
  }),
  sendmsg: step((thread, world) => write(thread, world, messageAt(thread, thread.arg(1), thread.int(2)))),
  // Sends only the first message. Callers must expect that, and repeat the call for the rest.
  sendmmsg: step(function* (thread, world) {
    if (thread.int(2) === 0) return 0;
    const started = write(thread, world, messageAt(thread, thread.arg(1), thread.int(3)));
    const outcome = typeof started === 'object' ? yield* started : started;
    if (typeof outcome !== 'number') return thread.execute({ 2: 1 });
    if (outcome >= 0) thread.memory.write(thread.arg(1) + MESSAGE.sent, longs(outcome).subarray(0, 4));
    return outcome < 0 ? outcome : 1;
  }),
  sendfile: step(sendFile),
};

function messageAt(thread: Thread, address: number, flags: number): Message {
  const header = thread.memory.struct(address, MESSAGE.size - 8);
  const name = readLong(header);
  return {
    bytes: gathered(thread, readLong(header, 16), readLong(header, 24)),
    flags,
    to: name === 0 ? undefined : thread.memory.read(name, header.readInt32LE(8)),
    hasControl: readLong(header, 40) !== 0,
  };
}

function write(thread: Thread, world: World, message: Message): Outcome | Task {
  const descriptor = thread.descriptor(0);
  if (descriptor === undefined || (thread.isDriver && descriptor.kind === 'file')) return PASS;
  const { kind } = descriptor;
  const type = kind === 'socket' ? typeOf(descriptor) : undefined;
  const isStream = kind === 'pipe' || type?.isStream === true;
  const isExternal = world.external.has(descriptor.inode);
  if (kind !== 'file' && !isStream && type?.isInternet !== true && !isExternal)
    return isBlocking(descriptor, message) && kind === 'socket'
      ? passWhenReady(descriptor, POLLOUT, Infinity, 0)
      : PASS;
  const bytes = message.bytes();
  if (!thread.isDriver || type?.isInternet === true) world.log.wrote(bytes);
  // While a lock that the whole machine shares is held, the kernel restarts a write to a network setting. The thread
  // would then take an extra step, so the tracer writes for it.
  if (kind === 'file' && descriptor.isInProc && descriptor.path.startsWith('/proc/sys/net/'))
    return sys.write(descriptor.fd, bytes, bytes.length);
  if (kind === 'file') return writeFile(thread, world, descriptor, bytes.length, message);
  if (type?.isInternet === true && !isStream)
    return sendDatagram(thread, world, descriptor, bytes, message.to);
  if (bytes.length === 0 || (descriptor.flags & (constants.O_WRONLY | constants.O_RDWR)) === 0) return PASS;
  if (isExternal) return writeOutside(descriptor, bytes);
  if ((message.hasControl === true && type?.isInternet !== true) || ((message.flags ?? 0) & MSG_OOB) !== 0)
    return isBlocking(descriptor, message) ? passWhenReady(descriptor, POLLOUT, Infinity, 0) : PASS;
  return writeStream(world, descriptor, bytes, message);
}

function isBlocking(descriptor: Descriptor, { flags = 0 }: Pick<Message, 'flags'>): boolean {
  return (flags & MSG_DONTWAIT) === 0 && descriptor.isBlocking;
}

function sendDatagram(
  thread: Thread,
  { network }: World,
  socket: Descriptor,
  bytes: Buffer,
  to?: Buffer,
): Outcome {
  network.ensurePort(socket);
  const address = to !== undefined && to.length >= 16 ? to : peerOf(socket);
  if (address !== undefined && network.isOutside(address)) return -errno.ENETUNREACH;
  const owner = thread.isDriver ? CLIENTS : thread.process.group.name;
  return address !== undefined && network.takeDatagram(socket, bytes, address, owner) ? bytes.length : PASS;
}

/** Waits in real time, so that a slow reader outside the run cannot change the schedule. */
function writeOutside(descriptor: Descriptor, bytes: Buffer): Outcome {
  for (let done = 0; done < bytes.length;) {
    const written = sys.write(descriptor.fd, bytes.subarray(done), bytes.length - done);
    if (written === -errno.EAGAIN) descriptor.isReady(POLLOUT, -1);
    else if (written >= 0) done += written;
    else if (written !== -errno.EINTR) return PASS;
  }
  return bytes.length;
}

function* writeStream(
  world: World,
  stream: Descriptor,
  bytes: Buffer,
  message: Pick<Message, 'flags'>,
): Task {
  let until: number | undefined;
  for (let done = 0; ;) {
    const written = writeSome(world, stream, bytes.subarray(done));
    done += Math.max(0, written);
    if (done === bytes.length) return done;
    if (written > 0) continue;
    // On EPIPE, let the kernel run the call, so that the thread also gets SIGPIPE.
    if (written !== -errno.EAGAIN) return done > 0 ? done : written === -errno.EPIPE ? PASS : written;
    if (!isBlocking(stream, message)) return done > 0 ? done : written;
    until ??= world.clock.after(timeoutOf(stream, 'sendTimeout'));
    const wakeup = yield* untilReady({ descriptors: [[stream, POLLOUT]], until });
    if (wakeup !== 'ready') return done > 0 ? done : wakeup === 'signal' ? PASS : -errno.EAGAIN;
  }
}

function writeSome({ network }: World, stream: Descriptor, bytes: Buffer): number {
  if (stream.kind === 'socket')
    return typeOf(stream).isInternet ? network.sendStream(stream, bytes) : send(stream, bytes);
  return stream.isReady(POLLOUT)
    ? sys.write(stream.fd, bytes, Math.min(bytes.length, PIPE_BUF))
    : -errno.EAGAIN;
}

/** Supports sockets and pipes. For other targets, callers fall back to `read` and `write`. */
function* sendFile(thread: Thread, world: World): Task {
  const [target, source, pointer] = [thread.descriptor(0), thread.descriptor(1), thread.arg(2)];
  if (target === undefined || source === undefined) return -errno.EBADF;
  const isStream = target.kind === 'pipe' || (target.kind === 'socket' && typeOf(target).isStream);
  if (!isStream || source.kind !== 'file' || world.external.has(target.inode)) return -errno.EINVAL;
  const offset =
    pointer === 0 ? sys.lseek(source.fd, 0, SEEK_CUR) : readLong(thread.memory.struct(pointer, 8));
  const bytes = Buffer.allocUnsafe(Math.min(thread.arg(3), MAX_SENDFILE));
  const length = sys.pread(source.fd, bytes, bytes.length, offset);
  if (length <= 0) return length;
  const sent = yield* writeStream(world, target, bytes.subarray(0, length), {});
  if (typeof sent !== 'number' || sent < 0) return sent;
  world.log.wrote(bytes.subarray(0, sent));
  if (pointer === 0) sys.lseek(source.fd, offset + sent, SEEK_SET);
  else thread.memory.write(pointer, longs(offset + sent));
  return sent;
}
