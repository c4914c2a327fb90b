/** What differs between the protocols that the SQL client speaks. */
import type { Address } from '../../program.ts';
import type { Outcome } from '../kit/outcome.ts';
import type { Catalogue } from './catalogue.ts';
import type { Result, Row } from './result.ts';

export type { Result, Row };

export interface Connection {
  /** Sends one statement without retries. `values` replace `$1`, `$2`, …. */
  query(text: string, values?: readonly unknown[]): Promise<Result>;
  /** Closes the socket at once, which makes the server roll back. Pending queries reject. */
  close(): void;
  onClose(listener: () => void): void;
  /** Cancels this connection's current statement when sent on another connection. */
  readonly cancel: string;
  /** Returns a row, when sent on another connection, if this connection waits for a lock. */
  readonly isWaiting: string;
}

export interface Login {
  readonly port: number;
  readonly user: string;
  readonly password?: string | undefined;
  readonly database: string;
  /** The schema for all tables, which may not exist yet. In MySQL, it replaces `database`. */
  readonly schema?: string | undefined;
}

export type NoEffect = Extract<Outcome, { readonly kind: 'declined' | 'refused' }>;

export interface Dialect {
  readonly name: 'postgres' | 'mysql';
  readonly login: Login;
  /** The levels that behave differently, weakest first, and the vendor's default. */
  readonly levels: readonly string[];
  readonly defaultLevel: string;
  readonly catalogue: Catalogue;
  /** Throws an error with installation instructions if the driver is missing. */
  load(): void;
  /** Rejects after `timeout` ms. `isolation` is a hint for drivers that can set the level while connecting. */
  connect(address: Address, login: Login, timeout: number, isolation?: string): Promise<Connection>;
  isStandby(connection: Connection): Promise<boolean>;
  /** Returns the error's code if the server sent the error, and undefined for a broken connection. */
  codeOf(error: unknown): string | undefined;
  /** The allow-list: returns an outcome only if the error guarantees that nothing was committed. */
  noEffect(error: unknown, wasCommitSent: boolean): NoEffect | undefined;
  isDuplicate(error: unknown): boolean;
  /** The codes of errors that mean a conflict with another transaction, so that a later try may succeed. */
  readonly conflicts: readonly string[];
}

/** Closes the connection if `work` takes longer than `timeout` ms, which makes its pending query reject. */
export async function limited<T>(connection: Connection, timeout: number, work: Promise<T>): Promise<T> {
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    connection.close();
  }, timeout);
  try {
    return await work;
  } catch (error) {
    throw isLate ? new Error(`no answer within ${timeout} ms`) : error;
  } finally {
    clearTimeout(timer);
  }
}
