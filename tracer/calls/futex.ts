/** Futexes. The tracer implements them, so that it knows which threads wait. */
import { MONOTONIC, REALTIME } from '../world/clock.ts';
import { ANY_BITS, type Futex, type Waiter } from '../world/futexes.ts';
import { CallError, errno } from '../kernel/libc.ts';
import { encodeInts } from '../kernel/memory.ts';
import { PASS_THROUGH, RESTART, type Outcome, type Task, type Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import { stepHandler, type HandlerTable } from './handler.ts';

const FUTEX_OPERATION = {
  wait: 0,
  wake: 1,
  requeue: 3,
  compareRequeue: 4,
  wakeOp: 5,
  lock: 6,
  unlock: 7,
  tryLock: 8,
  waitBits: 9,
  wakeBits: 10,
  waitToRequeue: 11,
  requeueToLock: 12,
  lockWithClock: 13,
} as const;
const PRIVATE = 128;
const CLOCK_REALTIME = 256;
const OPERATIONS_WITH_CLOCK: readonly number[] = [
  FUTEX_OPERATION.waitBits,
  FUTEX_OPERATION.waitToRequeue,
  FUTEX_OPERATION.lockWithClock,
];
/** The bits of the word of a priority-inheriting mutex. */
const WAITERS = 1 << 31;
const OWNER_DIED = 1 << 30;
const OWNER = (1 << 30) - 1;

export const futexCalls: HandlerTable = { futex: stepHandler(futex) };

function futex(thread: Thread, world: World): Outcome | Task {
  const { futexes, clock } = world;
  const { process, memory } = thread;
  const flags = thread.intArg(1);
  const value = thread.intArg(2);
  const timeout = thread.arg(3);
  const operation = flags & ~(PRIVATE | CLOCK_REALTIME);
  if ((flags & CLOCK_REALTIME) !== 0 && !OPERATIONS_WITH_CLOCK.includes(operation)) return -errno.ENOSYS;
  const at = (index: number): Futex => {
    if (thread.intArg(index) % 4 !== 0) throw new CallError(errno.EINVAL);
    return { process, address: thread.arg(index), isPrivate: (flags & PRIVATE) !== 0 };
  };
  const deadline = (): number => {
    const id = (flags & CLOCK_REALTIME) !== 0 || operation === FUTEX_OPERATION.lock ? REALTIME : MONOTONIC;
    return timeout === 0 ? Infinity : clock.deadlineAt(id, process.group, memory, timeout);
  };
  switch (operation) {
    case FUTEX_OPERATION.wait:
      return waitOnFutex(
        thread,
        world,
        at(0),
        ANY_BITS,
        timeout === 0 ? Infinity : clock.deadlineAfter(memory.readDuration(timeout)),
      );
    case FUTEX_OPERATION.waitBits:
      return thread.intArg(5) === 0
        ? -errno.EINVAL
        : waitOnFutex(thread, world, at(0), thread.intArg(5), deadline());
    case FUTEX_OPERATION.wake:
      return futexes.wake(at(0), Math.max(1, value));
    case FUTEX_OPERATION.wakeBits:
      return thread.intArg(5) === 0
        ? -errno.EINVAL
        : futexes.wake(at(0), Math.max(1, value), thread.intArg(5));
    case FUTEX_OPERATION.compareRequeue:
    case FUTEX_OPERATION.requeue:
      if (value < 0 || thread.intArg(3) < 0) return -errno.EINVAL;
      if (operation === FUTEX_OPERATION.compareRequeue && readFutexWord(thread, at(0)) !== thread.intArg(5))
        return -errno.EAGAIN;
      return futexes.wake(at(0), value) + futexes.requeue(at(0), at(4), thread.intArg(3));
    case FUTEX_OPERATION.wakeOp:
      return wakeAndUpdate(thread, world, at(0), at(4));
    case FUTEX_OPERATION.lock:
    case FUTEX_OPERATION.lockWithClock:
      return lockFutex(thread, world, at(0), deadline());
    case FUTEX_OPERATION.tryLock:
      return tryLock(thread, world, at(0));
    case FUTEX_OPERATION.unlock:
      if ((readFutexWord(thread, at(0)) & OWNER) !== thread.id) return -errno.EPERM;
      memory.store(thread.arg(0), encodeInts(0));
      futexes.wake(at(0), Infinity);
      return 0;
    case FUTEX_OPERATION.waitToRequeue:
    case FUTEX_OPERATION.requeueToLock:
      return world.refusals.refuse(thread, errno.ENOSYS);
    default:
      return -errno.ENOSYS;
  }
}

/** Serves FUTEX_WAKE_OP. The kernel updates the second word, but has no waiters to wake. */
function wakeAndUpdate(thread: Thread, { futexes }: World, first: Futex, second: Futex): number {
  const old = readFutexWord(thread, second);
  const encoded = thread.intArg(5);
  const result = thread.execute();
  if (result < 0) return result;
  const operand = (encoded << 20) >> 20;
  const holds = [
    old === operand,
    old !== operand,
    old < operand,
    old <= operand,
    old > operand,
    old >= operand,
  ];
  const woken = futexes.wake(first, Math.max(1, thread.intArg(2)));
  return (
    woken + (holds[(encoded >> 24) & 15] === true ? futexes.wake(second, Math.max(1, thread.intArg(3))) : 0)
  );
}

/** Takes a priority-inheriting mutex if it is free. Priorities have no effect, so it is an ordinary mutex. */
function tryLock(thread: Thread, { threads }: World, futex: Futex): number {
  const value = readFutexWord(thread, futex);
  const owner = value & OWNER;
  if (owner === thread.id) return -errno.EDEADLK;
  if (owner !== 0) return threads.findById(owner) === undefined ? -errno.ESRCH : -errno.EAGAIN;
  thread.memory.store(futex.address, encodeInts(thread.id | (value & (OWNER_DIED | WAITERS))));
  return 0;
}

function* lockFutex(thread: Thread, world: World, futex: Futex, deadline: number): Task {
  for (;;) {
    const result = tryLock(thread, world, futex);
    if (result !== -errno.EAGAIN) return result;
    const waiter: Waiter = {
      thread,
      futex,
      expected: readFutexWord(thread, futex) | WAITERS,
      bits: ANY_BITS,
    };
    thread.memory.store(futex.address, encodeInts(waiter.expected));
    world.futexes.add(waiter);
    try {
      const wakeup = yield { deadline };
      if (wakeup !== 'ready') return wakeup === 'signal' ? RESTART : -errno.ETIMEDOUT;
    } finally {
      world.futexes.remove(waiter);
    }
  }
}

function* waitOnFutex(
  thread: Thread,
  { futexes, holds, clock }: World,
  futex: Futex,
  bits: number,
  deadline: number,
): Task {
  const expected = thread.intArg(2);
  if (readFutexWord(thread, futex) !== expected) return -errno.EAGAIN;
  if (deadline > clock.now && holds?.wakeups?.endsFutexWait(thread) === true) return 0;
  const waiter: Waiter = { thread, futex, expected, bits };
  futexes.add(waiter);
  try {
    const wakeup = yield { deadline };
    if (wakeup !== 'signal') return wakeup === 'ready' ? 0 : -errno.ETIMEDOUT;
    // A signal ended the wait. Without a timeout, let the kernel run the call and decide whether to restart it after
    // the handler. With a timeout, return EINTR, because the kernel would measure the timeout in real time.
    return thread.arg(3) === 0 ? PASS_THROUGH : -errno.EINTR;
  } finally {
    futexes.remove(waiter);
  }
}

function readFutexWord({ memory }: Thread, { address }: Futex): number {
  return memory.loadInt(address);
}
