/** Settings of a TCP socket under which no real-time timer or estimate decides when bytes arrive. */
import { sys } from '../../kernel/libc.ts';
import type { Descriptor } from '../descriptors.ts';
import { AF_INET } from './endpoints.ts';
import { IPPROTO_TCP, readIntegerOption, setSocketOption, SOCKET_OPTION } from './sockets.ts';

/** Fixed, because the kernel would size buffers by the measured round-trip time. */
export const SOCKET_BUFFER_BYTES = 4 * 1024 * 1024;
const TCP_CONGESTION = 13;
const RENO = Buffer.from('reno');
const SOCK_STREAM = 1;
const BUFFER_OPTIONS = [SOCKET_OPTION.receiveBuffer, SOCKET_OPTION.sendBuffer];

/** The sizes that a new socket has, and the largest that it can be given. They are the same in all runs of a tracer. */
let bufferLimits: readonly { readonly initial: number; readonly most: number }[] | undefined;

/** Accepted sockets inherit the settings. In a network namespace, most are the defaults already (`main/loopback.ts`). */
export function tuneStream(socket: Descriptor): void {
  setSocketOption(socket, SOCKET_OPTION.noDelay, 1);
  bufferLimits ??= readBufferLimits();
  if (bufferLimits.every(({ initial }) => initial === SOCKET_BUFFER_BYTES)) return;
  sys.setsockopt(socket.fd, IPPROTO_TCP, TCP_CONGESTION, RENO, RENO.length);
  for (const [index, option] of BUFFER_OPTIONS.entries()) {
    const { initial, most } = bufferLimits[index]!;
    // A small fixed send buffer would block programs that the kernel's growing one lets proceed.
    const isUseful = option === SOCKET_OPTION.receiveBuffer || most === SOCKET_BUFFER_BYTES;
    // The kernel doubles the size.
    if (isUseful && readIntegerOption(socket, option) === initial) setSocketOption(socket, option, most / 2);
  }
}

function readBufferLimits(): NonNullable<typeof bufferLimits> {
  const socket = { fd: sys.socket(AF_INET, SOCK_STREAM, 0) };
  const limits = BUFFER_OPTIONS.map((option) => {
    const initial = readIntegerOption(socket, option);
    setSocketOption(socket, option, SOCKET_BUFFER_BYTES / 2);
    return { initial, most: readIntegerOption(socket, option) };
  });
  sys.close(socket.fd);
  return limits;
}
