/** The interface that each SQL protocol (PostgreSQL, MySQL) implements for the shared SQL client. */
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
  /** An SQL statement that cancels this connection's current statement. Send it on another connection. */
  readonly cancel: string;
  /** An SQL query that returns a row if this connection is waiting for a lock. Send the query on another connection. */
  readonly isWaitingSql: string;
  /** An SQL query that returns a row while the server still has this connection's session. */
  readonly sessionExistsSql: string;
}

export interface Login {
  readonly port: number;
  readonly user: string;
  readonly password?: string | undefined;
  readonly database: string;
  /** The schema for all tables. The schema may not exist yet. In MySQL, `schema` replaces `database`. */
  readonly schema?: string | undefined;
}

export type NoEffectOutcome = Extract<Outcome, { readonly kind: 'declined' | 'refused' }>;

export interface Dialect {
  readonly name: 'postgres' | 'mysql';
  readonly login: Login;
  /** The isolation levels that behave differently on this server, weakest first, and the vendor's default level. */
  readonly levels: readonly string[];
  readonly defaultLevel: string;
  readonly catalogue: Catalogue;
  /** Throws an error with installation instructions if the client library is missing. */
  load(): void;
  /** Rejects after `timeout` ms. `isolation` is a hint for client libraries that can set the level while connecting. */
  connect(address: Address, login: Login, timeout: number, isolation?: string): Promise<Connection>;
  /** Turns off the server's own repetition of statements, which would invalidate `noEffect`. */
  forbidRetries?(connection: Connection): Promise<void>;
  /** Makes a session on a standby refuse writes, if the server would accept those of an administrator. */
  forbidWrites?(connection: Connection): Promise<void>;
  isStandby(connection: Connection): Promise<boolean>;
  /** Returns the error's code if the server sent the error, and undefined for a broken connection. */
  codeOf(error: unknown): string | undefined;
  /** Returns an outcome only if the error is known to guarantee that nothing was committed. */
  noEffect(error: unknown, wasCommitSent: boolean): NoEffectOutcome | undefined;
  isDuplicate(error: unknown): boolean;
  /** The codes of errors that mean a conflict with another transaction, so that a later try may succeed. */
  readonly conflicts: readonly string[];
}

/** Closes the connection if `work` takes longer than `timeout` ms, which makes its pending query reject. */
export async function withQueryTimeout<T>(
  connection: Connection,
  timeout: number,
  work: Promise<T>,
): Promise<T> {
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
