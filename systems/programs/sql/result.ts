/** The result of one SQL statement. */

export type Row = { readonly [column: string]: unknown };

export interface Result {
  /** Undefined if the statement returns no result set. */
  readonly rows?: readonly Row[];
  /** The number of rows that the statement changed or returned. */
  readonly count: number;
  /** The server stopped waiting for its standby, so the commit may exist on this server only. */
  readonly isUnreplicated?: boolean;
}
