/** In the run folder of a plan. Lists a `CrashSite` for each process of a node that a signal has crashed. */
export const CRASH_SITES_FILE = 'crash-sites.json';

export interface CrashSite {
  readonly node: string;
  /** Virtual time, in ns. */
  readonly time: number;
  /** The program's own functions, innermost first, up to the first that has no symbol. */
  readonly functions: readonly string[];
}
