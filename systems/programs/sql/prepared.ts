/**
 * The transaction manager for two-phase commit. A prepared transaction keeps its locks after its client has gone, even
 * across a crash. So each new connection rolls back those that no client is still working on, and a run on a running
 * server rolls back all of its own when it ends.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '../../contract.ts';
import { errorText } from '../kit/outcome.ts';
import { fillPlaceholders, statementSql, type Catalogue } from './catalogue.ts';
import { withQueryTimeout, type Connection, type Dialect } from './dialect.ts';
import type { Server } from './servers.ts';

/** How long the end of a run tries to roll back, and the pause between its attempts, in ms. */
const CLEANUP_TIMEOUT_MS = 5000;
const CLEANUP_RETRY_DELAY_MS = 50;

export class PreparedTransactions {
  /** The prefix of this run's prepared transaction names. All users of a server share one namespace for such names. */
  prefix = 'faultline_';
  readonly #dialect: Dialect;
  readonly #catalogue: () => Catalogue;
  readonly #activeNames = new Set<string>();
  /** The sessions with an unanswered statement, which may prepare a transaction even after its client has gone. */
  readonly #unansweredSessions = new Set<Server>();
  #count = 0;

  constructor(dialect: Dialect, catalogue: () => Catalogue) {
    this.#dialect = dialect;
    this.#catalogue = catalogue;
  }

  /** Returns a new value for `{txn}`. */
  begin(): string {
    const name = `${this.prefix}${++this.#count}`;
    this.#activeNames.add(name);
    return name;
  }

  end(name: string): void {
    this.#activeNames.delete(name);
  }

  /** Returns `answer`, which `session` is waiting for after it sent a statement that names a transaction. */
  async trackAnswer<T>(session: Server, answer: Promise<T>): Promise<T> {
    this.#unansweredSessions.add(session);
    try {
      const result = await answer;
      this.#unansweredSessions.delete(session);
      return result;
    } catch (error) {
      if (this.#dialect.codeOf(error) !== undefined) this.#unansweredSessions.delete(session);
      throw error;
    }
  }

  /** The operations of abandoned transactions were recorded as `fail` or `info`, which both allow a rollback. */
  async rollBackAbandoned(connection: Connection): Promise<void> {
    if (!this.#isUsed) return;
    await rollBackPrepared(
      this.#dialect,
      connection,
      (name) => this.#isOwnName(name) && !this.#activeNames.has(name),
    );
  }

  /** Rolls back all of this run's transactions on a node. Returns a message if any may remain. */
  async rollBackAll(node: NodeId, connect: () => Promise<Connection>): Promise<string | undefined> {
    if (!this.#isUsed) return undefined;
    const { list, rollback } = this.#dialect.catalogue.prepared;
    const harm = 'They hold locks and keep old rows from being removed';
    let left: readonly string[] = [];
    try {
      const connection = await connect();
      const untilNoneIsLeft = async (): Promise<void> => {
        for (; ; await sleep(CLEANUP_RETRY_DELAY_MS)) {
          const mayPrepareMore = await this.#hasUnansweredSession(node, connection);
          left = await rollBackPrepared(this.#dialect, connection, (name) => this.#isOwnName(name));
          if (left.length === 0 && !mayPrepareMore) return;
        }
      };
      await withQueryTimeout(connection, CLEANUP_TIMEOUT_MS, untilNoneIsLeft()).finally(() =>
        connection.close(),
      );
      return undefined;
    } catch (error) {
      if (left.length > 0)
        return `prepared transactions remain on ${node}. ${harm}; run: ${left.map((txn) => `${fillPlaceholders(rollback, { txn })};`).join(' ')}`;
      return `prepared transactions may remain on ${node} (${errorText(error)}). ${harm}; find those that start with ${this.prefix} with \`${list}\`, and end each with \`${fillPlaceholders(rollback, { txn: 'NAME' })}\``;
    }
  }

  get #isUsed(): boolean {
    return this.#catalogue().forms.commit.some(({ send }) =>
      send.some((one) => statementSql(one).includes('{txn}')),
    );
  }

  #isOwnName(name: string): boolean {
    return name.startsWith(this.prefix);
  }

  async #hasUnansweredSession(node: NodeId, observer: Connection): Promise<boolean> {
    for (const session of this.#unansweredSessions) {
      if (session.node !== node) continue;
      const result = await observer
        .query(session.connection.sessionExistsSql)
        .catch(ignoreServerErrors(this.#dialect));
      if ((result?.count ?? 0) > 0) return true;
      this.#unansweredSessions.delete(session);
    }
    return false;
  }
}

/** Returns the names of the abandoned transactions that it found, whether or not the server rolled them back. */
export async function rollBackPrepared(
  dialect: Dialect,
  connection: Connection,
  isAbandoned: (name: string) => boolean,
): Promise<readonly string[]> {
  const { list, rollback } = dialect.catalogue.prepared;
  // Another connection may end the same transaction first, and some servers have no two-phase commit.
  const ignoreAnswer = ignoreServerErrors(dialect);
  const { rows = [] } = (await connection.query(list).catch(ignoreAnswer)) ?? {};
  const names = rows.map((row) => String(Object.values(row).at(-1))).filter(isAbandoned);
  for (const txn of names) await connection.query(fillPlaceholders(rollback, { txn })).catch(ignoreAnswer);
  return names;
}

/** Returns a handler for rejections that ignores the server's errors, but not a broken connection. */
function ignoreServerErrors(dialect: Dialect): (error: unknown) => undefined {
  return (error) => {
    if (dialect.codeOf(error) === undefined) throw error;
  };
}
