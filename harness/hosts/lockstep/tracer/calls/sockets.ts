/** Setting up and shutting down connections. */
import { CLIENTS } from '../../../../../nemesis/host.ts';
import { MILLISECOND } from '../world/clock.ts';
import type { Descriptor } from '../world/descriptors.ts';
import { errno } from '../kernel/libc.ts';
import type { LinkState } from '../world/links.ts';
import { SECOND } from '../kernel/memory.ts';
import { IPPROTO_TCP, isInternet, portOf, sendAtOnce, timeoutOf, typeOf } from '../world/sockets.ts';
import { PASS, type Outcome, type Task, type Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import { quiet, step, type Family } from './handler.ts';

/** A large listen backlog, because a full queue drops handshakes, which the kernel would retry in real time. */
const BACKLOG = 4096;
const CONNECT_TIMEOUT = 127 * SECOND;
const CONNECT_RETRY = 10 * MILLISECOND;
const SHUT_RD = 0;
const TCP_INFO = 11;

export const socketCalls: Family = {
  bind: quiet((thread, { network }) => {
    const [socket, address] = [thread.descriptor(0), thread.memory.read(thread.arg(1), thread.int(2))];
    if (socket === undefined || !isInternet(address) || portOf(address) !== 0) return PASS;
    return network.bindToNextPort(socket, address);
  }),
  listen: step((thread, { network }) => {
    const socket = thread.descriptor(0);
    if (socket?.kind === 'socket' && typeOf(socket).isInternet) {
      network.ensurePort(socket);
      sendAtOnce(socket); // accepted sockets inherit the option
    }
    return thread.execute({ 1: BACKLOG });
  }),
  connect: step(connect),
  shutdown: step((thread, { network }) => {
    const [socket, how] = [thread.descriptor(0), thread.int(1)];
    if (socket === undefined || how === SHUT_RD || !network.holdShutdown(socket, how)) return PASS;
    // The shutdown of the sending side is delayed. Shut down the receiving side now, so that a local reader wakes up.
    return how === 1 ? 0 : thread.execute({ 1: SHUT_RD });
  }),
  getsockopt: quiet((thread) => {
    if (thread.int(1) !== IPPROTO_TCP || thread.int(2) !== TCP_INFO) return PASS;
    const result = thread.execute();
    // Zero all of `tcp_info` except the connection state in its first byte, because the rest depends on real time.
    const length = result < 0 ? 0 : thread.memory.struct(thread.arg(4), 4).readInt32LE();
    if (length > 1) thread.memory.write(thread.arg(3) + 1, Buffer.alloc(length - 1));
    return result;
  }),
};

function connect(thread: Thread, world: World): Outcome | Task {
  const { network } = world;
  const [socket, address] = [thread.descriptor(0), thread.memory.read(thread.arg(1), thread.int(2))];
  if (socket?.kind !== 'socket' || !isInternet(address)) return PASS;
  network.ensurePort(socket);
  if (!typeOf(socket).isStream) return PASS;
  if (network.isOutside(address)) return -errno.ENETUNREACH;
  sendAtOnce(socket);
  const link = network.links.to(address, socket, thread.isDriver ? CLIENTS : thread.process.group.name);
  if (link === undefined) return PASS;
  network.countHandshake(link);
  const obstacle = network.obstacle(link);
  if (obstacle !== 'stall') return obstacle === undefined ? PASS : -errno.ECONNREFUSED;
  return socket.isBlocking
    ? connectWhenHealed(world, socket, link)
    : network.connectLater(socket, address, link);
}

function* connectWhenHealed({ network, clock }: World, socket: Descriptor, link: LinkState): Task {
  const timeout = timeoutOf(socket, 'sendTimeout');
  const until = clock.after(Math.min(timeout, CONNECT_TIMEOUT));
  while (network.obstacle(link) === 'stall') {
    if (clock.now >= until) return -errno.ETIMEDOUT;
    yield { until: clock.after(CONNECT_RETRY), ignoresSignals: true };
  }
  return network.obstacle(link) === undefined ? PASS : -errno.ECONNREFUSED;
}
