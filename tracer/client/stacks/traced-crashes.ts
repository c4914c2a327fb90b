/** The file in a run folder that lists a `TracedCrash` for each process that a signal has crashed. */
export const CRASHES_FILE = 'crashes.json';

export interface TracedCrash {
  readonly node: string;
  /** Virtual time, in ns. */
  readonly time: number;
  /** The program's own functions, innermost first, up to the first that has no symbol. */
  readonly functions: readonly string[];
}
