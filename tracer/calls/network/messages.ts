/** The arguments that the calls for sending and receiving share: buffers, addresses and control messages. */
import { syscallNumber } from '../../client/syscall-names.ts';
import { CallError, errno, sys } from '../../kernel/libc.ts';
import { totalLength, encodeLongs, readLong, type Vectors } from '../../kernel/memory.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import { MSG_DONTWAIT } from '../../world/network/sockets.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';

export const SENDMSG = syscallNumber('sendmsg');
export const RECVMSG = syscallNumber('recvmsg');
/** Offsets in `msghdr`, and its size. */
export const MSGHDR_LAYOUT = {
  nameLength: 8,
  vectors: 16,
  count: 24,
  control: 32,
  controlLength: 40,
  flags: 48,
  size: 56,
} as const;
/** The size of `mmsghdr`, and the offset of its result. */
export const MMSGHDR_LAYOUT = { size: 64, result: 56, maxCount: 1024 } as const;
/** The most bytes that the tracer supplies per call. The kernel, too, returns fewer than a very large request asks for. */
export const MAX_READ_BYTES = 1 << 24;
const MAX_VECTORS = 1024;
/** How many buffers fit into the space that the tracer can lend. */
const MAX_SCRATCH_VECTORS = 128;
const MAX_CONTROL_BYTES = 65_536;
const CONTROL_HEADER_SIZE = 16;
const SOL_SOCKET = 1;
const SCM_RIGHTS = 1;
export const SCM_CREDENTIALS = 2;

/** A `msghdr`, or the same information from the arguments of another call. */
export interface MessageHeader {
  readonly vectors: Vectors;
  readonly name?: number;
  readonly nameLength?: number;
  readonly control?: number;
  readonly controlLength?: number;
}

export interface ControlMessage {
  readonly type: number;
  /** Where `data` lies in the program. */
  readonly address: number;
  readonly data: Buffer;
}

/** The buffer in the second and third argument, as of `read`. */
export function singleBuffer(thread: Thread): Vectors {
  if (thread.arg(2) < 0) throw new CallError(errno.EFAULT);
  return [[thread.arg(1), thread.arg(2)]];
}

/** The buffers in the second and third argument, as of `readv`. */
export function vectoredBuffers(thread: Thread): Vectors {
  return thread.memory.readIoVectors(thread.arg(1), thread.intArg(2));
}

export function readMessageHeader({ memory }: Thread, address: number): Required<MessageHeader> {
  const header = memory.load(address, MSGHDR_LAYOUT.size);
  const count = readLong(header, MSGHDR_LAYOUT.count);
  if (count < 0 || count > MAX_VECTORS) throw new CallError(errno.EMSGSIZE);
  return {
    vectors: memory.readIoVectors(readLong(header, MSGHDR_LAYOUT.vectors), count),
    name: readLong(header),
    nameLength: header.readInt32LE(MSGHDR_LAYOUT.nameLength),
    control: readLong(header, MSGHDR_LAYOUT.control),
    controlLength: readLong(header, MSGHDR_LAYOUT.controlLength),
  };
}

/**
 * Lets the thread send or receive, without blocking, the part of a message that follows its first `transferredBytes` bytes. Returns
 * the result, and the address of the `msghdr` that was used.
 */
export function transferMessageRemainder(
  thread: Thread,
  { clock }: World,
  syscall: number,
  { vectors, name = 0, nameLength = 0, control = 0, controlLength = 0 }: MessageHeader,
  { transferredBytes, flags }: { readonly transferredBytes: number; readonly flags: number },
): readonly [result: number, header: number] {
  const rest: number[] = [];
  let skipped = transferredBytes;
  for (const [address, length] of vectors) {
    if (length > skipped && rest.length < MAX_SCRATCH_VECTORS * 2)
      rest.push(address + skipped, length - skipped);
    skipped = Math.max(0, skipped - length);
  }
  const list = clock.placeInSharedPage(encodeLongs(...rest), MSGHDR_LAYOUT.size);
  const header = clock.placeInSharedPage(
    encodeLongs(name, nameLength, list, rest.length / 2, control, controlLength, 0),
  );
  return [thread.execute({ 1: header, 2: flags | MSG_DONTWAIT }, syscall), header];
}

/** Reads on behalf of a thread whose descriptor was closed while it waited. */
export function readOnBehalfOf({ memory }: Thread, { fd }: Descriptor, vectors: Vectors): number {
  const bytes = Buffer.allocUnsafe(Math.min(totalLength(vectors), MAX_READ_BYTES));
  const length = sys.read(fd, bytes, bytes.length);
  return length < 0 ? length : memory.scatter(vectors, bytes.subarray(0, length));
}

/** Returns the control messages of one level. */
export function controlMessages(
  { memory }: Thread,
  { control = 0, controlLength = 0 }: MessageHeader,
  level = SOL_SOCKET,
): ControlMessage[] {
  if (controlLength === 0) return [];
  const bytes = memory.read(control, Math.min(controlLength, MAX_CONTROL_BYTES));
  const messages: ControlMessage[] = [];
  for (let at = 0; at + CONTROL_HEADER_SIZE <= bytes.length;) {
    const length = readLong(bytes, at);
    if (length < CONTROL_HEADER_SIZE) break;
    const data = bytes.subarray(at + CONTROL_HEADER_SIZE, at + length);
    if (bytes.readInt32LE(at + 8) === level)
      messages.push({ type: bytes.readInt32LE(at + 12), address: control + at + CONTROL_HEADER_SIZE, data });
    at += Math.ceil(length / 8) * 8;
  }
  return messages;
}

/** Returns the descriptors that control messages pass. */
export function passedDescriptors(messages: readonly ControlMessage[]): number[] {
  return messages.flatMap(({ type, data }) =>
    type === SCM_RIGHTS
      ? Array.from({ length: data.length >> 2 }, (_, index) => data.readInt32LE(index * 4))
      : [],
  );
}
