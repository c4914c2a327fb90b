/** Real addresses, options and sending, on the tracer's copy of a socket. */
import type { Descriptor } from '../descriptors.ts';
import { sys } from '../../kernel/libc.ts';
import { readLong, SECOND } from '../../kernel/memory.ts';
import { AF_INET, AF_INET6 } from './endpoints.ts';

const SOCK_STREAM = 1;
export const SOL_SOCKET = 1;
export const IPPROTO_IP = 0;
export const IPPROTO_TCP = 6;
export const IPPROTO_UDP = 17;
export const IPPROTO_IPV6 = 41;
/** Levels and names. */
export const SOCKET_OPTION = {
  reuseAddress: [SOL_SOCKET, 2],
  type: [SOL_SOCKET, 3],
  error: [SOL_SOCKET, 4],
  broadcast: [SOL_SOCKET, 6],
  sendBuffer: [SOL_SOCKET, 7],
  receiveBuffer: [SOL_SOCKET, 8],
  keepAlive: [SOL_SOCKET, 9],
  reusePort: [SOL_SOCKET, 15],
  receiveTimeout: [SOL_SOCKET, 20],
  sendTimeout: [SOL_SOCKET, 21],
  listens: [SOL_SOCKET, 30],
  protocol: [SOL_SOCKET, 38],
  domain: [SOL_SOCKET, 39],
  multicastLoop: [IPPROTO_IP, 34],
  multicastLoopIpv6: [IPPROTO_IPV6, 19],
  noDelay: [IPPROTO_TCP, 1],
  keepIdle: [IPPROTO_TCP, 4],
  keepInterval: [IPPROTO_TCP, 5],
  keepCount: [IPPROTO_TCP, 6],
  info: [IPPROTO_TCP, 11],
  userTimeout: [IPPROTO_TCP, 18],
  ipv6Only: [IPPROTO_IPV6, 26],
} as const;
export const MSG_DONTWAIT = 0x40;
const MSG_NOSIGNAL = 0x4000;
/** The requests for the number of bytes that are not acknowledged, and of those that are not even sent. */
const SIOCOUTQ = 0x5411;
const SIOCOUTQNSD = 0x894b;
/** The size in bytes above which the kernel may still be delivering a write after the system call has returned. */
const LARGE_WRITE_BYTES = 16 * 1024;
const TCP_CLOSE = 7;
const MAX_YIELDS = 8;
/** Longer than the kernel delays an acknowledgement. */
const MAX_ACKNOWLEDGEMENT_WAIT_MS = 250;

type Socket = Pick<Descriptor, 'fd'>;
type SocketOption = readonly [level: number, name: number];

export interface SocketType {
  readonly family: number;
  /** Whether it is a TCP or UDP socket. */
  readonly isInternet: boolean;
  readonly isStream: boolean;
}

const socketTypeCache = new WeakMap<Descriptor, SocketType>();
const queuedBytes = new Int32Array(1);

export function socketTypeOf(socket: Descriptor): SocketType {
  let type = socketTypeCache.get(socket);
  if (type === undefined) {
    const family = readIntegerOption(socket, SOCKET_OPTION.domain);
    const isInternet =
      (family === AF_INET || family === AF_INET6) &&
      [IPPROTO_TCP, IPPROTO_UDP].includes(readIntegerOption(socket, SOCKET_OPTION.protocol));
    type = { family, isInternet, isStream: readIntegerOption(socket, SOCKET_OPTION.type) === SOCK_STREAM };
    socketTypeCache.set(socket, type);
  }
  return type;
}

export function isInternetSocket(
  descriptor: Descriptor | undefined,
): descriptor is Descriptor & { kind: 'socket' } {
  return descriptor?.kind === 'socket' && socketTypeOf(descriptor).isInternet;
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

/** Unlike reading the socket's error, this leaves the error for the program. */
export const wasReset = (socket: Socket): boolean =>
  readSocketOption(socket, SOCKET_OPTION.info)[0] === TCP_CLOSE;
export const isListening = (socket: Socket): boolean => hasSocketOption(socket, SOCKET_OPTION.listens);
export const hasSocketOption = (socket: Socket, option: SocketOption): boolean =>
  readIntegerOption(socket, option) !== 0;
export const readIntegerOption = (socket: Socket, option: SocketOption): number =>
  readSocketOption(socket, option).readInt32LE();

export function setSocketOption({ fd }: Socket, [level, name]: SocketOption, value: number): void {
  sys.setsockopt(fd, level, name, Int32Array.of(value), 4);
}

/** Returns undefined for a socket that is not connected. */
export function peerAddressOf({ fd }: Socket): Buffer | undefined {
  const address = Buffer.alloc(28);
  const length = Int32Array.of(28);
  return sys.getpeername(fd, address, length) < 0 ? undefined : address.subarray(0, length[0]);
}

export function localAddressOf({ fd }: Socket): Buffer {
  const address = Buffer.alloc(28);
  const length = Int32Array.of(28);
  sys.getsockname(fd, address, length);
  return address.subarray(0, length[0]);
}

/** Resets a connection or abandons an attempt, and clears the resulting error. */
export function disconnect(socket: Socket): void {
  sys.connect(socket.fd, Buffer.alloc(16), 16);
  readSocketOption(socket, SOCKET_OPTION.error);
}

/** Sends without blocking. Returns the number of bytes sent, or a negative error number. */
export function send(socket: Descriptor, bytes: Buffer, to?: Buffer, flags = 0): number {
  const sent = sys.sendto(
    socket.fd,
    bytes,
    bytes.length,
    flags | MSG_DONTWAIT | MSG_NOSIGNAL,
    to ?? null,
    to?.length ?? 0,
  );
  const { isInternet, isStream } = socketTypeOf(socket);
  if (sent > 0 && isInternet && isStream) awaitDelivery(socket, sent);
  return sent;
}

/** Waits in real time until the bytes have arrived. They stay queued only if the receiver's buffer is full. */
export function awaitDelivery(socket: Socket, length: number): void {
  const count = (request: number): number =>
    sys.ioctl(socket.fd, request, queuedBytes) < 0 ? 0 : queuedBytes[0]!;
  for (let yields = 0; length > LARGE_WRITE_BYTES && yields < MAX_YIELDS && count(SIOCOUTQ) > 0; yields++)
    sys.yield();
  // Outside a network namespace, acknowledgements can be delayed, and the sender may be waiting for one.
  for (let waited = 0; waited < MAX_ACKNOWLEDGEMENT_WAIT_MS; waited++) {
    const unsent = count(SIOCOUTQNSD);
    if (unsent === 0 || count(SIOCOUTQ) === unsent) return;
    sys.poll(null, 0, 1);
  }
}

function readSocketOption({ fd }: Socket, [level, name]: SocketOption): Buffer {
  const value = Buffer.alloc(16);
  sys.getsockopt(fd, level, name, value, Int32Array.of(16));
  return value;
}
