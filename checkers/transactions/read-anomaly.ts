/** An anomaly that a single read shows. */
export interface ReadAnomaly {
  readonly name:
    | 'garbage read'
    | 'initial value lost'
    | 'duplicate element'
    | 'incompatible order'
    | 'aborted read'
    | 'intermediate read'
    | 'future read'
    | 'internal'
    | 'fractured read'
    | 'non-monotonic view'
    | 'lost update';
  /** The reading transaction, the key, the offending element (or -1), and another involved transaction (or -1). */
  readonly reader: number;
  readonly key: number;
  readonly element: number;
  readonly other: number;
  /** For a non-monotonic view: the element written by transaction `other` that the reader had seen before. */
  readonly seen?: number | undefined;
  /** For `internal`: the anomaly is about the reader's own write, whether or not the reader's reads also differ. */
  readonly isOwnWrite?: boolean;
}
