/**
 * The addresses and ports that programs see. The kernel knows none of them: each bound socket really has an address in
 * 127.0.0.0/8 that stands for its `Binding`, with the run's `ReservedPort`. A program can therefore reach only the
 * sockets of its own run, and needs no network namespace.
 */
import { errno, sys } from '../../kernel/libc.ts';
import type { Descriptor } from '../descriptors.ts';
import {
  AF_INET,
  ANY_IPV4,
  ANY_IPV6,
  decodeEndpoint,
  encodeEndpoint,
  isIpv4,
  isWildcard,
  type Endpoint,
} from './endpoints.ts';
import { isInUse, ReservedPort } from './reserved-port.ts';
import {
  hasSocketOption,
  localAddressOf,
  peerAddressOf,
  setSocketOption,
  SOCKET_OPTION,
  socketTypeOf,
} from './sockets.ts';

export const EPHEMERAL_PORTS = { first: 32_768, count: 28_000 } as const;
/** 127.64.0.0, above the loopback addresses that name servers and containers use. */
const FIRST_REAL_ADDRESS = 0x7f400000;

export interface Binding {
  /** The same as long as the run lasts. The other fields are those of the last socket that was bound here. */
  readonly real: Endpoint;
  readonly machine: string;
  readonly port: number;
  /** Undefined until a socket is bound. */
  host: string | undefined;
  inode: string;
  isIpv6Only: boolean;
  reusesPort: boolean;
}

/** The two ends of a connection, or of the last datagram between two sockets, as one of them sees it. */
export interface Route {
  readonly local: Endpoint;
  readonly peer: Endpoint;
  /** For TCP: the port to which the connection was opened. */
  readonly serverPort?: number;
  /** What the program is told instead, if the connection was led to its loopback device. */
  readonly shown?: Route;
}

export class Bindings {
  #reservedPort: ReservedPort | undefined;
  readonly #byRealHost = new Map<string, Binding>();
  /** By machine, protocol and port, in the order of binding. */
  readonly #byPort = new Map<string, Binding[]>();
  /** By the real hosts of the two ends. */
  readonly #routes = new Map<string, Route>();
  readonly #cache = new WeakMap<Descriptor, Binding>();
  #ephemeralCount = 0;

  get reservedPort(): ReservedPort {
    return (this.#reservedPort ??= new ReservedPort());
  }

  get routes(): Iterable<Route> {
    return this.#routes.values();
  }

  /** Returns undefined for a socket that is not bound. */
  of(socket: Descriptor): Binding | undefined {
    const binding = this.#cache.get(socket) ?? this.at(localAddressOf(socket));
    if (binding !== undefined) this.#cache.set(socket, binding);
    return binding;
  }

  /** Takes a real address. */
  at(address: Buffer): Binding | undefined {
    return this.#byRealHost.get(decodeEndpoint(address).host);
  }

  routeBetween(local: Binding | undefined, peer: Binding | undefined): Route | undefined {
    return local && peer && this.#routes.get(`${local.real.host} ${peer.real.host}`);
  }

  /** Returns undefined for a socket that is not connected. */
  routeOf(socket: Descriptor): Route | undefined {
    const peer = peerAddressOf(socket);
    return peer && this.routeBetween(this.of(socket), this.at(peer));
  }

  setRoute(local: Binding, peer: Binding, route: Route): void {
    this.#routes.set(`${local.real.host} ${peer.real.host}`, route);
  }

  /** Returns the result of `bind`. For port 0, it takes the next free port, where the kernel would pick one at random. */
  bind(socket: Descriptor, machine: string, { host, port }: Endpoint): number {
    if (port !== 0) return this.#bindToPort(socket, machine, host, port);
    let result = -errno.EADDRINUSE;
    for (let tries = 0; tries < EPHEMERAL_PORTS.count && result === -errno.EADDRINUSE; tries++) {
      const next = EPHEMERAL_PORTS.first + (this.#ephemeralCount++ % EPHEMERAL_PORTS.count);
      result = this.#bindToPort(socket, machine, host, next, true);
    }
    return result;
  }

  /** Frees the TCP ports of a machine that restarts, although the tracer may keep its old connections open. */
  freeStreamPorts(machine: string): void {
    for (const key of this.#byPort.keys()) if (key.startsWith(`${machine} true `)) this.#byPort.delete(key);
  }

  /** Returns whether another socket keeps this one from listening. */
  isTaken(binding: Binding): boolean {
    return this.#listOf(binding.machine, true, binding.port).some(
      (other) => other !== binding && conflicts(binding, other) && isInUse(other.real, true, true),
    );
  }

  /**
   * Returns where traffic to `destination` goes. If no socket is there, the kernel refuses it at the address returned.
   * `sourcePort` spreads the traffic over sockets that share a port.
   */
  find(machine: string, isStream: boolean, destination: Endpoint, sourcePort: number): Binding {
    const list = this.#listOf(machine, isStream, destination.port);
    const matches = list.filter((binding) => covers(binding, destination.host));
    if (matches.length === 0)
      return list.find(({ host }) => host === undefined) ?? this.#add(list, machine, destination.port);
    const open =
      matches.length === 1 ? matches : matches.filter(({ real }) => isInUse(real, isStream, isStream));
    const specific = open.filter(({ host }) => host === destination.host);
    const best = specific.length > 0 ? specific : open;
    return (best.at(-1)?.reusesPort === true ? best[sourcePort % best.length] : best.at(-1)) ?? matches[0]!;
  }

  /** Returns the TCP sockets at a port that `isWanted` selects, unless they are closed. */
  listeners(machine: string, port: number, isWanted: (binding: Binding) => boolean): readonly Binding[] {
    return this.#listOf(machine, true, port).filter((one) => isWanted(one) && isInUse(one.real, true, true));
  }

  /** Returns the open UDP sockets that could receive a datagram to a multicast or broadcast address. */
  findAll(machine: string, { host, port }: Endpoint): readonly Binding[] {
    return this.#listOf(machine, false, port).filter(
      (binding) => covers(binding, host) && isInUse(binding.real, false, false),
    );
  }

  #bindToPort(socket: Descriptor, machine: string, host: string, port: number, isExclusive = false): number {
    const { family, isStream } = socketTypeOf(socket);
    const wanted = {
      host,
      inode: socket.inode,
      isIpv6Only: family !== AF_INET && hasSocketOption(socket, SOCKET_OPTION.ipv6Only),
      reusesPort: !isExclusive && hasSocketOption(socket, SOCKET_OPTION.reusePort),
    };
    if (wanted.isIpv6Only && isIpv4(host)) return -errno.EINVAL;
    const list = this.#listOf(machine, isStream, port);
    const reusesAddress =
      !isExclusive && list.length > 0 && hasSocketOption(socket, SOCKET_OPTION.reuseAddress);
    if (list.some((other) => conflicts(wanted, other) && isInUse(other.real, isStream, reusesAddress)))
      return -errno.EADDRINUSE;
    const binding =
      list.find(({ real }) => !isInUse(real, isStream, false)) ?? this.#add(list, machine, port);
    // The real address is one of IPv4.
    if (wanted.isIpv6Only) setSocketOption(socket, SOCKET_OPTION.ipv6Only, 0);
    const address = encodeEndpoint(binding.real, family);
    const result = sys.bind(socket.fd, address, address.length);
    if (result < 0) return result;
    list.push(...list.splice(list.indexOf(binding), 1));
    this.#cache.set(socket, Object.assign(binding, wanted));
    return 0;
  }

  #listOf(machine: string, isStream: boolean, port: number): Binding[] {
    const key = `${machine} ${isStream} ${port}`;
    return this.#byPort.getOrInsert(key, []);
  }

  #add(list: Binding[], machine: string, port: number): Binding {
    const address = FIRST_REAL_ADDRESS + this.#byRealHost.size;
    const host = [24, 16, 8, 0].map((shift) => (address >> shift) & 0xff).join('.');
    const real = { host, port: this.reservedPort.number };
    const binding = { real, machine, port, host: undefined, inode: '', isIpv6Only: false, reusesPort: false };
    this.#byRealHost.set(host, binding);
    list.push(binding);
    return binding;
  }
}

type Claim = Pick<Binding, 'host' | 'isIpv6Only' | 'reusesPort'>;

export function covers({ host, isIpv6Only }: Claim, destination: string): boolean {
  if (host === undefined || !isWildcard(host)) return host === destination;
  return isIpv4(destination) ? host === ANY_IPV4 || !isIpv6Only : host === ANY_IPV6;
}

function conflicts(one: Claim, other: Claim): boolean {
  if (one.host === undefined || other.host === undefined || (one.reusesPort && other.reusesPort))
    return false;
  return covers(one, other.host) || covers(other, one.host);
}
