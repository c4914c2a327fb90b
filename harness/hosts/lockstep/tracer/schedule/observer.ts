/** How logs and other tools follow a run. */
import type { Thread } from '../world/thread.ts';

/** An observer must not change the run: it may not wake threads, advance the clock or draw from the run's streams. */
export interface Observer {
  /** Called when any thread, the driver's too, has stopped before a system call. Its arguments can be read. */
  onCall?(thread: Thread): void;
  /** Called after each step of a program. `syscall` is the call that began the step, or -1. */
  onStep?(step: Step): void;
}

export interface Step {
  readonly thread: Thread;
  /** The id of the thread at the start of the step. `exec` can change it. */
  readonly tid: number;
  readonly syscall: number;
}
