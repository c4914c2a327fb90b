/** Writing and sending. Every byte enters the run's hash. */
import { constants, fstatSync } from 'node:fs';
import { CONTROL_FD, QUIET_CONTROL_FD } from '../../client/protocol.ts';
import { errno, sys } from '../../kernel/libc.ts';
import { encodeInts, totalLength, type Vectors } from '../../kernel/memory.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import { socketTypeOf } from '../../world/network/sockets.ts';
import { PASS_THROUGH, type Outcome, type Task, type Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { trackSentDescriptors } from './descriptors.ts';
import { isDirect, isMisaligned, fileOffsetOf } from './direct.ts';
import { writeFile } from './durability.ts';
import { stepHandler, serveNestedCall, type HandlerTable } from '../handler.ts';
import {
  MMSGHDR_LAYOUT,
  controlMessages,
  readMessageHeader,
  passedDescriptors,
  SENDMSG,
  vectoredBuffers,
  singleBuffer,
  type MessageHeader,
} from '../network/messages.ts';
import { sendDatagram } from '../network/datagrams.ts';
import { answerNetlink } from '../network/interfaces.ts';
import { translateSentMessage } from '../translation/addresses.ts';
import { withTranslation } from '../translation/translation.ts';
import { isBlocking, sendInThread, writeDevice, writeToExternalReader, writeStream } from './streams.ts';

const RWF = { dataSync: 2, sync: 4, noWait: 8, append: 16 } as const;
const MSG_OOB = 1;
const MSG_DONTWAIT = 0x40;
const MSG_FASTOPEN = 0x20000000;
/** A larger non-blocking write exceeds the default buffer of a pipe or a local socket, so it is usually partial. */
const LARGE_WRITE_BYTES = 256 * 1024;

interface Message extends MessageHeader {
  /** The flags of `send`. */
  readonly flags?: number;
  /** The position in a file. Defaults to the current one. */
  readonly offset?: number;
  readonly isSynced?: boolean;
}

const messageSender = withTranslation(stepHandler(sendMessage), translateSentMessage);

const isControl = (fd: number): boolean => fd === CONTROL_FD || fd === QUIET_CONTROL_FD;

export const writeCalls: HandlerTable = {
  write: {
    handle: (thread, world) =>
      isControl(thread.intArg(0)) && world.control !== undefined && thread.isDriver
        ? world.control.request(readVectoredBytes(thread, singleBuffer(thread)))
        : write(thread, world, { vectors: singleBuffer(thread) }),
    isQuiet: (thread) => thread.isDriver && thread.intArg(0) === QUIET_CONTROL_FD,
  },
  writev: stepHandler((thread, world) => write(thread, world, { vectors: vectoredBuffers(thread) })),
  pwrite64: stepHandler((thread, world) =>
    write(thread, world, { vectors: singleBuffer(thread), offset: thread.arg(3) }),
  ),
  pwritev: stepHandler((thread, world) =>
    write(thread, world, { vectors: vectoredBuffers(thread), offset: thread.arg(3) }),
  ),
  pwritev2: stepHandler(writeWithFlags),
  sendto: stepHandler((thread, world) =>
    send(thread, world, {
      vectors: singleBuffer(thread),
      flags: thread.intArg(3),
      name: thread.arg(4),
      nameLength: thread.intArg(5),
    }),
  ),
  sendmsg: messageSender,
  sendmmsg: stepHandler(function* (thread, world) {
    const count = Math.min(thread.intArg(2) >>> 0, MMSGHDR_LAYOUT.maxCount);
    for (let done = 0; done < count; done++) {
      const header = thread.arg(1) + done * MMSGHDR_LAYOUT.size;
      const sent = yield* serveNestedCall(thread, SENDMSG, { 1: header, 2: thread.intArg(3) }, () =>
        messageSender.handle(thread, world),
      );
      if (sent < 0) return done > 0 ? done : sent;
      thread.memory.store(header + MMSGHDR_LAYOUT.result, encodeInts(sent));
    }
    return count === 0 ? PASS_THROUGH : count;
  }),
};

/** Serves `pwritev2`. */
export function writeWithFlags(thread: Thread, world: World): Outcome | Task {
  const file = thread.descriptor(0);
  const flags = thread.intArg(5);
  const appends = (flags & RWF.append) !== 0 && file?.kind === 'file';
  return write(thread, world, {
    vectors: vectoredBuffers(thread),
    flags: (flags & RWF.noWait) === 0 ? 0 : MSG_DONTWAIT,
    isSynced: (flags & (RWF.dataSync | RWF.sync)) !== 0,
    ...((appends || thread.arg(3) !== -1) && { offset: appends ? fstatSync(file.fd).size : thread.arg(3) }),
  });
}

function sendMessage(thread: Thread, world: World): Outcome | Task {
  if (thread.descriptor(0)?.kind !== 'socket') return PASS_THROUGH;
  const envelope = readMessageHeader(thread, thread.arg(1));
  if (envelope.controlLength !== 0)
    trackSentDescriptors(thread.process, world, passedDescriptors(controlMessages(thread, envelope)));
  return send(thread, world, { ...envelope, flags: thread.intArg(2) });
}

function send(thread: Thread, world: World, message: Message): Outcome | Task {
  return thread.descriptor(0)?.kind === 'socket' ? write(thread, world, message) : PASS_THROUGH;
}

function readVectoredBytes({ memory }: Thread, vectors: Vectors): Buffer {
  const parts = vectors.map(([address, length]) => memory.loadReadablePrefix(address, length));
  const end = parts.findIndex((part, index) => part.length < vectors[index]![1]);
  return parts.length === 1 ? parts[0]! : Buffer.concat(end < 0 ? parts : parts.slice(0, end + 1));
}

function write(thread: Thread, world: World, message: Message): Outcome | Task {
  const descriptor = thread.descriptor(0);
  if (descriptor === undefined || (thread.isDriver && descriptor.kind === 'file')) return PASS_THROUGH;
  const { kind } = descriptor;
  if (kind === 'file' ? (message.offset ?? 0) < 0 : message.offset !== undefined) return PASS_THROUGH;
  const isExternal = world.externalInodes.has(descriptor.inode);
  if (!isExternal && (kind === 'other' || kind === 'random' || kind === 'folder'))
    return writeDevice(thread, world, descriptor);
  const isInternet = kind === 'socket' && socketTypeOf(descriptor).isInternet;
  if (!isInternet && !isExternal && !thread.isDriver && isLikelyPartial(descriptor, message))
    return writePartially(thread, world, message.vectors);
  const bytes = readVectoredBytes(thread, message.vectors);
  // Other datagrams include netlink requests, which contain ids that the machine has chosen.
  const isHashed = kind !== 'socket' || socketTypeOf(descriptor).isStream;
  if (isInternet || (isHashed && !thread.isDriver)) world.log.hashWrittenBytes(bytes);
  if (!isInternet) world.refusals.onWrite(thread.process, bytes);
  if (kind === 'file') return writeRegularFile(thread, world, descriptor, bytes, message);
  if (isExternal) return writeToExternalReader(descriptor, bytes);
  if (kind === 'socket') return writeSocket(thread, world, descriptor, bytes, message);
  return bytes.length === 0 ? PASS_THROUGH : writeStream(thread, world, descriptor, bytes, message.flags);
}

function isLikelyPartial(target: Descriptor, { vectors, flags = 0 }: Message): boolean {
  if (totalLength(vectors) <= LARGE_WRITE_BYTES || isBlocking(target, flags)) return false;
  return target.kind === 'pipe' || (target.kind === 'socket' && socketTypeOf(target).isStream);
}

/** Reads only the bytes that the kernel has taken. The program offers the rest again, so reading all would be quadratic. */
function writePartially(thread: Thread, { log }: World, vectors: Vectors): number {
  const written = thread.execute();
  let remaining = written;
  for (const [address, length] of vectors) {
    if (remaining <= 0) break;
    log.hashWrittenBytes(thread.memory.loadReadablePrefix(address, Math.min(length, remaining)));
    remaining -= length;
  }
  return written;
}

function writeRegularFile(
  thread: Thread,
  world: World,
  file: Descriptor,
  bytes: Buffer,
  message: Message,
): Outcome | Task {
  // While a lock that the whole machine shares is held, the kernel restarts a write to a network setting. The thread
  // would then take an extra step, so the tracer writes for it.
  if (file.isInProc && file.path.startsWith('/proc/sys/net/')) return sys.write(file.fd, bytes, bytes.length);
  if (bytes.length === 0 || !file.isWritable) return PASS_THROUGH;
  if (isDirect(file)) {
    const offset =
      (file.flags & constants.O_APPEND) === 0
        ? (message.offset ?? fileOffsetOf(file))
        : fstatSync(file.fd).size;
    if (isMisaligned(message.vectors, offset)) return -errno.EINVAL;
  }
  return writeFile(thread, world, file, bytes, message);
}

function writeSocket(
  thread: Thread,
  world: World,
  socket: Descriptor,
  bytes: Buffer,
  message: Message,
): Outcome | Task {
  const { isInternet, isStream } = socketTypeOf(socket);
  const { flags = 0, controlLength = 0 } = message;
  if (isInternet && !isStream) return sendDatagram(thread, world, socket, bytes, message);
  if (world.network.localNames.netlinkPorts.has(socket.inode))
    return answerNetlink(thread, world, socket, bytes);
  // The kernel would connect to the real address.
  if (isInternet && (flags & MSG_FASTOPEN) !== 0) return -errno.EOPNOTSUPP;
  if (isStream && bytes.length === 0) return PASS_THROUGH;
  if ((flags & MSG_OOB) === 0 && world.holds?.lateCalls?.sendLate(thread, socket, bytes) === true)
    return bytes.length;
  // A local socket records who has sent each message, so the tracer sends only for the driver, which is faster.
  const mayStandIn = isInternet || (thread.isDriver && isStream && controlLength === 0);
  return mayStandIn && (flags & MSG_OOB) === 0
    ? writeStream(thread, world, socket, bytes, flags)
    : sendInThread(thread, world, socket, message, flags);
}
