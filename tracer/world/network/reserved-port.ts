/**
 * The one real port that all sockets of a run use, each on a loopback address of its own. The tracer keeps the port
 * bound on 127.0.0.1, so that no other process, and no other run, gets it or listens on it for all addresses.
 */
import { errno, sys, throwIfError } from '../../kernel/libc.ts';
import {
  AF_INET,
  ANY_IPV4,
  decodeEndpoint,
  encodeEndpoint,
  LOOPBACK_IPV4,
  type Endpoint,
} from './endpoints.ts';
import { localAddressOf, setSocketOption, SOCKET_OPTION } from './sockets.ts';

const STREAM = 1;
const DATAGRAM = 2;
const CLOSE_ON_EXEC = 0x80000;
const MAX_ATTEMPTS = 100;

export class ReservedPort {
  readonly number: number;
  /** The TCP socket on 127.0.0.1. The run's end closes it. */
  readonly #holder: number;
  #isBlackhole = false;

  constructor() {
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      // For the wildcard, the kernel picks a port that is free on every address, also of the remains of connections.
      const finder = throwIfError('bind', openBound({ host: ANY_IPV4, port: 0 }, true));
      const { port } = decodeEndpoint(localAddressOf({ fd: finder }));
      sys.close(finder);
      if (isInUse({ host: ANY_IPV4, port }, false, false)) continue;
      const holders = [true, false].map((isStream) => openBound({ host: LOOPBACK_IPV4, port }, isStream));
      if (holders.every((fd) => fd >= 0)) {
        this.number = port;
        this.#holder = holders[0]!;
        return;
      }
      for (const fd of holders) sys.close(fd);
    }
    throw new Error('no port of the loopback device is free');
  }

  /** Returns an address at which attempts to connect get no answer: a listener whose queue is full. */
  blackhole(): Endpoint {
    const endpoint = { host: LOOPBACK_IPV4, port: this.number };
    if (this.#isBlackhole) return endpoint;
    this.#isBlackhole = true;
    throwIfError('listen', sys.listen(this.#holder, 0));
    const filler = sys.socket(AF_INET, STREAM | CLOSE_ON_EXEC, 0);
    const address = encodeEndpoint(endpoint, AF_INET);
    const result = sys.connect(filler, address, address.length);
    // If a signal interrupts the call, the kernel still completes the connection.
    if (result !== -errno.EINTR) throwIfError('connect', result);
    return endpoint;
  }
}

/** Returns whether a real address conflicts with a new socket that does or does not have SO_REUSEADDR. */
export function isInUse(endpoint: Endpoint, isStream: boolean, reusesAddress: boolean): boolean {
  const fd = openBound(endpoint, isStream, reusesAddress);
  if (fd >= 0) sys.close(fd);
  return fd === -errno.EADDRINUSE;
}

/** Returns a new socket, or a negative error number. */
function openBound(endpoint: Endpoint, isStream: boolean, reusesAddress = false): number {
  const fd = throwIfError('socket', sys.socket(AF_INET, (isStream ? STREAM : DATAGRAM) | CLOSE_ON_EXEC, 0));
  if (reusesAddress) setSocketOption({ fd }, SOCKET_OPTION.reuseAddress, 1);
  const address = encodeEndpoint(endpoint, AF_INET);
  const result = sys.bind(fd, address, address.length);
  if (result < 0) sys.close(fd);
  return result < 0 ? result : fd;
}
