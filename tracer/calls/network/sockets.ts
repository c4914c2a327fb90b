/** Setting up and shutting down connections. */
import { CLIENTS } from '../../../nemesis/host.ts';
import { reserveTmpInodes } from '../../main/tmp-inodes.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import { errno } from '../../kernel/libc.ts';
import type { LinkState } from '../../world/network/links.ts';
import { encodeInts, SECOND } from '../../kernel/memory.ts';
import {
  IPPROTO_TCP,
  isInternet,
  localAddressOf,
  portOf,
  sendAtOnce,
  readSocketTimeout,
  socketTypeOf,
} from '../../world/network/sockets.ts';
import { PASS_THROUGH, type Outcome, type Task, type Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import {
  interruptedResult,
  quietHandler,
  perOwnerState,
  stepHandler,
  type HandlerTable,
} from '../handler.ts';
import { TCP_OPTION } from '../lists.ts';

/** A large listen backlog, because a full queue drops handshakes, which the kernel would retry in real time. */
const BACKLOG = 4096;
const CONNECT_TIMEOUT_NS = 127 * SECOND;
const CONNECT_RETRY_INTERVAL_NS = 10 * MILLISECOND;
const SHUT_RD = 0;
const TCP_INFO = 11;
const MAX_ADDRESS_LENGTH = 128;
/** An address of family AF_UNIX without a name. */
const UNNAMED_UNIX_ADDRESS = Buffer.of(1, 0);

/**
 * The values of TCP_NODELAY and TCP_CORK that programs have set. The kernel is not told, because both options depend on
 * its timers. The key is the option with the socket's inode, or with the port of a listening socket.
 */
const tcpOptionsOf = perOwnerState(() => new Map<string, number>());

export const socketCalls: HandlerTable = {
  bind: quietHandler((thread, world) => {
    const { network } = world;
    const [socket, address] = [thread.descriptor(0), addressOf(thread)];
    if (address.equals(UNNAMED_UNIX_ADDRESS)) return autobindUnixSocket(thread, world);
    if (!isInternet(address)) reserveTmpInodes(world);
    if (socket?.kind !== 'socket' || !isInternet(address)) return PASS_THROUGH;
    if (portOf(address) === 0) return network.bindToNextPort(socket, address);
    if (!socketTypeOf(socket).isStream)
      network.datagrams.freePort(thread.process.group.name, portOf(address));
    return PASS_THROUGH;
  }),
  listen: stepHandler((thread, world) => {
    const { network } = world;
    const socket = thread.descriptor(0);
    if (socket?.kind === 'socket' && socketTypeOf(socket).isInternet) {
      network.ensurePort(socket);
      sendAtOnce(socket); // accepted sockets inherit the option
      for (const option of Object.values(TCP_OPTION)) {
        const options = tcpOptionsOf(world);
        options.set(`${option} ${listenerOf(thread, socket)}`, options.get(`${option} ${socket.inode}`) ?? 0);
      }
    }
    return thread.execute({ 1: BACKLOG });
  }),
  connect: stepHandler(connect),
  shutdown: stepHandler((thread, { network }) => {
    const [socket, how] = [thread.descriptor(0), thread.intArg(1)];
    if (socket === undefined || how === SHUT_RD || !network.holdShutdown(socket, how)) return PASS_THROUGH;
    // The shutdown of the sending side is delayed. Shut down the receiving side now, so that a local reader wakes up.
    return how === 1 ? 0 : thread.execute({ 1: SHUT_RD });
  }),
  // The seccomp filter stops this call only for the numbers in `TCP_OPTION`.
  setsockopt: quietHandler((thread, world) => {
    const socket = tcpSocketOf(thread);
    if (socket === undefined || thread.intArg(4) < 4) return PASS_THROUGH;
    const isSet = thread.memory.load(thread.arg(3), 4).readInt32LE() !== 0;
    tcpOptionsOf(world).set(`${thread.intArg(2)} ${socket.inode}`, Number(isSet));
    return 0;
  }),
  getsockopt: quietHandler((thread, world) => {
    const socket = Object.values<number>(TCP_OPTION).includes(thread.intArg(2))
      ? tcpSocketOf(thread)
      : undefined;
    if (socket !== undefined) return readTcpOption(thread, world, socket);
    if (thread.intArg(1) !== IPPROTO_TCP || thread.intArg(2) !== TCP_INFO) return PASS_THROUGH;
    const result = thread.execute();
    // Zero all of `tcp_info` except the connection state in its first byte, because the rest depends on real time.
    const length = result < 0 ? 0 : thread.memory.readStruct(thread.arg(4), 4).readInt32LE();
    if (length > 1) thread.memory.write(thread.arg(3) + 1, Buffer.alloc(length - 1));
    return result;
  }),
};

/** Returns no bytes if the address is too long, which the kernel reports. */
function addressOf(thread: Thread): Buffer {
  return thread.memory.read(thread.arg(1), thread.intArg(2) > MAX_ADDRESS_LENGTH ? 0 : thread.intArg(2));
}

/** Binds a local socket to an abstract name, which the kernel would choose at random. */
function autobindUnixSocket(thread: Thread, { clock }: World): number {
  for (let number = 1; ; number++) {
    const address = Buffer.concat([
      UNNAMED_UNIX_ADDRESS,
      Buffer.from(`\0${number.toString(16).padStart(5, '0')}`),
    ]);
    const result = thread.execute({ 1: clock.placeInSharedPage(address), 2: address.length });
    if (result !== -errno.EADDRINUSE) return result;
  }
}

/** Returns the socket of `setsockopt` or `getsockopt`, if the call concerns TCP. */
function tcpSocketOf(thread: Thread): Descriptor | undefined {
  const socket = thread.intArg(1) === IPPROTO_TCP ? thread.descriptor(0) : undefined;
  return socket?.kind === 'socket' && socketTypeOf(socket).isInternet && socketTypeOf(socket).isStream
    ? socket
    : undefined;
}

function listenerOf({ process }: Thread, socket: Descriptor): string {
  return `${process.group.name}:${portOf(localAddressOf(socket))}`;
}

function readTcpOption(thread: Thread, world: World, socket: Descriptor): number {
  const [result, options] = [thread.execute(), tcpOptionsOf(world)];
  if (result < 0) return result;
  const value =
    options.get(`${thread.intArg(2)} ${socket.inode}`) ??
    options.get(`${thread.intArg(2)} ${listenerOf(thread, socket)}`);
  const length = thread.memory.load(thread.arg(4), 4).readInt32LE();
  thread.memory.store(thread.arg(3), encodeInts(value ?? 0).subarray(0, length));
  return 0;
}

function connect(thread: Thread, world: World): Outcome | Task {
  const { network } = world;
  const [socket, address] = [thread.descriptor(0), addressOf(thread)];
  if (socket?.kind !== 'socket' || !isInternet(address)) return PASS_THROUGH;
  network.ensurePort(socket);
  if (!socketTypeOf(socket).isStream) return PASS_THROUGH;
  if (network.isExternalAddress(address)) return -errno.ENETUNREACH;
  sendAtOnce(socket);
  const link = network.links.linkToAddress(
    address,
    socket,
    thread.isDriver ? CLIENTS : thread.process.group.name,
  );
  if (link === undefined) return PASS_THROUGH;
  network.countHandshake(link);
  const obstacle = network.cutModeEitherWay(link);
  if (obstacle === undefined && network.moments.isWatched(thread, 'connect'))
    return connectAndReportMoment(thread, world, socket);
  if (obstacle !== 'stall') return obstacle === undefined ? PASS_THROUGH : -errno.ECONNREFUSED;
  return socket.isBlocking
    ? connectWhenHealed(thread, world, socket, address, link)
    : network.connectLater(socket, address, link);
}

function* connectAndReportMoment(thread: Thread, { network }: World, socket: Descriptor): Task {
  const result = thread.execute();
  if (result === 0 || result === -errno.EINPROGRESS)
    yield* network.moments.onEstablished(thread, socket, 'connect');
  return result;
}

function* connectWhenHealed(
  thread: Thread,
  { network, clock }: World,
  socket: Descriptor,
  address: Buffer,
  link: LinkState,
): Task {
  const timeout = readSocketTimeout(socket, 'sendTimeout');
  const until = clock.deadlineAfter(Math.min(timeout, CONNECT_TIMEOUT_NS));
  while (network.cutModeEitherWay(link) === 'stall') {
    if (socket.isDetached) return -errno.EBADF;
    // After the socket's own timeout, the attempt goes on as that of a non-blocking socket.
    if (clock.now >= until && timeout < CONNECT_TIMEOUT_NS)
      return socket.withoutBlocking(() => network.connectLater(socket, address, link));
    if (clock.now >= until) return -errno.ETIMEDOUT;
    if ((yield { deadline: clock.deadlineAfter(CONNECT_RETRY_INTERVAL_NS) }) === 'signal')
      return interruptedResult(thread, timeout);
  }
  return network.cutModeEitherWay(link) === undefined ? PASS_THROUGH : -errno.ECONNREFUSED;
}
