/** The options of `faultline explore`. */
import type { Losses } from '../../../../nemesis/host.ts';
import type { Shard } from '../../../campaign/shards/shard.ts';
import type { OverrideOptions } from '../../options/overrides.ts';
import type { Reporter } from '../../options/reporter-option.ts';
import type { VerboseOptions } from '../../../views/terminal/verbose.ts';

export interface ExploreCliOptions extends OverrideOptions, VerboseOptions {
  readonly seeds?: number;
  readonly for?: number;
  readonly jobs: number;
  readonly keepGoing?: boolean;
  readonly steer: boolean;
  readonly coverage?: boolean;
  /**
   * Whether to inject a power loss at each kind of file operation that a first run performs, instead of generating
   * variations.
   */
  readonly moments?: boolean;
  readonly loses?: Losses | 'nothing';
  readonly limit?: number;
  readonly out: string;
  readonly json?: boolean;
  readonly reporter: readonly Reporter[];
  readonly shard?: Shard;
  /** URL of the Redis server from which workers take seeds. */
  readonly queue?: string;
  readonly resume?: boolean;
  /** Whether to search for variations that reach the marks no seed reached. */
  readonly reach?: boolean;
  /** File to which a coverage record is appended. */
  readonly trend?: string;
  /** Fixes choices of `explore.variants`: maps the name of a dimension to the only choice to use. */
  readonly variant?: { readonly [dimension: string]: string };
  /** File of known findings. */
  readonly known?: string;
  readonly updateKnown?: boolean;
}

/**
 * Defaults of `--seeds` and `--limit` (ms), for simulations (`thread`) and for runs that start processes. For the
 * latter, the run's duration is added to the limit.
 */
export const DEFAULTS = {
  thread: { seeds: 1000, limit: 60_000 },
  processes: { seeds: 100, limit: 300_000 },
} as const;
