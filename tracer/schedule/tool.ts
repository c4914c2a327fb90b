/** How a debugger, or a list of system calls, follows a thread more closely than an `Observer` can. */
import type { Thread } from '../world/thread.ts';
import type { Observer } from './observer.ts';

/** Examines a thread that has computed for a long time. May end the wait for it with a status. */
export type BusyThreadHandler = ((thread: Thread, isLong: boolean) => number | undefined) | undefined;

/**
 * Resumes threads in the scheduler's place. A tool may stop a thread as often as it likes, but must hide those stops.
 * A *stretch* is the execution of one thread up to its next system call, or to the end of its step.
 */
export interface ThreadResumingTool extends Observer {
  /** Called when the harness has found that the nodes do not recover, before it ends them. */
  onStuckSystem?(): void;
  /** Called after the thread's system call has been served. */
  beginStretch(thread: Thread): void;
  /** Called before `resume`, and before the thread passes a breakpoint of a probe. */
  beforeResume?(thread: Thread): void;
  /** Replaces `Tracee.resume`. */
  resume(thread: Thread, signal: number, mayEnd: boolean, onBusy: BusyThreadHandler): number;
}
