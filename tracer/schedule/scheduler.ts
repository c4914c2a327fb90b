/** Runs one step at a time, and advances virtual time when all threads wait. A `Policy` chooses among runnable threads. */
import { InProcessCalls } from '../calls/in-process/in-process-calls.ts';
import type { TracerEnd } from '../client/protocol.ts';
import { splitWords, syscallName, syscallNumber } from '../client/syscall-names.ts';
import { generalRegisters } from '../kernel/registers.ts';
import { isStop, StalledThreadError } from '../kernel/stops.ts';
import { STEP_NS } from '../world/clock.ts';
import { signalName } from '../world/signals.ts';
import { describeThread, type Thread } from '../world/thread.ts';
import { UnsupportedError, type World } from '../world/world.ts';
import { JavaDeadlocks } from '../java/deadlocks.ts';
import type { Observer } from './observer.ts';
import type { Policy } from './policy.ts';
import type { RunQueue } from './run-queue.ts';
import { takeTurn, type TurnContext } from './turn.ts';

/** How long to wait for input from the harness when nothing else can happen, in real ms. */
const IDLE_POLL_MS = 100;
/** A step that only begins the wait of one of these calls changes no descriptor. */
const WAITING_CALLS = new Set(
  splitWords('futex epoll_wait epoll_pwait nanosleep clock_nanosleep').map(syscallNumber),
);
const MAX_LISTED_THREADS = 8;
/** No step is possible: all threads wait, and no timer is pending. */
const IDLE_RESULT = 'idle';

export class Scheduler implements TurnContext {
  readonly world: World;
  readonly policy: Policy;
  readonly observers: Observer[] = [];
  readonly inProcessCalls: InProcessCalls;
  readonly #queue: RunQueue;
  /** Whether a descriptor may have become ready since the last poll. */
  #mayHaveEvents = true;
  readonly #javaDeadlocks: JavaDeadlocks;

  /** `queue` must be the one that the world's threads report to. */
  constructor(world: World, queue: RunQueue, policy: Policy) {
    this.world = world;
    this.#queue = queue;
    this.policy = policy;
    this.inProcessCalls = new InProcessCalls(world, this.observers);
    this.#javaDeadlocks = new JavaDeadlocks(world);
  }

  /** Runs until the root process ends, until the virtual time `limit`, or until `check` ends the run. */
  run(limit: number, check?: () => TracerEnd | undefined): TracerEnd {
    for (;;) {
      const end = this.step(limit);
      // A driver always waits for input from the harness, so that is no deadlock.
      if (end === IDLE_RESULT && this.world.control !== undefined) this.#queue.poll(IDLE_POLL_MS);
      else if (end === IDLE_RESULT) return { kind: 'deadlock', reason: this.#describeWaits() };
      else if (end !== undefined) return end;
      else if (this.world.isOver) return { kind: 'exited', code: 0 };
      const cut = this.world.rootStatus === undefined ? check?.() : undefined;
      if (cut !== undefined) return cut;
    }
  }

  /** Returns whether, within `steps` steps, all threads wait and no timer is pending. */
  runUntilIdle(steps: number): boolean {
    let end: ReturnType<Scheduler['step']>;
    while (end === undefined && steps-- > 0) end = this.step();
    return end === IDLE_RESULT;
  }

  /** Runs one step, after waiting for a runnable thread. Returns how the run has ended, if it has. */
  step(limit = Infinity): TracerEnd | typeof IDLE_RESULT | undefined {
    const { world } = this;
    const { clock, timers, threads } = world;
    const queue = this.#queue;
    while (world.rootStatus === undefined) {
      if (clock.now >= limit) return { kind: 'timeout' };
      this.#mayHaveEvents = threads.collectKilled() || this.#mayHaveEvents;
      this.#mayHaveEvents ||= timers.nextDeadline <= clock.now;
      timers.fireUntil(clock.now);
      if (this.#mayHaveEvents) queue.poll(0);
      this.#mayHaveEvents = false;
      const next = Math.min(timers.nextDeadline, queue.expire(clock.now));
      const thread =
        queue.takePreferred() ??
        (queue.readyThreads.length > 0 ? this.policy.choose(queue.readyThreads) : undefined);
      if (thread !== undefined) return this.#runThread(thread);
      const reason = world.control === undefined ? this.#javaDeadlocks.find() : undefined;
      if (reason !== undefined) return { kind: 'deadlock', reason };
      if (next < Infinity) clock.now = Math.min(next, limit);
      else if (world.rootStatus === undefined) return IDLE_RESULT;
    }
    return decodeWaitStatus(world.rootStatus);
  }

  #runThread(thread: Thread): TracerEnd | undefined {
    const { isDriver, id: tid } = thread;
    const syscall = thread.position === 'elsewhere' ? -1 : thread.syscall;
    const wasWaiting = thread.task !== undefined;
    const { world } = this;
    if (!isDriver) world.beginStep(thread);
    if (!isDriver) world.clock.now += STEP_NS;
    try {
      takeTurn(thread, this);
    } catch (error) {
      const reason = `${describeThread(thread)} ${describeFatalError(error, thread)}`;
      if (error instanceof StalledThreadError && stopThread(thread))
        for (const observer of this.observers) observer.onStall?.(thread, error.isSpinning);
      const isSpinning = error instanceof StalledThreadError && error.isSpinning;
      return { kind: 'unsupported', reason, ...(isSpinning && { isSpinning }) };
    }
    const hasOnlyParked =
      !wasWaiting && thread.task !== undefined && WAITING_CALLS.has(syscall) && thread.syscall === syscall;
    this.#mayHaveEvents = isDriver || !hasOnlyParked;
    if (isDriver) return undefined;
    world.endStep();
    if (world.refusals.fatalReason !== undefined)
      return { kind: 'unsupported', reason: world.refusals.fatalReason };
    world.jvms.afterStep(thread);
    const step = { thread, tid, syscall };
    for (const observer of this.observers) observer.onStep?.(step);
    return undefined;
  }

  #describeWaits(): string {
    const { allThreads } = this.world.threads;
    const listed = allThreads
      .slice(0, MAX_LISTED_THREADS)
      .map((thread) => `${describeThread(thread)} in ${syscallName(thread.syscall)}`);
    return [
      ...listed,
      ...(allThreads.length > MAX_LISTED_THREADS ? [`${allThreads.length - MAX_LISTED_THREADS} more`] : []),
    ].join(', ');
  }
}

/** Stops a thread that may still be running. Returns false if it has ended instead, or does not stop. */
function stopThread(thread: Thread): boolean {
  try {
    return generalRegisters(thread.tid) !== undefined || isStop(thread.interrupt());
  } catch (error) {
    if (error instanceof StalledThreadError) return false;
    throw error;
  }
}

/** Returns why the run cannot continue. Throws `error` if the program is not its cause. */
function describeFatalError(error: unknown, thread: Thread): string {
  if (error instanceof UnsupportedError) return error.message;
  const call = syscallName(thread.syscall);
  // Node.js throws these where the kernel, given the same arguments, would return an error.
  if (error instanceof RangeError || (error instanceof Error && 'syscall' in error))
    return `made the system call ${call}, which the tracer could not serve (${error.message})`;
  if (!(error instanceof StalledThreadError)) throw error;
  return error.isSpinning
    ? `spins: ${thread.syscall < 0 ? '' : `after ${call} `}it made no system call at which another thread could run`
    : `is blocked in the kernel, in or after ${call}`;
}

function decodeWaitStatus(status: number): TracerEnd {
  const number = status & 0x7f;
  if (number === 0) return { kind: 'exited', code: status >> 8 };
  return { kind: 'killed', signal: signalName(number) };
}
