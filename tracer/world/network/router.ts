/** Binds and connects the sockets of programs, and decides which sockets a datagram reaches. */
import { CallError, errno, sys } from '../../kernel/libc.ts';
import type { Descriptor } from '../descriptors.ts';
import { Bindings, type Binding, type Route } from './bindings.ts';
import {
  AF_INET,
  ALL_NODES_GROUPS,
  ANY_IPV4,
  ANY_IPV6,
  encodeEndpoint,
  isIpv4,
  isMulticast,
  isWildcard,
  LOOPBACK_IPV4,
  LOOPBACK_IPV6,
  type Endpoint,
} from './endpoints.ts';
import { Layout } from './layout.ts';
import { LoopbackServers } from './loopback-servers.ts';
import { hasSocketOption, peerAddressOf, send, SOCKET_OPTION, socketTypeOf } from './sockets.ts';
import { tuneStream } from './tuning.ts';

/** A route whose first end is a bound socket. */
export interface Path extends Route {
  readonly from: Binding;
}

export class Router {
  readonly layout = new Layout();
  readonly bindings = new Bindings();
  readonly loopbackServers = new LoopbackServers(this.bindings);
  /** The multicast groups that each socket has joined, by its inode. */
  readonly #memberships = new Map<string, { readonly machine: string; readonly groups: Set<string> }>();

  /** Returns the result of `bind`. */
  bind(socket: Descriptor, machine: string, endpoint: Endpoint): number {
    const { host } = endpoint;
    if (this.layout.ownerOf(host, machine) !== machine && !this.layout.isGroup(host, machine))
      return -errno.EADDRNOTAVAIL;
    if (this.bindings.of(socket) !== undefined) return -errno.EINVAL;
    if (socketTypeOf(socket).isStream) tuneStream(socket);
    return this.bindings.bind(socket, machine, endpoint);
  }

  /** Binds a socket that is not bound yet, which the kernel would do with a real address. Throws `CallError`. */
  ensureBound(socket: Descriptor, machine: string): Binding {
    const host = socketTypeOf(socket).family === AF_INET ? ANY_IPV4 : ANY_IPV6;
    const result = this.bindings.of(socket) === undefined ? this.bind(socket, machine, { host, port: 0 }) : 0;
    if (result < 0) throw new CallError(-result);
    return this.bindings.of(socket)!;
  }

  /** Chooses the addresses of traffic from `socket` to `destination`. Throws `CallError`. */
  pathTo(socket: Descriptor, machine: string, { host: given, port }: Endpoint): Path {
    const { layout } = this;
    const from = this.ensureBound(socket, machine);
    const host = isWildcard(given) ? (isIpv4(given) ? LOOPBACK_IPV4 : LOOPBACK_IPV6) : given;
    const bound = from.host!;
    const isSpecific = !isWildcard(bound) && !layout.isGroup(bound, from.machine);
    const isOtherVersion = isIpv4(host) ? from.isIpv6Only || (isSpecific && !isIpv4(bound)) : isIpv4(bound);
    if (isOtherVersion) throw new CallError(errno.ENETUNREACH);
    if (!socketTypeOf(socket).isStream && layout.isBroadcast(host, from.machine))
      if (!hasSocketOption(socket, SOCKET_OPTION.broadcast)) throw new CallError(errno.EACCES);
    const source = isSpecific ? bound : layout.sourceFor(host, from.machine);
    const path = { from, local: { host: source, port: from.port }, peer: { host, port } };
    return socketTypeOf(socket).isStream ? { ...path, serverPort: port } : path;
  }

  /** Returns the machine at the end of a path, or undefined if it leads to a group or out of the run. */
  machineAt({ from, peer }: Path): string | undefined {
    return this.layout.ownerOf(peer.host, from.machine);
  }

  /** Returns the real address to connect to. If the path leads to no machine, nothing is there. */
  open(socket: Descriptor, path: Path): Buffer {
    const { family, isStream } = socketTypeOf(socket);
    const { from, local, peer } = path;
    const machine = this.machineAt(path) ?? '';
    const diverted = isStream ? this.loopbackServers.divert(from.machine, machine, peer) : undefined;
    const to = this.bindings.find(
      machine,
      isStream,
      { ...peer, host: diverted?.host ?? peer.host },
      local.port,
    );

    // Such a server sees its client on localhost, as it expects.
    const shown = diverted && {
      local: { host: to.host!, port: peer.port },
      peer: { host: this.layout.sourceFor(to.host!, machine), port: local.port },
    };
    this.bindings.setRoute(from, to, path);
    if (isStream)
      this.bindings.setRoute(to, from, {
        local: peer,
        peer: local,
        serverPort: peer.port,
        ...(shown && { shown }),
      });
    return encodeEndpoint(to.real, family);
  }

  /** Returns the machines that a datagram reaches. */
  recipients(socket: Descriptor, path: Path): readonly string[] {
    const { from, peer } = path;
    if (!this.layout.isGroup(peer.host, from.machine)) return [this.machineAt(path) ?? []].flat();
    const loopOption = isIpv4(peer.host) ? SOCKET_OPTION.multicastLoop : SOCKET_OPTION.multicastLoopIpv6;
    const loopsBack = !isMulticast(peer.host) || hasSocketOption(socket, loopOption);
    return this.layout.machines.filter((machine) =>
      machine === from.machine ? loopsBack : this.#receivers(machine, path).length > 0,
    );
  }

  /** Sends a datagram to the sockets of one machine. Returns its length, or a negative error number. */
  deliver(socket: Descriptor, bytes: Buffer, path: Path, machine: string, flags = 0): number {
    let result = bytes.length;
    for (const to of this.#receivers(machine, path)) {
      this.bindings.setRoute(to, path.from, { local: path.peer, peer: path.local });
      result = send(socket, bytes, encodeEndpoint(to.real, socketTypeOf(socket).family), flags);
    }
    return result;
  }

  /** Call before a connected UDP socket sends. A peer that was bound anew since `connect` may have another real address. */
  followPeer(socket: Descriptor, path: Path): void {
    const address = this.open(socket, path);
    if (peerAddressOf(socket)?.equals(address) === false) sys.connect(socket.fd, address, address.length);
  }

  /** Returns the result of `setsockopt`. */
  setMembership({ inode }: Descriptor, machine: string, group: string, isMember: boolean): number {
    if (!isMulticast(group)) return -errno.EINVAL;
    const groups = this.#memberships.get(inode)?.groups ?? new Set();
    this.#memberships.set(inode, { machine, groups });
    if (isMember) groups.add(group);
    return isMember || groups.delete(group) ? 0 : -errno.EADDRNOTAVAIL;
  }

  #receivers(machine: string, { from, local, peer }: Path): readonly Binding[] {
    if (!this.layout.isGroup(peer.host, from.machine))
      return [this.bindings.find(machine, false, peer, local.port)];
    const bound = this.bindings.findAll(machine, peer);
    if (!isMulticast(peer.host) || ALL_NODES_GROUPS.includes(peer.host)) return bound;
    // A socket that has joined no group gets the datagrams of every group that its machine is in.
    const isJoined = [...this.#memberships.values()].some(
      (one) => one.machine === machine && one.groups.has(peer.host),
    );
    return bound.filter(({ inode }) => this.#memberships.get(inode)?.groups.has(peer.host) ?? isJoined);
  }
}
