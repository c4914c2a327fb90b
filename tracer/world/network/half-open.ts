/**
 * The connections of a machine that has lost power. The tracer keeps the dead end of each open, so that the kernel tells the
 * peer nothing. It resets the connection when a real peer would learn of the loss:
 *
 * - the peer has sent data or a keepalive probe, and the machine is back and reachable;
 * - or the peer's data or probes have gone unanswered for as long as its socket allows.
 */
import { readdirSync } from 'node:fs';
import { sys } from '../../kernel/libc.ts';
import { MILLISECOND, type Clock } from '../clock.ts';
import type { Descriptor } from '../descriptors.ts';
import type { Process } from '../thread.ts';
import type { Timers } from '../timers.ts';
import { decodeEndpoint } from './endpoints.ts';
import type { Outbox } from './outbox.ts';
import {
  disconnect,
  hasSocketOption,
  isInternetSocket,
  localAddressOf,
  MSG_DONTWAIT,
  peerAddressOf,
  readIntegerOption,
  SOCKET_OPTION,
  socketTypeOf,
} from './sockets.ts';

/** Divides a second, which is the unit of the keepalive options. */
const CHECK_INTERVAL_MS = 20;
/** How long Linux resends data by default; see `tcp_retries2` in the kernel's ip-sysctl documentation. */
const RESEND_LIMIT_MS = 924_600;
const discarded = Buffer.alloc(64 * 1024);

interface Peer {
  /** Undefined if no process of the peer has the socket. */
  readonly socket: Descriptor | undefined;
  readonly reachesMachine: () => boolean;
}

/** Returns the TCP sockets of a process, including those that it has not used yet. */
export function streamSocketsOf({ pid, descriptors }: Process): Descriptor[] {
  const numbers = new Set(descriptors.copiesByFd.keys());
  try {
    for (const name of readdirSync(`/proc/${pid}/fd`)) numbers.add(Number(name));
  } catch {
    // The process is ending, or hides its descriptors.
  }
  return [...numbers]
    .sort((a, b) => a - b)
    .map((number) => descriptors.get(number))
    .filter(isInternetSocket)
    .filter((socket) => socketTypeOf(socket).isStream);
}

/** Names a connection alike at both of its ends. */
export function connectionKey(socket: Descriptor): string {
  return [localAddressOf(socket), peerAddressOf(socket)]
    .map((address) => address && decodeEndpoint(address).host)
    .sort()
    .join();
}

/** Returns a function that stops watching the connection. */
export function keepHalfOpen(socket: Descriptor, peer: Peer, clock: Clock, timers: Timers): () => void {
  const deadEnd = socket.duplicate();
  // What has arrived so far was acknowledged, so the peer does not send it again.
  while (sys.recvfrom(deadEnd.fd, discarded, discarded.length, MSG_DONTWAIT, null, null) > 0);
  let silentMs = 0;
  let unansweredMs = 0;
  let cancelTimer: (() => void) | undefined;
  const check = (): void => {
    if (deadEnd.isReady()) unansweredMs += CHECK_INTERVAL_MS;
    if (unansweredMs > 0 ? endsAfterData(peer, unansweredMs) : endsAfterProbe(peer, silentMs)) {
      disconnect(deadEnd);
      return deadEnd.close();
    }
    silentMs += CHECK_INTERVAL_MS;
    cancelTimer = timers.set(clock.deadlineAfter(CHECK_INTERVAL_MS * MILLISECOND), check);
  };
  check();
  return () => cancelTimer?.();
}

/**
 * Calls `onTimeout` when the socket of a connection that the network has forgotten gives up on its data or its probes.
 * Returns a function that stops watching it.
 */
export function awaitTimeout(
  outbox: Outbox,
  clock: Clock,
  timers: Timers,
  onTimeout: () => void,
): () => void {
  const { socket } = outbox;
  const end = { socket, reachesMachine: (): boolean => false };
  let silentMs = 0;
  let unansweredMs = 0;
  let cancelTimer: (() => void) | undefined;
  const check = (): void => {
    if (socket.fd < 0) return;
    if (outbox.hasData ? endsAfterData(end, unansweredMs) : endsAfterProbe(end, silentMs)) return onTimeout();
    if (outbox.hasData) unansweredMs += 1000;
    silentMs += 1000;
    cancelTimer = timers.set(clock.deadlineAfter(1000 * MILLISECOND), check);
  };
  check();
  return () => cancelTimer?.();
}

function endsAfterData({ socket, reachesMachine }: Peer, unansweredMs: number): boolean {
  const limit = socket && readIntegerOption(socket, SOCKET_OPTION.userTimeout);
  return reachesMachine() || unansweredMs >= (limit || RESEND_LIMIT_MS);
}

function endsAfterProbe({ socket, reachesMachine }: Peer, silentMs: number): boolean {
  if (socket === undefined || silentMs % 1000 !== 0 || !hasSocketOption(socket, SOCKET_OPTION.keepAlive))
    return false;
  const sinceFirstProbe = silentMs / 1000 - readIntegerOption(socket, SOCKET_OPTION.keepIdle);
  const earlierProbes = sinceFirstProbe / readIntegerOption(socket, SOCKET_OPTION.keepInterval);
  if (earlierProbes < 0 || !Number.isInteger(earlierProbes)) return false;
  if (reachesMachine()) return true;
  const limit = readIntegerOption(socket, SOCKET_OPTION.userTimeout);
  return limit > 0
    ? earlierProbes > 0 && silentMs >= limit
    : earlierProbes >= readIntegerOption(socket, SOCKET_OPTION.keepCount);
}
