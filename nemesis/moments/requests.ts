/** What became of the requests between nodes. `sends.ts` defines requests and their names. */

export interface LoggedRequest {
  readonly node: string;
  readonly peer: string;
  /** Connections are numbered, and so are contents: requests with the same bytes have the same number. */
  readonly connection: number;
  readonly content: number;
  readonly name: string;
  /** For a query: its verb and table, such as `SELECT bookings`. Its `name` may have a column instead. */
  readonly statement?: string | undefined;
  readonly size: number;
  /** The virtual times of the write and of the outcome, in ns. */
  readonly sent: number;
  at: number;
  /** `arrived`: the peer's socket got it, and nothing came back. Any data that follows counts as its reply. */
  outcome: 'lost' | 'arrived' | 'reply-lost' | 'answered';
  /** The file and line that sent it, in a run that finds origins. */
  readonly origin?: string | undefined;
}

export interface RequestLogContents {
  readonly requests: readonly LoggedRequest[];
}
