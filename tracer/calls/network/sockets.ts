/** Creating sockets, and setting up and shutting down connections. */
import { reserveTmpInodes } from '../../main/tmp-inodes.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import { errno } from '../../kernel/libc.ts';
import type { LinkState } from '../../world/network/links.ts';
import { SECOND } from '../../kernel/memory.ts';
import { AF_NETLINK, NETLINK_ROUTE } from '../../kernel/netlink.ts';
import { AF_INET, AF_INET6, AF_UNIX } from '../../world/network/endpoints.ts';
import type { Path } from '../../world/network/router.ts';
import {
  IPPROTO_TCP,
  IPPROTO_UDP,
  isInternetSocket,
  readSocketTimeout,
  socketTypeOf,
} from '../../world/network/sockets.ts';
import { PASS_THROUGH, type Outcome, type Task, type Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { interruptedResult, quietHandler, stepHandler, type HandlerTable } from '../handler.ts';
import { readEndpoint } from '../translation/addresses.ts';
import { openNetlink } from './interfaces.ts';

/** A large listen backlog, because a full queue drops handshakes, which the kernel would retry in real time. */
const BACKLOG = 4096;
const CONNECT_TIMEOUT_NS = 127 * SECOND;
const CONNECT_RETRY_INTERVAL_NS = 10 * MILLISECOND;
const SHUT_RD = 0;
const AF_UNSPEC = 0;
const IPPROTO_MPTCP = 262;
/** The protocols of SOCK_STREAM and SOCK_DGRAM. */
const PROTOCOL_BY_TYPE: Readonly<Record<number, number>> = { 1: IPPROTO_TCP, 2: IPPROTO_UDP };
const TYPE_MASK = 0xf;

export const socketCalls: HandlerTable = {
  socket: quietHandler((thread, world) => {
    const family = thread.intArg(0);
    const usual = PROTOCOL_BY_TYPE[thread.intArg(1) & TYPE_MASK];
    const protocol = thread.intArg(2);
    if (family === AF_NETLINK && protocol === NETLINK_ROUTE) return openNetlink(thread, world);
    const isInternet = family === AF_INET || family === AF_INET6;
    if (family === AF_UNIX || (isInternet && usual !== undefined && (protocol || usual) === usual))
      return PASS_THROUGH;
    // Programs that try Multipath TCP fall back to TCP.
    if (protocol === IPPROTO_MPTCP) return -errno.EPROTONOSUPPORT;
    // The tracer does not translate the addresses of other protocols, so only a namespace keeps them in the run.
    if (world.isolation.network) return PASS_THROUGH;
    return family === AF_NETLINK ? -errno.EPROTONOSUPPORT : world.refusals.refuse(thread, errno.EPERM);
  }),
  bind: quietHandler((thread, world) => {
    const { router, datagrams, localNames } = world.network;
    const socket = thread.descriptor(0);
    if (localNames.netlinkPorts.has(socket?.inode ?? '')) return 0;
    if (!isInternetSocket(socket)) {
      reserveTmpInodes(world);
      return PASS_THROUGH;
    }
    const endpoint = readEndpoint(thread, socket, thread.arg(1), thread.intArg(2), 'local');
    const machine = router.layout.machineOf(thread.process.group);
    if (!socketTypeOf(socket).isStream) datagrams.freePort(machine, endpoint.port);
    return router.bind(socket, machine, endpoint);
  }),
  listen: stepHandler((thread, { network: { router } }) => {
    const socket = thread.descriptor(0);
    if (isInternetSocket(socket) && socketTypeOf(socket).isStream) {
      const binding = router.ensureBound(socket, router.layout.machineOf(thread.process.group));
      if (router.bindings.isTaken(binding)) return -errno.EADDRINUSE;
    }
    return thread.execute({ 1: BACKLOG });
  }),
  connect: stepHandler(connect),
  shutdown: stepHandler((thread, { network }) => {
    const socket = thread.descriptor(0);
    const how = thread.intArg(1);
    if (socket === undefined || how === SHUT_RD || !network.holdShutdown(socket, how)) return PASS_THROUGH;
    // The shutdown of the sending side is delayed. Shut down the receiving side now, so that a local reader wakes up.
    return how === 1 ? 0 : thread.execute({ 1: SHUT_RD });
  }),
};

function connect(thread: Thread, world: World): Outcome | Task {
  const { network } = world;
  const { router } = network;
  const socket = thread.descriptor(0);
  if (network.localNames.netlinkPorts.has(socket?.inode ?? '')) return 0;
  if (!isInternetSocket(socket)) return PASS_THROUGH;
  if (thread.intArg(2) >= 2 && thread.memory.load(thread.arg(1), 2).readUInt16LE() === AF_UNSPEC)
    return PASS_THROUGH;
  const machine = router.layout.machineOf(thread.process.group);
  const path = router.pathTo(socket, machine, readEndpoint(thread, socket, thread.arg(1), thread.intArg(2)));
  const { isStream } = socketTypeOf(socket);
  // A node has a default route, and programs connect a UDP socket to any address to learn their own.
  const hasRoute =
    !isStream &&
    (router.layout.addressOf(machine) !== undefined || router.layout.isGroup(path.peer.host, machine));
  if (router.machineAt(path) === undefined && !hasRoute) return -errno.ENETUNREACH;
  const link = isStream ? network.links.linkOf(path) : undefined;
  if (link === undefined) return connectNow(thread, world, socket, path);
  network.countHandshake(link);
  network.moments.noteConnect(socket, link);
  const obstacle = network.cutModeEitherWay(link);
  if (obstacle === undefined) return connectAndReportMoment(thread, world, socket, path);
  if (obstacle !== 'stall') return -errno.ECONNREFUSED;
  return socket.isBlocking
    ? connectWhenHealed(thread, world, socket, path, link)
    : network.connectLater(socket, path);
}

function connectNow(thread: Thread, { network, clock }: World, socket: Descriptor, path: Path): number {
  const address = network.router.open(socket, path);
  return thread.execute({ 1: clock.placeInSharedPage(address), 2: address.length });
}

function* connectAndReportMoment(thread: Thread, world: World, socket: Descriptor, path: Path): Task {
  const result = connectNow(thread, world, socket, path);
  const { moments } = world.network;
  if ((result === 0 || result === -errno.EINPROGRESS) && moments.isWatched(thread, 'connect'))
    yield* moments.onEstablished(thread, socket, 'connect');
  return result;
}

function* connectWhenHealed(
  thread: Thread,
  world: World,
  socket: Descriptor,
  path: Path,
  link: LinkState,
): Task {
  const { network, clock } = world;
  const timeout = readSocketTimeout(socket, 'sendTimeout');
  const until = clock.deadlineAfter(Math.min(timeout, CONNECT_TIMEOUT_NS));
  while (!socket.isDetached && network.cutModeEitherWay(link) === 'stall') {
    // After the socket's own timeout, the attempt goes on as that of a non-blocking socket.
    if (clock.now >= until && timeout < CONNECT_TIMEOUT_NS)
      return socket.withoutBlocking(() => network.connectLater(socket, path));
    if (clock.now >= until) return -errno.ETIMEDOUT;
    if ((yield { deadline: clock.deadlineAfter(CONNECT_RETRY_INTERVAL_NS) }) === 'signal')
      return interruptedResult(thread, timeout);
  }
  if (socket.isDetached) return -errno.EBADF;
  return network.cutModeEitherWay(link) === undefined
    ? connectNow(thread, world, socket, path)
    : -errno.ECONNREFUSED;
}
