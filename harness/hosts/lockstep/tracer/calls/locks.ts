/** File locks and System V semaphores. A call that would block is tried without waiting, and repeated later. */
import { syscallNumber } from '../../syscall-names.ts';
import { MILLISECOND } from '../world/clock.ts';
import { WAITING_LOCKS } from '../kernel/filter.ts';
import { errno } from '../kernel/libc.ts';
import { PASS, type Task, type Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import { retry, step, type Family } from './handler.ts';

const LOCK_NB = 4;
const SEMOP = syscallNumber('semop');
const IPC_NOWAIT = 0x800;
const SEMBUF = { size: 6, flags: 4 } as const;
const MAX_OPERATIONS = 500;
const SEMAPHORE_CHANGED = 'semaphore changed';
/** `semctl` and the end of a process also change semaphores, without the tracer noticing. */
const SEMAPHORE_RETRY = 10 * MILLISECOND;

/** The deadlines of `semtimedop` calls that are being repeated. */
const deadlines = new WeakMap<Thread, number>();

export const lockCalls: Family = {
  flock: step((thread, world) => {
    if ((thread.int(1) & LOCK_NB) !== 0) return PASS;
    const result = thread.execute({ 1: thread.int(1) | LOCK_NB });
    return result === -errno.EAGAIN ? retry(world) : result;
  }),
  // The seccomp filter stops `fcntl` only for the commands that wait for a lock.
  fcntl: step((thread, world) => {
    const result = thread.execute({ 1: WAITING_LOCKS.get(thread.int(1))! });
    return result === -errno.EAGAIN || result === -errno.EACCES ? retry(world) : result;
  }),
  'semop semtimedop': step(operateSemaphores),
};

function* operateSemaphores(thread: Thread, world: World): Task {
  const { clock, threads } = world;
  if (thread.int(2) > MAX_OPERATIONS) return -errno.E2BIG;
  const operations = thread.memory.struct(thread.arg(1), Math.max(0, thread.int(2)) * SEMBUF.size);
  let mayWait = false;
  for (let at = SEMBUF.flags; at < operations.length; at += SEMBUF.size) {
    mayWait ||= (operations.readUInt16LE(at) & IPC_NOWAIT) === 0;
    operations.writeUInt16LE(operations.readUInt16LE(at) | IPC_NOWAIT, at);
  }
  const timeout =
    thread.syscall === SEMOP || thread.arg(3) === 0 ? Infinity : thread.memory.duration(thread.arg(3));
  const until = deadlines.get(thread) ?? clock.after(timeout);
  deadlines.delete(thread);
  const result = thread.execute({ 1: clock.lend(operations) }, SEMOP);
  if (result === 0) threads.notify(SEMAPHORE_CHANGED);
  if (result !== -errno.EAGAIN || !mayWait || clock.now >= until) return result;
  const outcome = yield* retry(world, {
    channel: SEMAPHORE_CHANGED,
    until: Math.min(until, clock.after(SEMAPHORE_RETRY)),
  });
  if (typeof outcome === 'number') return -errno.EINTR;
  deadlines.set(thread, until);
  return outcome;
}
