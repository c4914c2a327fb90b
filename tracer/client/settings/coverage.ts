/** Which code coverage a run records. `tracer/client/coverage/` implements it. */

/** Virtual times, in ms. */
export interface CoverageInterval {
  readonly node: string;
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
