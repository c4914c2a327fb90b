/** Where system calls take or return the address of a socket. See `world/network/bindings.ts` and `local-names.ts`. */
import { constants } from 'node:fs';
import { CallError, errno } from '../../kernel/libc.ts';
import { encodeInts, encodeLongs } from '../../kernel/memory.ts';
import { AF_NETLINK } from '../../kernel/netlink.ts';
import type { ArgumentChanges } from '../../kernel/tracee.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import type { Route } from '../../world/network/bindings.ts';
import {
  AF_INET,
  AF_UNIX,
  decodeEndpoint,
  encodeEndpoint,
  encodeHost,
  isLoopback,
  MIN_ADDRESS_LENGTH,
  type Endpoint,
} from '../../world/network/endpoints.ts';
import { IPPROTO_IP, IPPROTO_IPV6, socketTypeOf } from '../../world/network/sockets.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { resolvePath, statLocation, type FileStat } from '../files/paths.ts';
import { controlMessages, MSGHDR_LAYOUT, readMessageHeader } from '../network/messages.ts';
import { realPath, shownPath } from './paths.ts';
import type { Translation, Translator, TranslatorTable } from './translation.ts';

/** Where a replaced address and `msghdr` lie in the shared page, behind what handlers use. */
const SCRATCH = { address: 3200, header: 3400 } as const;
const MAX_ADDRESS_LENGTH = 128;
const MAX_UNIX_ADDRESS_LENGTH = 110;
const IP_PKTINFO = 8;
const IPV6_PKTINFO = 50;

export const addressTranslators: TranslatorTable = {
  bind: (thread, world) => replaceLocalAddress(thread, world, 1, true),
  connect: (thread, world) => replaceLocalAddress(thread, world, 1, false),
  sendto: (thread, world) => replaceLocalAddress(thread, world, 4, false),
  getsockname: (thread, world) => showAddress(thread, world, thread.arg(1), thread.arg(2), 'local'),
  'getpeername accept accept4': (thread, world) =>
    showAddress(thread, world, thread.arg(1), thread.arg(2), 'peer'),
  recvfrom: (thread, world) => showAddress(thread, world, thread.arg(4), thread.arg(5), 'peer'),
};

/** For `sendmsg`, which `sendmmsg` also makes. */
export const translateSentMessage: Translator = (thread, world) => {
  const header = isUnixSocket(thread.descriptor(0), world)
    ? thread.memory.load(thread.arg(1), MSGHDR_LAYOUT.size)
    : undefined;
  const given = header && readMessageHeader(thread, thread.arg(1));
  const address = given && realLocalAddress(thread, world, given.name, given.nameLength, false);
  if (header === undefined || address === undefined) return undefined;
  return withPlacedArguments(() => {
    encodeLongs(world.clock.placeInSharedPage(address, SCRATCH.address), address.length).copy(header);
    return { 1: world.clock.placeInSharedPage(header, SCRATCH.header) };
  });
};

/** For `recvmsg`, which `recvmmsg` also makes. */
export const translateReceivedMessage: Translator = (thread, world) => {
  if (thread.descriptor(0)?.kind !== 'socket') return undefined;
  const header = thread.arg(1);
  return showAddress(
    thread,
    world,
    readMessageHeader(thread, header).name,
    header + MSGHDR_LAYOUT.nameLength,
    'peer',
    ({ local }) => {
      const message = readMessageHeader(thread, header);
      const device = encodeInts(isLoopback(local.host) ? 1 : 2);
      const own = addressOfMachine(thread, world, local.host);
      for (const { type, address, data } of controlMessages(thread, message, IPPROTO_IP))
        if (type === IP_PKTINFO)
          thread.memory.store(
            address,
            Buffer.concat([device, encodeHost(own, AF_INET), encodeHost(local.host, AF_INET)], data.length),
          );
      for (const { type, address, data } of controlMessages(thread, message, IPPROTO_IPV6))
        if (type === IPV6_PKTINFO)
          thread.memory.store(address, Buffer.concat([encodeHost(local.host, 0), device], data.length));
    },
  );
};

function addressOfMachine(
  { process }: Thread,
  {
    network: {
      router: { layout },
    },
  }: World,
  destination: string,
): string {
  return layout.sourceFor(destination, layout.machineOf(process.group));
}

/** Reads an address that a program gives for a TCP or UDP socket. Throws `CallError`. */
export function readEndpoint(
  { memory }: Thread,
  socket: Descriptor,
  pointer: number,
  length: number,
  side: 'local' | 'peer' = 'peer',
): Endpoint {
  if (length < 2 || length > MAX_ADDRESS_LENGTH) throw new CallError(errno.EINVAL);
  const address = memory.load(pointer, length);
  const { family, isStream } = socketTypeOf(socket);
  // Old programs leave out the family. A UDP socket of IPv6 also takes peers of IPv4.
  const given = address.readUInt16LE() || family;
  const expected = given === AF_INET && !isStream && side === 'peer' ? given : family;
  if (length < MIN_ADDRESS_LENGTH[expected]!) throw new CallError(errno.EINVAL);
  if (given !== expected) throw new CallError(errno.EAFNOSUPPORT);
  return decodeEndpoint(address, given);
}

function isUnixSocket(socket: Descriptor | undefined, { network }: World): boolean {
  return (
    socket?.kind === 'socket' &&
    socketTypeOf(socket).family === AF_UNIX &&
    !network.localNames.netlinkPorts.has(socket.inode)
  );
}

function withPlacedArguments(place: () => ArgumentChanges): Translation {
  return { args: place(), prepare: () => void place() };
}

/** The address is argument `index`, and its length the next one. */
function replaceLocalAddress(
  thread: Thread,
  world: World,
  index: 1 | 4,
  isBinding: boolean,
): Translation | undefined {
  if (thread.arg(index) === 0 || !isUnixSocket(thread.descriptor(0), world)) return undefined;
  const address = realLocalAddress(thread, world, thread.arg(index), thread.intArg(index + 1), isBinding);
  if (address === undefined) return undefined;
  return {
    ...withPlacedArguments(() => ({
      [index]: world.clock.placeInSharedPage(address, SCRATCH.address),
      [index + 1]: address.length,
    })),
    finish(result) {
      const file =
        isBinding && result === 0 && address[2] !== 0 ? statSocketFile(thread, world, address) : undefined;
      if (file !== undefined) world.network.localNames.ownFiles.add(file.inode);
      return result;
    },
  };
}

/** Returns undefined for an address that the kernel rejects. Throws `CallError` for a socket outside the run. */
function realLocalAddress(
  thread: Thread,
  world: World,
  pointer: number,
  length: number,
  isBinding: boolean,
): Buffer | undefined {
  const { localNames, router } = world.network;
  if (pointer === 0 || length < (isBinding ? 2 : 3) || length > MAX_UNIX_ADDRESS_LENGTH) return undefined;
  const given = thread.memory.load(pointer, length);
  if (given.readUInt16LE() !== AF_UNIX) return undefined;
  if (length === 2 || given[2] === 0)
    return localNames.real(
      router.layout.machineOf(thread.process.group),
      length === 2 ? localNames.nextAutomatic() : given,
    );
  const path = unixPathOf(given);
  const real = path.startsWith('/') ? realPath(thread, world, path) : path;
  const address = real === path ? given : encodeUnixAddress(real);
  if (address.length > MAX_UNIX_ADDRESS_LENGTH) throw new CallError(errno.ENAMETOOLONG);
  const file = isBinding || thread.isDriver ? undefined : statSocketFile(thread, world, address);
  if (file?.type === constants.S_IFSOCK && !localNames.ownFiles.has(file.inode))
    throw new CallError(errno.ECONNREFUSED);
  return address;
}

const unixPathOf = (address: Buffer): string => address.toString('utf8', 2).split('\0')[0]!;
const encodeUnixAddress = (path: string): Buffer =>
  Buffer.concat([Buffer.of(AF_UNIX, 0), Buffer.from(`${path}\0`)]);

function statSocketFile(thread: Thread, { clock }: World, address: Buffer): FileStat | undefined {
  const path = clock.placeInSharedPage(Buffer.concat([address.subarray(2), Buffer.of(0)]), SCRATCH.address);
  const restore = thread.replaceCall(thread.syscall, { 0: path });
  const location = resolvePath(thread, { path: 0 });
  restore();
  return statLocation(location);
}

/** Replaces the real address that the call stores at `pointer`, and its length at `lengthPointer`. */
function showAddress(
  thread: Thread,
  world: World,
  pointer: number,
  lengthPointer: number,
  end: 'local' | 'peer',
  onRoute?: (route: Route) => void,
): Translation | undefined {
  const socket = pointer === 0 ? undefined : thread.descriptor(0);
  const { memory } = thread;
  if (socket?.kind !== 'socket') return undefined;
  const capacity = memory.readStruct(lengthPointer, 4).readInt32LE();
  return {
    finish(result) {
      const length = result < 0 || socket.isDetached ? 0 : memory.load(lengthPointer, 4).readInt32LE();
      if (length <= 2) return result;
      const stored = memory.load(pointer, Math.min(length, capacity));
      const shown = shownAddress(thread, world, socket, Buffer.concat([stored], length), end, onRoute);
      memory.store(pointer, Buffer.concat([shown], Math.max(shown.length, length)).subarray(0, capacity));
      memory.store(lengthPointer, encodeInts(shown.length));
      return result;
    },
  };
}

function shownAddress(
  thread: Thread,
  world: World,
  socket: Descriptor,
  real: Buffer,
  end: 'local' | 'peer',
  onRoute: ((route: Route) => void) | undefined,
): Buffer {
  const {
    localNames,
    router: { bindings },
  } = world.network;
  const { family, isInternet } = socketTypeOf(socket);
  const netlinkPort = localNames.netlinkPorts.get(socket.inode);
  if (netlinkPort !== undefined) return encodeInts(AF_NETLINK, end === 'local' ? netlinkPort : 0, 0);
  if (family === AF_UNIX)
    return real[2] === 0
      ? localNames.shown(real)
      : encodeUnixAddress(shownPath(thread, world, unixPathOf(real)));
  if (!isInternet) return real;
  const binding = bindings.of(socket);
  if (binding === undefined) return real;
  const route =
    end === 'local' ? bindings.routeOf(socket) : bindings.routeBetween(binding, bindings.at(real));
  if (route !== undefined) onRoute?.(route);
  return encodeEndpoint(
    (route?.shown ?? route)?.[end] ?? { host: binding.host!, port: end === 'local' ? binding.port : 0 },
    family,
  );
}
