/** Which code coverage a run records. `tracer/client/coverage/` implements it. */

/** A block that has run more often before an interval is common. Each run until then costs a stop. */
export const MAX_EARLIER_RUNS = 3;

/** Virtual times, in ms. */
export interface CoverageInterval {
  /** Defaults to all nodes. */
  readonly node?: string | undefined;
  /** Also records the entries of functions that have often run before. */
  readonly includesCommon?: boolean | undefined;
  readonly from: number;
  readonly until: number;
}

export interface CoverageOptions {
  /** `blocks` includes the functions. */
  readonly level: 'functions' | 'blocks';
  /** The virtual time from which code counts, in ms. Defaults to 0. */
  readonly from?: number | undefined;
  /** Records only what this node runs then, and what no node has often run before. */
  readonly interval?: CoverageInterval | undefined;
  /** The addresses of the blocks not to record, in ascending order, by `Binary.id`. Each recorded block costs a stop. */
  readonly skipped?: { readonly [binary: string]: readonly number[] } | undefined;
  /** Adds a `CodeMap` for each binary that `skipped` does not name. */
  readonly hasMaps?: boolean | undefined;
}
