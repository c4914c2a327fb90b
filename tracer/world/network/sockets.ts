/** Socket addresses and options, on the tracer's copy of a socket. */
import type { Descriptor } from '../descriptors.ts';
import { sys } from '../../kernel/libc.ts';
import { readLong, SECOND } from '../../kernel/memory.ts';

const [AF_INET, AF_INET6] = [2, 10];
const SOCK_STREAM = 1;
const SOL_SOCKET = 1;
export const IPPROTO_TCP = 6;
const TCP_NODELAY = 1;
const SOCKET_OPTION = {
  type: 3,
  error: 4,
  receiveTimeout: 20,
  sendTimeout: 21,
  listens: 30,
  domain: 39,
} as const;
export const MSG_DONTWAIT = 0x40;
const MSG_NOSIGNAL = 0x4000;
const SIOCOUTQ = 0x5411;
/**
 * The size in bytes above which the kernel may still be delivering a write to an Internet socket after the system call
 * has returned. The tracer waits for the delivery of such a write (`awaitDelivery`).
 */
const LARGE_WRITE_BYTES = 16 * 1024;
const MAX_YIELDS = 8;
const V4_MAPPED = Buffer.from('00000000000000000000ffff', 'hex');

export interface SocketType {
  readonly isInternet: boolean;
  readonly isStream: boolean;
}

const socketTypeCache = new WeakMap<Descriptor, SocketType>();

export function socketTypeOf(socket: Descriptor): SocketType {
  let type = socketTypeCache.get(socket);
  if (type === undefined) {
    const domain = readSocketOption(socket, SOCKET_OPTION.domain).readInt32LE();
    const isStream = readSocketOption(socket, SOCKET_OPTION.type).readInt32LE() === SOCK_STREAM;
    type = { isInternet: domain === AF_INET || domain === AF_INET6, isStream };
    socketTypeCache.set(socket, type);
  }
  return type;
}

/** Returns the timeout of blocking calls in ns, or Infinity. */
export function readSocketTimeout(
  descriptor: Descriptor,
  direction: 'receiveTimeout' | 'sendTimeout',
): number {
  if (descriptor.kind !== 'socket') return Infinity;
  const value = readSocketOption(descriptor, SOCKET_OPTION[direction]);
  return readLong(value) * SECOND + readLong(value, 8) * 1000 || Infinity;
}

export function isListening(socket: Descriptor): boolean {
  return readSocketOption(socket, SOCKET_OPTION.listens).readInt32LE() !== 0;
}

/** Returns undefined for a socket that is not connected. */
export function peerAddressOf({ fd }: Descriptor): Buffer | undefined {
  const [address, length] = [Buffer.alloc(28), Int32Array.of(28)];
  return sys.getpeername(fd, address, length) < 0 ? undefined : address.subarray(0, length[0]);
}

export function localAddressOf({ fd }: Descriptor): Buffer {
  const [address, length] = [Buffer.alloc(28), Int32Array.of(28)];
  sys.getsockname(fd, address, length);
  return address.subarray(0, length[0]);
}

export function isInternet(address: Buffer): boolean {
  return address.length >= 16 && [AF_INET, AF_INET6].includes(address.readUInt16LE());
}

export const portOf = (address: Buffer): number => address.readUInt16BE(2);

/** Returns the IPv4 address in a `sockaddr`, `0.0.0.0` for any wildcard, and '' for other IPv6 addresses. */
export function hostOf(address: Buffer): string {
  if (address.readUInt16LE() === AF_INET) return address.subarray(4, 8).join('.');
  if (address.subarray(8, 20).equals(V4_MAPPED)) return address.subarray(20, 24).join('.');
  return address.subarray(8, 24).every((byte) => byte === 0) ? '0.0.0.0' : '';
}

export function copyAddressWithHost(address: Buffer, host: string): Buffer {
  const copy = Buffer.from(address);
  copy.set(host.split('.').map(Number), address.readUInt16LE() === AF_INET ? 4 : 20);
  return copy;
}

export function copyAddressWithPort(address: Buffer, port: number): Buffer {
  const copy = Buffer.from(address);
  copy.writeUInt16BE(port, 2);
  return copy;
}

/** Turns off Nagle's algorithm, whose timer runs in real time. */
export function sendAtOnce({ fd }: Descriptor): void {
  sys.setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, Int32Array.of(1), 4);
}

/** Resets a connection or abandons an attempt, and clears the resulting error. */
export function disconnect(socket: Descriptor): void {
  sys.connect(socket.fd, Buffer.alloc(16), 16);
  readSocketOption(socket, SOCKET_OPTION.error);
}

/** Sends without blocking. Returns the number of bytes sent, or a negative error number. */
export function send(socket: Descriptor, bytes: Buffer, to?: Buffer): number {
  const sent = sys.sendto(
    socket.fd,
    bytes,
    bytes.length,
    MSG_DONTWAIT | MSG_NOSIGNAL,
    to ?? null,
    to?.length ?? 0,
  );
  if (sent > LARGE_WRITE_BYTES && socketTypeOf(socket).isInternet) awaitDelivery(socket);
  return sent;
}

/** Gives the kernel's network threads time to finish. Bytes stay queued only if the receiver's buffer is full. */
function awaitDelivery({ fd }: Descriptor): void {
  const queued = new Int32Array(1);
  for (let yields = 0; yields < MAX_YIELDS; yields++) {
    if (sys.ioctl(fd, SIOCOUTQ, queued) < 0 || queued[0] === 0) return;
    sys.yield();
  }
}

function readSocketOption({ fd }: Descriptor, name: number): Buffer {
  const value = Buffer.alloc(16);
  sys.getsockopt(fd, SOL_SOCKET, name, value, Int32Array.of(16));
  return value;
}
