/** Reading and accepting. A blocking call reaches the kernel only when its descriptor is ready. */
import { CONTROL_FD } from '../../protocol.ts';
import { MILLISECOND } from '../world/clock.ts';
import type { Descriptor } from '../world/descriptors.ts';
import { errno, POLLIN, sys } from '../kernel/libc.ts';
import { SignalDescriptor } from '../world/signals.ts';
import { MSG_DONTWAIT, timeoutOf } from '../world/sockets.ts';
import { PASS, type Outcome, type Task, type Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import { passWhenReady, quiet, step, type Family, type Handle, type Handler } from './handler.ts';
import { readSignal } from './signals.ts';

const MSG_WAITALL = 0x100;
const MSG_ERRQUEUE = 0x2000;
const MSG_WAITFORONE = 0x10000;
const POLLRDHUP = 0x2000;
const FIONREAD = 0x541b;
/**
 * The maximum number of random bytes per call. The kernel, too, returns fewer bytes than a very large request asks for.
 */
const MAX_RANDOM = 1 << 24;

const reading = (handle: Handle): Handler => ({
  handle,
  isQuiet: (thread) => ['file', 'random'].includes(thread.descriptor(0)?.kind ?? 'file'),
});

export const readCalls: Family = {
  read: reading((thread, world) => {
    if (thread.int(0) !== CONTROL_FD || world.control === undefined || !thread.isDriver)
      return read(thread, world, () => [[thread.arg(1), thread.arg(2)]]);
    const answer = world.control.answer();
    thread.memory.write(thread.arg(1), answer);
    return answer.length;
  }),
  'readv preadv2': reading((thread, world) =>
    read(thread, world, () => thread.memory.vectors(thread.arg(1), thread.int(2))),
  ),
  recvfrom: step((thread, world) => receive(thread, world, thread.int(3), thread.arg(2))),
  recvmsg: step((thread, world) => receive(thread, world, thread.int(2), 1)),
  recvmmsg: step(function* (thread, world) {
    const started = receive(thread, world, thread.int(3), 1);
    const outcome = typeof started === 'object' ? yield* started : started;
    return outcome === PASS ? thread.execute({ 3: thread.int(3) | MSG_WAITFORONE, 4: 0 }) : outcome;
  }),
  'accept accept4': step((thread, world) => receive(thread, world, 0, 1)),
  getrandom: quiet((thread) => fill(thread, [[thread.arg(0), thread.arg(1)]])),
};

type Vectors = readonly (readonly [address: number, length: number])[];

function read(thread: Thread, world: World, vectors: () => Vectors): Outcome | Task {
  const descriptor = thread.descriptor(0);
  if (descriptor === undefined || descriptor.kind === 'file' || thread.arg(2) === 0) return PASS;
  if (descriptor.kind === 'random') return fill(thread, vectors());
  if (descriptor.substitute instanceof SignalDescriptor)
    return readSignal(thread, world, descriptor, vectors()[0]![0]);
  return receive(thread, world, 0, 1);
}

function receive(thread: Thread, world: World, flags: number, length: number): Outcome | Task {
  const descriptor = thread.descriptor(0);
  if (descriptor === undefined || (flags & (MSG_DONTWAIT | MSG_ERRQUEUE)) !== 0 || !descriptor.isBlocking)
    return PASS;
  const until = world.clock.after(timeoutOf(descriptor, 'receiveTimeout'));
  return (flags & MSG_WAITALL) !== 0 && length > 1
    ? receiveAll(thread, world, descriptor, length, until)
    : passWhenReady(descriptor, POLLIN, until, -errno.EAGAIN);
}

/** Implements MSG_WAITALL by polling, because a socket is reported as readable as soon as one byte has arrived. */
function* receiveAll(
  thread: Thread,
  { clock }: World,
  socket: Descriptor,
  length: number,
  until: number,
): Task {
  const available = new Int32Array(1);
  while (
    sys.ioctl(socket.fd, FIONREAD, available) === 0 &&
    available[0]! < length &&
    !socket.isReady(POLLRDHUP)
  ) {
    const wakeup = yield available[0] === 0
      ? { descriptors: [[socket, POLLIN]], until }
      : { until: clock.after(MILLISECOND) };
    if (wakeup === 'signal') return PASS;
    if (clock.now >= until) break;
  }
  return thread.execute({ 3: thread.int(3) | MSG_DONTWAIT });
}

function fill({ memory, process }: Thread, vectors: Vectors): number {
  let total = 0;
  for (const [address, length] of vectors) {
    const bytes = process.randomBytes(Math.min(length, MAX_RANDOM));
    memory.write(address, bytes);
    total += bytes.length;
    if (bytes.length < length) break;
  }
  return total;
}
