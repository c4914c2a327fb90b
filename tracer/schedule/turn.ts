/** Runs one thread for one step: serves the system call that it stands at, and lets it run up to its next one. */
import { syscallName, syscallNumber } from '../client/syscall-names.ts';
import { leaveDetour } from '../calls/in-process/detours.ts';
import type { InProcessCalls } from '../calls/in-process/in-process-calls.ts';
import { handlerOf } from '../calls/index.ts';
import { MILLISECOND } from '../world/clock.ts';
import { placeMapping } from '../layout/placement.ts';
import { afterExec } from '../main/exec.ts';
import { emulateInstruction, trapInLibrary } from '../probes/unrepeatable.ts';
import { CallError, signals, sys } from '../kernel/libc.ts';
import { prepareRobustLocks } from '../world/robust-locks.ts';
import { isFatal, isInterrupted } from '../world/signals.ts';
import { IN_CYCLE_STATUS, spinSleep, watchForSpin } from './spin.ts';
import { PTRACE_EVENT, isStop, StalledThreadError, stopEvent, stopSignal } from '../kernel/stops.ts';
import { PASS_THROUGH, RESTART, type Outcome, type Thread, type Wait } from '../world/thread.ts';
import { ThreadEndedError } from '../kernel/tracee.ts';
import { UnsupportedError, type World } from '../world/world.ts';
import { statFields } from '../../platform/os/process-table.ts';
import type { Observer } from './observer.ts';
import type { Policy } from './policy.ts';

const EXIT = syscallNumber('exit');
const EXIT_GROUP = syscallNumber('exit_group');
/** Time stands still while the driver runs, so a driver that never waits must sleep after this many calls. */
const MAX_DRIVER_CALLS = 200_000;
/** About how often a thread may read the clock without a system call before it yields. */
const CLOCK_READ_BUDGET = { program: 2000, driver: 100_000 } as const;
/** A thread is also preempted after about this many emulated instructions, such as reads of the cycle counter. */
const COUNTER_READ_BUDGET = 1000;
/** A long series of quiet calls may be a loop that polls for a file, so the thread then sleeps for 1 ms at intervals. */
const QUIET_CALL_THROTTLE = { from: 10_000, interval: 100 } as const;

/** The watchdog cannot see a spin in a thread that keeps stopping for the address of a mapping. */
const MAX_PLACEMENTS = 500_000;

/** What a turn needs from the scheduler. */
export interface TurnContext {
  readonly world: World;
  readonly policy: Policy;
  readonly inProcessCalls: InProcessCalls;
  readonly observers: readonly Observer[];
}

export function takeTurn(thread: Thread, context: TurnContext): void {
  const { world, policy, observers, inProcessCalls } = context;
  thread.turnCount++;
  world.threads.beginTurn(thread);
  inProcessCalls.beginTurn(thread);
  try {
    if (!world.breakpoints.beforeTurn(thread)) return;
    for (let calls = 0; ; calls++) {
      if (thread.position !== 'elsewhere' && !handlePendingCall(thread, context)) return;
      if (!runToNextCall(thread, context)) return;
      for (const observer of observers) observer.onCall?.(thread);
      if (thread.process.isStopped) return;
      if (thread.isDriver && calls < MAX_DRIVER_CALLS) continue;
      if (thread.isDriver)
        return parkThread(thread, { deadline: world.clock.deadlineAfter(MILLISECOND) }, context);
      if (world.holds?.holdBeforeCall(thread) === true) return;
      if (isPolling(thread))
        return parkThread(thread, { deadline: world.clock.deadlineAfter(MILLISECOND) }, context);
      if (policy.preempts(thread, calls)) return;
    }
  } catch (error) {
    if (!(error instanceof ThreadEndedError)) throw error;
    thread.task = undefined;
    world.threads.processEnded(thread, error.status);
  } finally {
    inProcessCalls.endTurn(thread);
  }
}

/** Counts the call that the thread has reached. */
function isPolling(thread: Thread): boolean {
  const isQuiet = handlerOf(thread.syscall)?.isQuiet(thread) === true;
  thread.quietCallsLeft = isQuiet ? (thread.quietCallsLeft ?? QUIET_CALL_THROTTLE.from) - 1 : undefined;
  if (thread.quietCallsLeft !== 0) return false;
  thread.timeSlice.renew();
  thread.quietCallsLeft = thread.timeSlice.callBudget(QUIET_CALL_THROTTLE.interval);
  return true;
}

/** Handles the thread's pending system call. Returns false if the thread has to wait. */
function handlePendingCall(thread: Thread, context: TurnContext): boolean {
  let outcome: Outcome | undefined;
  try {
    outcome = runHandler(thread, context);
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    outcome = error.result;
  }
  if (outcome === undefined) return false;
  if (outcome === RESTART) thread.restart();
  else if (outcome !== PASS_THROUGH) thread.finishSyscall(outcome);
  else if (thread.position === 'after') thread.finishSyscall(thread.execute());
  return true;
}

/** Starts or continues the handler. Returns undefined if it has parked the thread. */
function runHandler(thread: Thread, context: TurnContext): Outcome | undefined {
  const task = thread.task ?? handlerOf(thread.syscall)?.handle(thread, context.world);
  if (task === undefined) throw new UnsupportedError(`made the system call ${syscallName(thread.syscall)}`);
  if (typeof task !== 'object') return task;
  thread.task = undefined;
  let next = task.next(thread.wakeup);
  while (next.done !== true && isInterrupted(thread, next.value)) next = task.next('signal');
  if (next.done === true) return next.value;
  thread.task = task;
  parkThread(thread, next.value, context);
  return undefined;
}

/** Makes the thread wait. A thread that is not stopped at a system call then continues where it was. */
function parkThread(thread: Thread, wait: Wait, { world, policy }: TurnContext): void {
  const until = Math.max(wait.deadline ?? Infinity, world.clock.now);
  if (!thread.isBusy) thread.busyCount = 0;
  thread.park(wait, thread.isDriver ? until : policy.deadline(thread, until));
}

/** Runs the thread up to its next system call. Returns false if the step ends before the thread reaches one. */
function runToNextCall(thread: Thread, context: TurnContext): boolean {
  const { world } = context;
  const { clock, threads, breakpoints } = world;
  const { process } = thread;
  trapInLibrary(thread);
  world.jvms.beforeRun(thread);
  breakpoints.beforeRun(thread);
  const isExiting =
    thread.position === 'before' && (thread.syscall === EXIT || thread.syscall === EXIT_GROUP);
  const leavesProcess = isExiting && thread.syscall === EXIT && process.threads.size > 1;
  if (isExiting) prepareRobustLocks(leavesProcess ? [thread] : process.threads);
  if (leavesProcess && thread.tid === process.pid) return endMainThread(thread, world);
  world.tool?.beginStretch(thread);
  const clockReads = thread.isDriver
    ? CLOCK_READ_BUDGET.driver
    : thread.timeSlice.callBudget(CLOCK_READ_BUDGET.program);
  let counterReadsLeft = thread.timeSlice.callBudget(COUNTER_READ_BUDGET);
  for (let signal = 0; counterReadsLeft > 0;) {
    clock.publish(process.group, world.processors.getCurrentCpu(thread), clockReads);
    const status = resumeUntilStop(thread, signal, isExiting, context);
    if (status === undefined) return false;
    if (!isStop(status)) {
      if (leavesProcess) threads.threadEnded(thread);
      else threads.processEnded(thread, status);
      return false;
    }
    if (status === IN_CYCLE_STATUS) {
      const sleep = spinSleep(thread, world);
      world.cpu.skipSpinLoop(thread);
      parkThread(thread, sleep, context);
      return false;
    }
    signal = 0;
    switch (stopEvent(status)) {
      case PTRACE_EVENT.seccomp:
        thread.spinningSince = undefined;
        thread.isBusy = clock.isBudgetSpent;
        if (thread.isBusy) thread.timeSlice.renew();
        return true;
      case PTRACE_EVENT.exec:
        afterExec(thread, world);
        breakpoints.afterExec(process);
        return false;
      case PTRACE_EVENT.vfork: {
        const child = threads.addChild(thread).process;
        child.vforkParent = thread;
        breakpoints.afterFork(process, child);
        parkThread(thread, { ignoresSignals: true }, context);
        return false;
      }
      case PTRACE_EVENT.fork:
      case PTRACE_EVENT.clone:
        breakpoints.afterFork(process, threads.addChild(thread).process);
        for (const observer of context.observers) observer.onClone?.(thread);
        if (!thread.isDriver) return false;
        break;
      case PTRACE_EVENT.stop:
        process.isStopped ||= stopSignal(status) !== signals.SIGTRAP;
        break;
      default:
        signal = world.jobs.beforeDelivery(thread, stopSignal(status));
        if (signal === 0) return false;
        if (!emulateInstruction(thread, signal, world)) {
          if (thread.id !== thread.tid && isFatal(thread, signal)) prepareRobustLocks(process.threads);
          for (const observer of context.observers) observer.onSignal?.(thread, signal);
          break;
        }
        signal = 0;
        counterReadsLeft--;
    }
  }
  thread.callsBeforeSwitch = 0;
  thread.timeSlice.renew();
  return false;
}

/**
 * Runs the thread to its next stop, and returns the wait status. Breakpoints and in-process calls do not count as stops,
 * because they must not affect the run. Returns undefined if the thread was parked at a breakpoint.
 */
function resumeUntilStop(
  thread: Thread,
  signal: number,
  isExiting: boolean,
  { world, inProcessCalls }: TurnContext,
): number | undefined {
  const { clock, breakpoints, jvms, tool, isolation } = world;
  const { syscall } = thread;
  let placements = 0;
  for (let pending = signal; ; pending = 0) {
    const mayEnd = pending !== 0 || isExiting;
    tool?.beforeResume?.(thread);
    inProcessCalls.beforeResume(thread);
    const onBusy = watchForSpin(thread, clock.now);
    const status =
      breakpoints.stepOver(thread) ??
      tool?.resume(thread, pending, mayEnd, onBusy) ??
      thread.resume(pending, mayEnd, onBusy);
    if (isSignal(status)) leaveDetour(thread);
    inProcessCalls.afterStop(thread);
    if (clock.syncFromSharedPage()) thread.heldSinceClockRead ??= 0;
    if (jvms.onStop(thread, status) || breakpoints.onStop(thread, status)) {
      if (thread.wait !== undefined) return undefined;
      continue;
    }
    if (stopEvent(status) !== PTRACE_EVENT.seccomp) return status;
    if (inProcessCalls.serve(thread)) tool?.beginStretch(thread);
    else if (isolation.fixedAddresses || !placeMapping(thread)) return status;
    else if (++placements > MAX_PLACEMENTS) throw new StalledThreadError(true);
    thread.syscall = syscall;
    thread.position = 'elsewhere';
  }
}

const isSignal = (status: number): boolean =>
  isStop(status) && stopEvent(status) === 0 && stopSignal(status) !== signals.SIGTRAP;

/** The kernel reports the end of a main thread only when its whole process has ended. */
function endMainThread(thread: Thread, { threads }: World): false {
  thread.release();
  while ((statFields(`/proc/${thread.tid}/stat`)[0] ?? 'Z') !== 'Z') sys.yield();
  threads.threadEnded(thread);
  return false;
}
