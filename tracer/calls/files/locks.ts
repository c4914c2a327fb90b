/** File locks and System V semaphores. A call that would block is tried without waiting, and repeated later. */
import { arch } from '../../arch/index.ts';
import { syscallNumber } from '../../client/syscall-names.ts';
import { errno } from '../../kernel/libc.ts';
import { encodeLongs, readLong } from '../../kernel/memory.ts';
import { MILLISECOND, REALTIME } from '../../world/clock.ts';
import { PASS_THROUGH, type Task, type Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import {
  interruptedResult,
  quietHandler,
  retry,
  perOwnerState,
  stepHandler,
  type HandlerTable,
} from '../handler.ts';
import { FCNTL, IPC_STAT } from '../lists.ts';

const LOCK_NB = 4;
/** The size of `flock`, and the offset of the holder's process id. */
const FLOCK_LAYOUT = { size: 32, holder: 24 } as const;
const SEMOP = syscallNumber('semop');
export const IPC_NOWAIT = 0x800;
const SEMBUF = { size: 6, flags: 4 } as const;
const MAX_OPERATIONS = 500;
const SEMAPHORE_CHANGED = 'semaphore changed';
/** `semctl` and the end of a process also change semaphores, without the tracer noticing. */
const SEMAPHORE_RETRY_INTERVAL_NS = 10 * MILLISECOND;

/** A process that waits for a record lock. */
interface LockWait {
  readonly since: number;
  /** The process that held the lock at the time `checkedAt`. */
  readonly holder: number;
  readonly checkedAt: number;
}

/** By process id. */
const lockWaitsOf = perOwnerState(() => new Map<number, LockWait>());

export const lockCalls: HandlerTable = {
  flock: stepHandler((thread, world) => {
    if ((thread.intArg(1) & LOCK_NB) !== 0) return PASS_THROUGH;
    const result = thread.execute({ 1: thread.intArg(1) | LOCK_NB });
    return result === -errno.EAGAIN ? retry(world) : result;
  }),
  'semop semtimedop': stepHandler(operateSemaphores),
  semctl: quietHandler((thread, world) =>
    thread.intArg(2) === IPC_STAT
      ? executeWithVirtualTimes(thread, world, thread.arg(3), arch.semaphoreTimes)
      : PASS_THROUGH,
  ),
  shmctl: quietHandler((thread, world) =>
    thread.intArg(1) === IPC_STAT
      ? executeWithVirtualTimes(thread, world, thread.arg(2), [56, 64, 72])
      : PASS_THROUGH,
  ),
};

/** Runs the call, and sets the times at `offsets` in its result to the present, unless they are zero. */
export function executeWithVirtualTimes(
  thread: Thread,
  { clock }: World,
  address: number,
  offsets: readonly number[],
): number {
  const result = thread.execute();
  const [seconds] = clock.read(REALTIME, thread.process.group);
  for (const offset of result < 0 ? [] : offsets)
    if (readLong(thread.memory.load(address + offset, 8)) !== 0)
      thread.memory.store(address + offset, encodeLongs(seconds));
  return result;
}

/** Serves F_SETLKW and F_OFD_SETLKW. */
export function* waitForRecordLock(thread: Thread, world: World): Task {
  const { clock } = world;
  const { memory, process } = thread;
  const belongsToProcess = thread.intArg(1) === FCNTL.waitForLock;
  const waits = lockWaitsOf(world);
  const since = clock.now;
  try {
    for (;;) {
      const result = thread.execute({ 1: belongsToProcess ? FCNTL.tryLock : FCNTL.tryFileLock });
      if (result !== -errno.EAGAIN && result !== -errno.EACCES) return result;
      if (belongsToProcess) {
        const query = clock.placeInSharedPage(memory.load(thread.arg(2), FLOCK_LAYOUT.size));
        thread.execute({ 1: FCNTL.testLock, 2: query });
        waits.set(process.pid, {
          since,
          holder: memory.load(query + FLOCK_LAYOUT.holder, 4).readInt32LE(),
          checkedAt: clock.now,
        });
        if (wouldDeadlock(waits, process.pid)) return -errno.EDEADLK;
      }
      if ((yield { deadline: clock.deadlineAfter(MILLISECOND) }) === 'signal')
        return interruptedResult(thread);
    }
  } finally {
    waits.delete(process.pid);
  }
}

/**
 * Returns whether process `pid` was the last to join a cycle of waiting processes. A holder that was found before that
 * may have released its lock since.
 */
function wouldDeadlock(waits: ReadonlyMap<number, LockWait>, pid: number): boolean {
  const ownWait = waits.get(pid)!;
  let wait = ownWait;
  for (let length = 0; length < waits.size; length++) {
    if (wait.holder === pid) return true;
    const next = waits.get(wait.holder);
    if (next === undefined || next.since > ownWait.since || next.checkedAt < ownWait.since) return false;
    wait = next;
  }
  return false;
}

function* operateSemaphores(thread: Thread, { clock, threads }: World): Task {
  if (thread.intArg(2) >>> 0 > MAX_OPERATIONS) return -errno.E2BIG;
  const operations = thread.memory.load(thread.arg(1), thread.intArg(2) * SEMBUF.size);
  let mayWait = false;
  for (let at = SEMBUF.flags; at < operations.length; at += SEMBUF.size) {
    mayWait ||= (operations.readUInt16LE(at) & IPC_NOWAIT) === 0;
    operations.writeUInt16LE(operations.readUInt16LE(at) | IPC_NOWAIT, at);
  }
  const hasTimeout = thread.syscall !== SEMOP && thread.arg(3) !== 0;
  const until = hasTimeout ? clock.deadlineAfter(thread.memory.readDuration(thread.arg(3))) : Infinity;
  for (let hasWaited = false; ; hasWaited = true) {
    const result = thread.execute({ 1: clock.placeInSharedPage(operations) }, SEMOP);
    if (result === 0) threads.notify(SEMAPHORE_CHANGED);
    if (result === -errno.EINVAL && hasWaited) return -errno.EIDRM;
    if (result !== -errno.EAGAIN || !mayWait || clock.now >= until) return result;
    const wakeup = yield {
      channel: SEMAPHORE_CHANGED,
      deadline: Math.min(until, clock.deadlineAfter(SEMAPHORE_RETRY_INTERVAL_NS)),
      failsAfterStop: true,
    };
    if (wakeup === 'signal') return -errno.EINTR;
  }
}
