/** Futexes. The tracer implements them, so that it knows which threads wait. */
import { MONOTONIC, REALTIME } from '../world/clock.ts';
import { ANY_BITS, type Futex, type Waiter } from '../world/futexes.ts';
import { errno } from '../kernel/libc.ts';
import { PASS, type Outcome, type Task, type Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import { step, type Family } from './handler.ts';

const OPERATION = {
  wait: 0,
  wake: 1,
  requeue: 3,
  compareRequeue: 4,
  wakeOp: 5,
  waitBits: 9,
  wakeBits: 10,
} as const;
const [PRIVATE, CLOCK_REALTIME] = [128, 256];

export const futexCalls: Family = { futex: step(futex) };

function futex(thread: Thread, world: World): Outcome | Task {
  const { futexes, clock } = world;
  const { process, memory } = thread;
  const flags = thread.int(1);
  const at = (index: number): Futex => ({
    process,
    address: thread.arg(index),
    isPrivate: (flags & PRIVATE) !== 0,
  });
  const [value, timeout] = [thread.int(2), thread.arg(3)];
  switch (flags & 127) {
    case OPERATION.wait:
      return wait(
        thread,
        world,
        at(0),
        ANY_BITS,
        timeout === 0 ? Infinity : clock.after(memory.duration(timeout)),
      );
    case OPERATION.waitBits: {
      const id = (flags & CLOCK_REALTIME) === 0 ? MONOTONIC : REALTIME;
      const until = timeout === 0 ? Infinity : clock.at(id, process.group, memory, timeout);
      return wait(thread, world, at(0), thread.int(5), until);
    }
    case OPERATION.wake:
      return futexes.wake(at(0), Math.max(1, value));
    case OPERATION.wakeBits:
      return futexes.wake(at(0), Math.max(1, value), thread.int(5));
    case OPERATION.compareRequeue:
    case OPERATION.requeue:
      if ((flags & 127) === OPERATION.compareRequeue && word(thread, at(0)) !== thread.int(5))
        return -errno.EAGAIN;
      return futexes.wake(at(0), value) + futexes.requeue(at(0), at(4), thread.int(3));
    case OPERATION.wakeOp:
      // Let the kernel update the second futex word, then wake the waiters of both words. Skipping the operation's
      // comparison causes at worst a spurious wakeup.
      thread.execute();
      return futexes.wake(at(0), value) + futexes.wake(at(4), thread.int(3));
    default:
      // Priority inheritance. The C library probes for it and reports that it is unavailable.
      return -errno.ENOSYS;
  }
}

function* wait(thread: Thread, { futexes }: World, futex: Futex, bits: number, until: number): Task {
  const expected = thread.int(2);
  if (word(thread, futex) !== expected) return -errno.EAGAIN;
  const waiter: Waiter = { thread, futex, expected, bits };
  futexes.add(waiter);
  try {
    const wakeup = yield { until };
    if (wakeup !== 'signal') return wakeup === 'ready' ? 0 : -errno.ETIMEDOUT;
    // A signal ended the wait. Without a timeout, let the kernel run the call and decide whether to restart it after
    // the handler. With a timeout, return EINTR, because the kernel would measure the timeout in real time.
    return thread.arg(3) === 0 ? PASS : -errno.EINTR;
  } finally {
    futexes.remove(waiter);
  }
}

function word({ memory }: Thread, { address }: Futex): number {
  return memory.struct(address, 4).readInt32LE();
}
