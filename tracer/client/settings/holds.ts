/** Which threads a run holds. `tracer/client/holds/` implements holds. */

/** A file call, the data of a TCP write, or the second part of that data. */
export type LateEvent = 'file' | 'send' | 'split';

export const isLateEvent = (at: Hold['at']): at is LateEvent =>
  at === 'file' || at === 'send' || at === 'split';

/** Identifies a hold without naming a thread, so that it still applies when other holds are removed. */
export interface Hold {
  /** The node whose thread is held. Absent for a command. */
  readonly node?: string | undefined;
  /** The id of the executable or library (`Binary.id`), or the name of a late event, such as `openat state.tmp`. */
  readonly binary: string;
  /** `Binary.layout`, which identifies the same code in another build. */
  readonly layout?: string | undefined;
  /** The address of the instruction in that file; or the start of a new thread, the exit of the process, a spurious wakeup or a late event. */
  readonly at: number | 'start' | 'exit' | 'wakeup' | LateEvent;
  /** The virtual time from which passes are counted, in ms. */
  readonly from: number;
  /** The number of the pass at which the thread is held, starting at 1. */
  readonly pass: number;
  /** In ms. */
  readonly for: number;
}

/** A loop that makes no system call until another thread tells it to stop. */
export interface EndlessLoop {
  /** The id of the executable or library. */
  readonly binary: string;
  /** `Binary.layout`, which identifies the same code in another build. */
  readonly layout?: string | undefined;
  /** The addresses of the loop's sites in that file. */
  readonly sites: readonly number[];
}

/** How a run treats threads that loop without blocking. */
export interface LoopOptions {
  /** The virtual time in ms from which they get long sleeps, which save CPU time but may cause a timeout. */
  readonly slowFrom?: number | undefined;
  /** The loops to preempt by a breakpoint. */
  readonly endless: readonly EndlessLoop[];
}

export interface HoldOptions {
  /** The holds to repeat. By default, the seed draws them. */
  readonly list?: readonly Hold[] | undefined;
  /** Limits drawn holds to the executables, libraries and functions that match one of these patterns. */
  readonly only?: readonly string[] | undefined;
  /** Draws long holds in most seeds, and lets holds outlast the program's timeouts. */
  readonly slowsThreads?: boolean | undefined;
  /** Sets the breakpoints but holds no thread. The run then differs only if a program notices them. */
  readonly isDry?: boolean | undefined;
  readonly loops?: LoopOptions | undefined;
  /** Looks up the function and the source line of each hold. */
  readonly locates?: boolean | undefined;
  /** Loads a script into Node.js and Python that finds the origins of late events. This changes the run. */
  readonly findsOrigins?: boolean | undefined;
}
