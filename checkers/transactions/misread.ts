/** An anomaly that a single read shows. */
export interface Misread {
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
    | 'lost update';
  /** The transaction that read, its key, the element that shows it (-1: none), and another transaction (-1: none). */
  readonly reader: number;
  readonly key: number;
  readonly element: number;
  readonly other: number;
}
