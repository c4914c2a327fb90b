/** How logs and other tools follow a run. */
import type { TracerEnd } from '../client/protocol.ts';
import type { Thread } from '../world/thread.ts';

/** An observer must not change the run: it may not wake threads, advance the clock or draw from the run's streams. */
export interface Observer {
  /** Called when any thread, the driver's too, has stopped before a system call. Its arguments can be read. */
  onCall?(thread: Thread): void;
  /** Called when a thread has started a thread or forked, and is still in that call. */
  onClone?(parent: Thread): void;
  /** Called after each step of a program. `syscall` is the call that began the step, or -1. */
  onStep?(step: ObservedStep): void;
  /** Called when a thread is stopped before it receives a signal. */
  onSignal?(thread: Thread, signal: number): void;
  /** Called when a thread has not given up its turn, which ends the run. The thread is stopped. */
  onStall?(thread: Thread, isSpinning: boolean): void;
  /** Called before the remaining processes are killed. */
  onEnd?(end: TracerEnd): void;
}

export interface ObservedStep {
  readonly thread: Thread;
  /** The id of the thread at the start of the step. `exec` can change it. */
  readonly tid: number;
  readonly syscall: number;
}
