/**
 * Lets the monitor thread of a Go program (`sysmon`) oversleep while it has nothing to do. It asks to sleep for 20 µs at
 * a time, which would be a quarter of all steps of a server. Its one urgent task is to hand on the processor of a thread
 * that is blocked in a system call, so it wakes on time after that has happened.
 */
import { ElfFile } from '../binaries/elf.ts';
import { syscallNumber, splitWords } from '../client/syscall-names.ts';
import { MILLISECOND, type Clock } from '../world/clock.ts';
import type { Process, Thread } from '../world/thread.ts';

const NANOSLEEP = syscallNumber('nanosleep');
/** The calls in which Go's scheduler waits for work. */
const IDLE_CALLS = new Set(
  splitWords('futex epoll_wait epoll_pwait nanosleep sched_yield').map(syscallNumber),
);
/** The monitor is the first thread that a Go program creates. */
const MONITOR_THREAD_NUMBER = 2;
/** The longest sleep that the monitor asks for by itself. */
const MAX_MONITOR_SLEEP_NS = 10 * MILLISECOND;
/** The monitor takes a processor away at its second look. */
const ON_TIME_SLEEP_COUNT = 2;

interface MonitorState {
  readonly thread: Thread;
  /** The deadline that the current sleep would have had. */
  originalDeadline: number;
  /** How many more sleeps end on time. */
  onTimeSleepsLeft: number;
}

export class GoMonitors {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #isGo: (thread: Thread) => boolean;
  readonly #monitors = new WeakMap<Process, MonitorState>();
  readonly #examinedThreads = new WeakSet<Thread>();

  constructor(clock: Pick<Clock, 'now'>, isGo = runsGo) {
    this.#clock = clock;
    this.#isGo = isGo;
  }

  /** Call before a thread is parked until `deadline`. Returns the deadline to use. */
  adjust(thread: Thread, deadline: number): number {
    const call = thread.position === 'before' ? thread.syscall : -1;
    if (isMonitorSleep(thread)) this.#examineThread(thread);
    const monitor = this.#monitors.get(thread.process);
    if (monitor === undefined) return deadline;
    if (monitor.thread !== thread) {
      if (!IDLE_CALLS.has(call)) this.#wakeMonitor(monitor);
      return deadline;
    }
    monitor.originalDeadline = deadline;
    if (call !== NANOSLEEP || monitor.onTimeSleepsLeft-- > 0) return deadline;
    return Math.max(deadline, this.#clock.now + MAX_MONITOR_SLEEP_NS);
  }

  #wakeMonitor(monitor: MonitorState): void {
    const { thread, originalDeadline } = monitor;
    monitor.onTimeSleepsLeft = ON_TIME_SLEEP_COUNT - (thread.wait === undefined ? 0 : 1);
    if (thread.wait !== undefined && thread.deadline > originalDeadline)
      thread.park(thread.wait, originalDeadline);
  }

  #examineThread(thread: Thread): void {
    if (this.#examinedThreads.has(thread)) return;
    this.#examinedThreads.add(thread);
    if (this.#isGo(thread))
      this.#monitors.set(thread.process, { thread, originalDeadline: 0, onTimeSleepsLeft: 0 });
  }
}

/** Returns whether the thread, if it belongs to a Go program, is the monitor and stands at its periodic sleep. */
export function isMonitorSleep({ number, position, syscall }: Thread): boolean {
  return number === MONITOR_THREAD_NUMBER && position === 'before' && syscall === NANOSLEEP;
}

export function runsGo({ tid }: Thread): boolean {
  return (
    ElfFile.read(`/proc/${tid}/exe`, ({ sections }) =>
      sections.some(({ name }) => name.endsWith('.gopclntab')),
    ) === true
  );
}
