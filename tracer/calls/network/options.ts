/** Socket options that the tracer keeps instead of the kernel, because they depend on its timers or its devices. */
import { errno } from '../../kernel/libc.ts';
import { encodeInts } from '../../kernel/memory.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import { AF_INET, decodeEndpoint, decodeHost } from '../../world/network/endpoints.ts';
import {
  IPPROTO_IP,
  IPPROTO_IPV6,
  IPPROTO_TCP,
  isInternetSocket,
  SOCKET_OPTION,
  socketTypeOf,
  SOL_SOCKET,
} from '../../world/network/sockets.ts';
import { PASS_THROUGH, type Outcome, type Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { perOwnerState, quietHandler, type HandlerTable } from '../handler.ts';
import { DEVICE_OPTION, MULTICAST_OPTION, TCP_OPTION } from '../lists.ts';

const TCP_INFO = 11;
/** Where the group's address lies in `group_req`. */
const GROUP_REQUEST_OFFSET = 8;
/** The options that choose a device, by level. A machine has only one besides its loopback device. */
const DEVICE_OPTIONS: Readonly<Record<number, readonly number[]>> = {
  [SOL_SOCKET]: [DEVICE_OPTION.byName, DEVICE_OPTION.byIndex],
  [IPPROTO_IP]: [DEVICE_OPTION.multicast],
  [IPPROTO_IPV6]: [DEVICE_OPTION.multicastIpv6],
};

/**
 * The values of TCP_NODELAY and TCP_CORK that programs have set. The key is the option with the socket's inode. An
 * accepted socket without an entry has the value of its listener.
 */
const tcpOptionsOf = perOwnerState(() => new Map<string, number>());

export const optionCalls: HandlerTable = {
  // The seccomp filter stops this call only for the numbers of a few options.
  setsockopt: quietHandler((thread, world) => {
    const socket = thread.descriptor(0);
    const level = thread.intArg(1);
    const option = thread.intArg(2);
    if (!isInternetSocket(socket)) return PASS_THROUGH;
    if (DEVICE_OPTIONS[level]?.includes(option) === true) return 0;
    if (level === IPPROTO_IP || level === IPPROTO_IPV6) return setMembership(thread, world, socket);
    if (!isKeptTcpOption(thread, socket) || thread.intArg(4) < 4) return PASS_THROUGH;
    const isSet = thread.memory.load(thread.arg(3), 4).readInt32LE() !== 0;
    tcpOptionsOf(world).set(`${option} ${socket.inode}`, Number(isSet));
    return 0;
  }),
  getsockopt: quietHandler((thread, world) => {
    const level = thread.intArg(1);
    const option = thread.intArg(2);
    const socket = level === IPPROTO_TCP || level === IPPROTO_IPV6 ? thread.descriptor(0) : undefined;
    if (!isInternetSocket(socket)) return PASS_THROUGH;
    const binding = world.network.router.bindings.of(socket);
    if (level === IPPROTO_IPV6)
      return option === SOCKET_OPTION.ipv6Only[1] && binding?.isIpv6Only === true
        ? replaceValue(thread, 1)
        : PASS_THROUGH;
    if (isKeptTcpOption(thread, socket)) {
      const options = tcpOptionsOf(world);
      return replaceValue(
        thread,
        options.get(`${option} ${socket.inode}`) ?? options.get(`${option} ${binding?.inode}`) ?? 0,
      );
    }
    if (option !== TCP_INFO) return PASS_THROUGH;
    const result = thread.execute();
    // Zero all of `tcp_info` except the connection state in its first byte, because the rest depends on real time.
    const length = result < 0 ? 0 : thread.memory.readStruct(thread.arg(4), 4).readInt32LE();
    if (length > 1) thread.memory.write(thread.arg(3) + 1, Buffer.alloc(length - 1));
    return result;
  }),
};

function isKeptTcpOption(thread: Thread, socket: Descriptor): boolean {
  return (
    thread.intArg(1) === IPPROTO_TCP &&
    Object.values<number>(TCP_OPTION).includes(thread.intArg(2)) &&
    socketTypeOf(socket).isStream
  );
}

/** Runs `getsockopt`, and replaces the integer that it has stored. */
function replaceValue(thread: Thread, value: number): number {
  const result = thread.execute();
  if (result < 0) return result;
  const length = thread.memory.load(thread.arg(4), 4).readInt32LE();
  thread.memory.store(thread.arg(3), encodeInts(value).subarray(0, length));
  return 0;
}

/** A membership for one source counts as one for all. */
function setMembership(thread: Thread, { network: { router } }: World, socket: Descriptor): Outcome {
  const isIpv6 = thread.intArg(1) === IPPROTO_IPV6;
  const plain = isIpv6 ? [MULTICAST_OPTION.ipv6] : [MULTICAST_OPTION.ipv4, MULTICAST_OPTION.ipv4Source];
  const option = thread.intArg(2);
  const pair = [...plain, MULTICAST_OPTION.group, MULTICAST_OPTION.groupSource].find((one) =>
    one.includes(option),
  );
  if (pair === undefined) return PASS_THROUGH;
  if (thread.intArg(4) < (isIpv6 ? 20 : 8)) return -errno.EINVAL;
  const group = plain.includes(pair)
    ? decodeHost(thread.memory.load(thread.arg(3), isIpv6 ? 16 : 4))
    : decodeEndpoint(
        thread.memory.load(thread.arg(3) + GROUP_REQUEST_OFFSET, 24),
        isIpv6 ? undefined : AF_INET,
      ).host;
  return router.setMembership(
    socket,
    router.layout.machineOf(thread.process.group),
    group,
    option === pair[0],
  );
}
