/**
 * The adapter for PostgreSQL: one statement or transaction for each operation. Writes go to the newest primary, and a
 * client stays with that server until the connection ends.
 */
import type { Invocation, Json, NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import type { Attempt } from '../kit/attempt.ts';
import type { Adapter } from '../kit/client.ts';
import { Connections } from '../kit/connections.ts';
import { homeOf } from '../kit/node-choice.ts';
import { isRead, type Outcome } from '../kit/outcome.ts';
import { newClientName } from '../kit/store.ts';
import { operate, type Dialect } from '../sql/session.ts';
import type { Query } from '../sql/transaction.ts';
import { connected, noEffect } from './connection.ts';
import { disconnect, findServer, type Server } from './servers.ts';
import { TEXTS, TRANSACTION_TEXTS } from './statements.ts';

/** The warning of a commit that stopped waiting for its standby: the commit may exist on this node only. */
const NOT_REPLICATED = '01000';

const DIALECT: Dialect = {
  texts: TEXTS,
  transaction: TRANSACTION_TEXTS,
  decodeList: (stored) => stored as Json,
  noEffect,
};

export interface PostgresOptions {
  /** Which node answers reads and read-only transactions; `any` chooses at random each time. */
  readonly reads: 'primary' | 'standby' | 'any';
  /** Milliseconds after which the client cancels a statement and then trusts its result; undefined for never. */
  readonly cancelAfter: number | undefined;
  /** The isolation level, as SQL spells it. */
  readonly isolation: string;
}

interface Connection extends Server {
  /** The codes of the notices that the current operation received. */
  notices: string[];
}

/** The primary, or the first standby starting from a node. */
type Target = 'primary' | `standby ${NodeId}`;

export class PostgresAdapter implements Adapter {
  readonly routing = 'own';
  readonly #env: ProgramEnv;
  readonly #options: PostgresOptions;
  readonly #name = newClientName();
  readonly #home: NodeId;
  readonly #connections = new Connections<Target, Connection>({
    open: (target, onClose) => this.#open(target, onClose),
    close: disconnect,
  });

  constructor(env: ProgramEnv, options: PostgresOptions) {
    this.#env = env;
    this.#options = options;
    this.#home = homeOf(env);
  }

  async invoke(invocation: Invocation, attempt: Attempt): Promise<Outcome> {
    const connection = await this.#connections.use(this.#targetOf(invocation), attempt);
    attempt.node = connection.node;
    connection.notices = [];
    const query: Query = async (text, values) => {
      const { rows, rowCount } = await connection.client.query(text, values);
      return { rows, count: rowCount ?? 0 };
    };
    const { cancelAfter } = this.#options;
    const timer =
      cancelAfter === undefined ? undefined : setTimeout(() => void this.#cancel(connection), cancelAfter);
    try {
      const outcome = await operate({ query, dialect: DIALECT, client: this.#name }, invocation, attempt);
      const isDoubtful =
        outcome.kind === 'ok' && cancelAfter === undefined && connection.notices.includes(NOT_REPLICATED);
      return isDoubtful ? { kind: 'error', error: 'not replicated' } : outcome;
    } finally {
      clearTimeout(timer);
    }
  }

  close(): void {
    this.#connections.close();
  }

  #targetOf(invocation: Invocation): Target {
    const { reads } = this.#options;
    // The final transactions show which appends were kept, so they must not read from a standby that lags.
    const isFinalTransaction = invocation.final === true && invocation.f === 'txn';
    if (reads === 'primary' || !isRead(invocation) || isFinalTransaction) return 'primary';
    if (reads === 'any' && this.#env.random('reads') < 0.5) return 'primary';
    return `standby ${this.#home}`;
  }

  async #open(target: Target, onClose: () => void): Promise<Connection> {
    const { nodes } = this.#env;
    const role = target === 'primary' ? 'primary' : 'standby';
    const start = nodes.findIndex((node) => target === `standby ${node}`);
    // Standbys follow the first primary in `nodes`, so the last node that accepts writes was promoted last.
    const candidates =
      role === 'primary' ? nodes.toReversed() : [...nodes.slice(start), ...nodes.slice(0, start)];
    const server = await findServer(this.#env, role, candidates, this.#options.isolation);
    const connection: Connection = { ...server, notices: [] };
    server.client.on('notice', ({ code }) => connection.notices.push(code ?? ''));
    server.client.on('end', onClose);
    return connection;
  }

  /** Cancels the current statement from another connection, as drivers with a query timeout do. */
  async #cancel({ node, client }: Connection): Promise<void> {
    try {
      const other = await connected(this.#env, node, 1000);
      await other
        .query('select pg_cancel_backend($1)', [client.processID])
        .finally(() => other.connection.stream.destroy());
    } catch {
      // The statement continues until the operation times out.
    }
  }
}
