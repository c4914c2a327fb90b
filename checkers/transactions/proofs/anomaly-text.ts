/**
 * The text of an anomaly's explanation, without the table of transactions, which is added later.
 */
export interface AnomalyText {
  /** The value of `name` in JSON, which stays stable across releases. */
  readonly name: string;
  /** A more specific name for people, if there is one. */
  readonly title?: string;
  /** The phenomenon's name in Adya's thesis (1999), if it has one. */
  readonly adya?: string;
  readonly sentences: readonly string[];
  /** For a cycle: each transaction, and why it precedes the next one. The last precedes the first. */
  readonly circle?: readonly { readonly transaction: number; readonly before: string }[];
}

export const LOST_APPEND = 'lost append';
