/** The options of `faultline explore`. */
import type { ExplorationSettings } from '../../../campaign/plans/exploration.ts';
import type { VerboseOptions } from '../../../views/terminal/verbose.ts';
import type { LastingOptions } from '../../options/campaign-options.ts';
import type { KnownOptions } from '../../options/known-option.ts';
import type { OverrideOptions } from '../../options/overrides.ts';
import type { Reporter } from '../../options/reporter-option.ts';

export interface ExploreCliOptions
  extends ExplorationSettings, OverrideOptions, VerboseOptions, KnownOptions, LastingOptions {
  readonly seeds?: number;
  readonly coverage?: boolean;
  readonly limit?: number;
  readonly shrink?: boolean;
  /** Set by `explore()`. The only output is then a JSON object with the report and the message of a failure. */
  readonly forTest?: boolean;
  readonly json?: boolean;
  readonly reporter: readonly Reporter[];
  /** File to which a coverage record is appended. */
  readonly trend?: string;
}

/**
 * Defaults of `--seeds` and `--limit` (ms), for simulations (`thread`) and for runs that start processes. For the
 * latter, the run's duration is added to the limit.
 */
export const DEFAULTS = {
  thread: { seeds: 1000, limit: 60_000 },
  /** A seed makes hundreds of trials. */
  requests: { limit: 600_000 },
  processes: { seeds: 100, limit: 300_000 },
} as const;
