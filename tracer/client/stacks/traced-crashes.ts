/** The file in a run folder that lists a `TracedCrash` for each process that a signal has crashed. */
export const CRASHES_FILE = 'crashes.json';

export interface TracedCrash {
  readonly node: string;
  /** Virtual time, in ns. */
  readonly time: number;
  /** The program's own functions, innermost first, up to the first that has no symbol. */
  readonly functions: readonly string[];
}

/** Lists the threads and goroutines of a run that has stalled, without repetitions. */
export const WAITING_FILE = 'waiting.json';

export interface WaitingThread {
  /** The program's own functions on its stack, innermost first. */
  readonly functions: readonly string[];
  readonly awaitsLock: boolean;
  /** The file that an interpreter runs, if its functions have no names. */
  readonly script?: string;
}
