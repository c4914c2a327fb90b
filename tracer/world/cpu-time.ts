/** CPU clocks and their timers. A thread's CPU time is the virtual time that has passed during its own steps. */
import { CallError, errno } from '../kernel/libc.ts';
import { MILLISECOND, PROCESS_CPU, THREAD_CPU, type Clock } from './clock.ts';
import type { CpuUsage, Thread } from './thread.ts';
import type { Threads } from './threads.ts';
import type { TimeBase } from './timers.ts';

/** While a timer waits for CPU time, clock readings take this many times as long, so that a computing loop reaches it. */
const TIMER_SCALE = 100;
/** Bits of a negative clock id. The rest is the complement of a process or thread id. */
const PER_THREAD = 4;
const DEVICE_CLOCK = 3;

export class CpuTime {
  readonly #clock: Clock;
  readonly #threads: Threads;
  #runningThread: Thread | undefined;
  #runningSince = 0;

  constructor(clock: Clock, threads: Threads) {
    this.#clock = clock;
    this.#threads = threads;
  }

  begin(thread: Thread): void {
    this.#runningThread = thread;
    this.#runningSince = this.#clock.now;
    const scale = timeUntilCpuTimer(thread) < Infinity ? TIMER_SCALE : 1;
    this.#clock.beginStep(thread.process.cpu.time, thread.cpu.time, scale);
  }

  end(): void {
    const thread = this.#runningThread!;
    const elapsed = this.#clock.now - this.#runningSince;
    this.#runningThread = undefined;
    thread.cpu.time += elapsed;
    thread.process.cpu.time += elapsed;
    if (thread.hasEnded) return;
    thread.cpu.timers.fireUntil(thread.cpu.time);
    thread.process.cpu.timers.fireUntil(thread.process.cpu.time);
  }

  /** Call when the running thread is found in a loop that changes nothing. The loop lasts until its next CPU timer. */
  skipSpinLoop(thread: Thread): void {
    const left = timeUntilCpuTimer(thread);
    this.#runningSince -= left < Infinity ? left : MILLISECOND;
  }

  /** Returns the CPU time of a process or thread in ns, including the current step. */
  timeOf(usage: CpuUsage): number {
    const isRunning = usage === this.#runningThread?.cpu || usage === this.#runningThread?.process.cpu;
    return usage.time + (isRunning ? this.#clock.now - this.#runningSince : 0);
  }

  /** Returns the CPU clock that `id` names for `thread`. Throws `CallError` if there is none. */
  resolveCpuClock(id: number, thread: Thread): TimeBase {
    const usage = this.#usageOf(id, thread);
    if (usage === undefined) throw new CallError(errno.EINVAL);
    return { timers: usage.timers, now: () => this.timeOf(usage) };
  }

  #usageOf(id: number, thread: Thread): CpuUsage | undefined {
    if (id === PROCESS_CPU) return thread.process.cpu;
    if (id === THREAD_CPU) return thread.cpu;
    if (id >= 0 || (id & DEVICE_CLOCK) === DEVICE_CLOCK) return undefined;
    const owner = ~(id >> 3);
    if ((id & PER_THREAD) === 0)
      return (owner === 0 ? thread.process : this.#threads.processes.get(owner))?.cpu;
    const other = owner === 0 ? thread : this.#threads.findById(owner);
    return other?.process === thread.process ? other.cpu : undefined;
  }
}

function timeUntilCpuTimer({ cpu, process }: Thread): number {
  return Math.min(cpu.timers.nextDeadline - cpu.time, process.cpu.timers.nextDeadline - process.cpu.time);
}
