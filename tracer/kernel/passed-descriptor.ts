/** Copies a descriptor of a traced thread where `pidfd_getfd` is refused: the thread is made to send it to the tracer. */
import { syscallNumber } from '../client/syscall-names.ts';
import { DATA_OFFSETS, SHARED_ADDRESS } from './clock-page.ts';
import { errno, mapOwnMemory, sys, throwIfError } from './libc.ts';
import { encodeInts, encodeLongs, type Memory } from './memory.ts';
import type { Tracee } from './tracee.ts';

const SOCKET = syscallNumber('socket');
const SENDMSG = syscallNumber('sendmsg');
const CLOSE = syscallNumber('close');
const AF_UNIX = 1;
const SOCK_DGRAM = 2;
const SOCK_CLOEXEC = 0x80000;
const SOL_SOCKET = 1;
const SCM_RIGHTS = 1;
const MSG_DONTWAIT = 0x40;
const MSG_CMSG_CLOEXEC = 0x40000000;
/** The offsets of a `msghdr`, a control message with one descriptor, and an address that the kernel has chosen. */
const LAYOUT = { control: 56, descriptor: 72, address: 80, size: 88 } as const;
const CONTROL_LENGTH = 20;
const RLIMIT_NOFILE = 7;

const { address: receivedAddress, bytes: receivedBytes } = mapOwnMemory(LAYOUT.size, 'data');
const received = Buffer.from(receivedBytes);

/** Returns the tracer's copy of descriptor `fd`, or a negative error number. The thread must stand at a system call. */
export function receiveDescriptor(thread: Tracee, memory: Memory, fd: number): number {
  const receiver = throwIfError('socket', sys.socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  try {
    const address = Buffer.alloc(LAYOUT.size - LAYOUT.address);
    throwIfError('bind', sys.bind(receiver, Buffer.of(AF_UNIX, 0), 2));
    sys.getsockname(receiver, address, Int32Array.of(address.length));
    const header = SHARED_ADDRESS + DATA_OFFSETS.passedDescriptor;
    memory.write(header, Buffer.concat([encodeMessage(header, address.length, fd), address]));
    const sent = thread.withSideCalls((call) => {
      const sender = openSender(thread.tid, () => call(SOCKET, AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
      if (sender < 0) return sender;
      const result = sender === fd ? -errno.EBADF : call(SENDMSG, sender, header, MSG_DONTWAIT);
      call(CLOSE, sender);
      return result;
    });
    if (sent < 0) return sent;
    encodeMessage(receivedAddress, 0, -errno.EBADF).copy(received);
    throwIfError('recvmsg', sys.recvmsg(receiver, received, MSG_DONTWAIT | MSG_CMSG_CLOEXEC));
    return received.readInt32LE(LAYOUT.descriptor);
  } finally {
    sys.close(receiver);
  }
}

function encodeMessage(at: number, addressLength: number, fd: number): Buffer {
  const controlSize = LAYOUT.address - LAYOUT.control;
  return Buffer.concat([
    encodeLongs(
      at + LAYOUT.address,
      addressLength,
      0,
      0,
      at + LAYOUT.control,
      controlSize,
      0,
      CONTROL_LENGTH,
    ),
    encodeInts(SOL_SOCKET, SCM_RIGHTS, fd, 0),
  ]);
}

/** A program that has used up its descriptors gets its hard limit for a moment. */
function openSender(tid: number, open: () => number): number {
  const first = open();
  if (first !== -errno.EMFILE) return first;
  const limits = Buffer.alloc(16);
  sys.prlimit(tid, RLIMIT_NOFILE, null, limits);
  sys.prlimit(tid, RLIMIT_NOFILE, Buffer.concat([limits.subarray(8), limits.subarray(8)]), null);
  const second = open();
  sys.prlimit(tid, RLIMIT_NOFILE, limits, null);
  return second;
}
