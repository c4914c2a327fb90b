/**
 * Lets a thread give way that spins until another thread finishes a short task, as the runtimes of Go and Erlang do.
 *
 * The tracer notices such a loop in real time. Stopping it is still repeatable if the loop changes nothing: its
 * registers then go through a fixed cycle, and the point of the cycle at which the thread is left depends only on how
 * often it was stopped before. That point must vary: at a fixed one, the thread might always own the lock that the others need.
 */
import { processor } from '../arch/processor.ts';
import { isInDetour } from '../calls/in-process/detours.ts';
import { signals } from '../kernel/libc.ts';
import { PTRACE_EVENT, isStop, StalledThreadError, stopEvent, stopSignal } from '../kernel/stops.ts';
import { REGISTER } from '../kernel/tracee.ts';
import { MILLISECOND } from '../world/clock.ts';
import type { Process, Thread, Wait } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import type { BusyThreadHandler } from './tool.ts';

/** A wait status that the kernel never reports: the thread is stopped in a loop that changes nothing. */
export const IN_CYCLE_STATUS = 0x7fff007f;
/** The maximum length of a detected loop, in instructions. */
const MAX_CYCLE_INSTRUCTIONS = 800;
/** How many times the cycle must be seen. */
const MIN_CYCLE_REPETITIONS = 3;
/** The share of the loop by which each stop moves on. The golden ratio spreads the stops evenly over a loop of any length. */
const STOP_STRIDE_FRACTION = (Math.sqrt(5) - 1) / 2;

/**
 * A spinning thread sleeps for 1 ms at a time until it has spun for `short`, and then for as long as it has spun. The run
 * ends after `most`. The limits count time, because signals cut sleeps short, as when Go preempts a goroutine.
 */
const SPIN_LIMITS = { short: 10 * MILLISECOND, most: 4000 * MILLISECOND } as const;
/** For this long after a sleep, a process is expected to return to the same loop. */
const KNOWN_LOOP_TTL_NS = 50 * MILLISECOND;

interface KnownLoop {
  readonly addresses: ReadonlySet<number>;
  /** The virtual time until which the process is expected to return to the loop. */
  expiresAt: number;
}

/** The loop in which each process was last stopped. Any of its threads may continue a preempted goroutine. */
const knownLoops = new WeakMap<Process, KnownLoop>();

/**
 * Call before a thread resumes. An unknown loop is noticed only after tens of ms of CPU time. A known one is noticed at
 * once, which changes the cost of the run but not its outcome.
 */
export function watchForSpin(thread: Thread, now: number): BusyThreadHandler {
  if (thread.isDriver) return undefined;
  const loop = knownLoops.get(thread.process);
  if (loop === undefined || now > loop.expiresAt) return stopIfBusyTooLong;
  thread.checkSoon();
  return (busy, isLong) => stopInCycle(busy, isLong ? undefined : loop.addresses);
}

const stopIfBusyTooLong: BusyThreadHandler = (thread, isLong) => (isLong ? stopInCycle(thread) : undefined);

/** Returns the sleep of a thread that has `IN_CYCLE_STATUS`. Throws `StalledThreadError` if it has spun for too long. */
export function spinSleep(thread: Thread, { clock: { now }, holds }: World): Wait {
  const untilReleased = holds?.loops.endOfBusyWait(thread, true);
  const deadline = untilReleased ?? endOfSpinSleep(thread, now);
  const slowed = untilReleased === undefined ? holds?.loops.endOfSlowdown(thread) : undefined;
  knownLoops.get(thread.process)!.expiresAt = (slowed ?? deadline) + KNOWN_LOOP_TTL_NS;
  return slowed === undefined ? { deadline } : { deadline: slowed, ignoresSignals: true };
}

function endOfSpinSleep(thread: Thread, now: number): number {
  const elapsed = now - (thread.spinningSince ??= now);
  if (elapsed >= SPIN_LIMITS.most) throw new StalledThreadError(true);
  return now + (elapsed < SPIN_LIMITS.short ? MILLISECOND : Math.min(elapsed, SPIN_LIMITS.most - elapsed));
}

/**
 * Examines a running thread, unless it is outside the addresses `only`. Returns its status if it is left stopped, or
 * undefined if it runs on.
 */
function stopInCycle(thread: Thread, only?: ReadonlySet<number>): number | undefined {
  const status = thread.interrupt();
  if (stopEvent(status) !== PTRACE_EVENT.stop) return status;
  thread.loadRegisters();
  if (only?.has(thread.register(REGISTER.pc)) === false) {
    thread.release();
    return undefined;
  }
  return followCycle(thread, processor.createStepEmulator?.(thread));
}

/** Steps through the loop in which a thread has been interrupted. Returns what `stopInCycle` does. */
function followCycle(
  thread: Thread,
  emulateStep: (() => boolean) | undefined,
  hasEmulated = false,
): number | undefined {
  const cycle: string[] = [];
  const addresses = new Set<number>();
  let length: number | undefined;
  let last = Infinity;
  for (let steps = 0; steps <= last; steps++) {
    if (emulateStep?.() !== true) {
      const status = thread.singleStep();
      if (!isStop(status) || stopEvent(status) !== 0 || stopSignal(status) !== signals.SIGTRAP) return status;
      if (!thread.hasStepped()) return status;
      processor.hideSingleStep(thread);
    } else if (!hasEmulated) {
      // The interruption may have made this instruction fail once, so the states before it need not recur.
      return followCycle(thread, emulateStep, true);
    }
    const state = thread.snapshotRegisters();
    if (isInDetour(thread, thread.register(REGISTER.pc))) {
      // The cycle must be the same with and without detours, so the next check examines it without.
      thread.memory.code.removeDetours(thread.memory, () => true);
      thread.release();
      return undefined;
    }
    addresses.add(thread.register(REGISTER.pc));
    if (length === undefined && state === cycle[0]) {
      length = steps;
      const offset = Math.floor(((thread.spinStopCount * STOP_STRIDE_FRACTION) % 1) * length);
      last = length * MIN_CYCLE_REPETITIONS + ((cycle.indexOf(cycle.toSorted()[0]!) + offset) % length);
    }
    if (length === undefined ? cycle.push(state) > MAX_CYCLE_INSTRUCTIONS : state !== cycle[steps % length]) {
      thread.release();
      return undefined;
    }
  }
  thread.spinStopCount++;
  knownLoops.set(thread.process, { addresses, expiresAt: 0 });
  return IN_CYCLE_STATUS;
}
