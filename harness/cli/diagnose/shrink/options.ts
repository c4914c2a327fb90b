/** The options of `faultline shrink`. */
import type { VerboseOptions } from '../../../views/terminal/verbose.ts';

export interface ShrinkCliOptions extends VerboseOptions {
  readonly budget?: string;
  /** The signature of the finding to preserve. */
  readonly finding?: string;
  readonly host?: string;
  readonly bin?: string;
  /** How many times to rerun the shrunk plan of an external program in real time, to see how often it fails. */
  readonly confirm?: number;
  readonly seed?: string;
  readonly jobs: number;
  readonly out: string;
  readonly json?: boolean;
  readonly yes?: boolean;
}

/** The default of `--budget`, in ms. */
export const DEFAULT_BUDGET_MS = { usual: 60_000, program: 300_000 };
export const DEFAULT_CONFIRMATIONS = 3;
