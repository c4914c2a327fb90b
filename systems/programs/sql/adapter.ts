/** The adapter for all SQL databases: one statement or one transaction for each operation. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Invocation, NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import type { Attempt } from '../kit/attempt.ts';
import type { Adapter } from '../kit/client.ts';
import { Connections } from '../kit/connections.ts';
import { homeNodeOf } from '../kit/node-choice.ts';
import { errorText, isRead, type Outcome } from '../kit/outcome.ts';
import { newClientName, parseStoreOperation } from '../kit/store.ts';
import type { Database } from './database.ts';
import { withQueryTimeout } from './dialect.ts';
import { statementFor } from './operations.ts';
import { CONNECT_TIMEOUT_MS, findServer, type Server } from './servers.ts';
import { tracingQuery, type RunQuery } from './trace.ts';
import { TransactionAbandonedError, Transaction } from './transaction.ts';

/** How long a client waits after it could not connect, ms. */
const RECONNECT_DELAY_MS = 200;

/** The server to connect to: a given node, the primary, or the first standby starting from the client's home node. */
type ServerChoice = `node ${NodeId}` | 'primary' | 'standby';

interface Session extends Server {
  /** The statements that configured the connection. */
  readonly setup: readonly string[];
  readonly isStandby: boolean;
}

export class SqlAdapter implements Adapter {
  readonly routing: Adapter['routing'];
  readonly #env: ProgramEnv;
  readonly #database: Database;
  readonly #name = newClientName();
  readonly #sessions = new Connections<ServerChoice, Session>({
    open: (target, onClose) => this.#openSession(target, onClose),
    close: ({ connection }) => connection.close(),
  });

  constructor(env: ProgramEnv, database: Database) {
    this.#env = env;
    this.#database = database;
    this.routing = database.settings.reads === undefined ? 'any-node' : 'own';
  }

  /** A standby may lag by design, or reject the isolation level, so it gets only the reads that the plan asks for. */
  needsPrimary({ isNodeOptional }: Invocation): boolean {
    return isNodeOptional === true && this.#database.settings.reads === 'primary';
  }

  async invoke(invocation: Invocation, attempt: Attempt): Promise<Outcome> {
    const { dialect, settings, preparedTransactions } = this.#database;
    const target = this.#targetOf(invocation, attempt);
    const session = await this.#sessions.acquire(target, attempt);
    attempt.node = session.node;
    const send = tracingQuery(
      this.#env,
      dialect,
      session.connection,
      (attempt.trace = { session: session.setup, statements: [] }),
    );
    let isUnreplicated = false;
    const query: RunQuery = async (text, purpose, values) => {
      const answer = send(text, purpose, values);
      const result = await (text.includes(preparedTransactions.prefix)
        ? preparedTransactions.trackAnswer(session, answer)
        : answer);
      isUnreplicated ||= attempt.wasSent && result.isUnreplicated === true;
      return result;
    };
    const { cancelAfter, catchUp } = settings;
    if (catchUp !== undefined && needsPrimaryRead(invocation)) await session.connection.query(catchUp);
    const timer = cancelAfter > 0 ? setTimeout(() => void this.#cancel(session), cancelAfter) : undefined;
    try {
      const outcome = await (invocation.f === 'txn'
        ? this.#runTransaction(invocation, attempt, target, session, query)
        : this.#runOperation(invocation, attempt, query));
      const isDoubtful = outcome.kind === 'ok' && isUnreplicated && cancelAfter === 0;
      return isDoubtful ? { kind: 'error', error: 'not replicated' } : outcome;
    } finally {
      clearTimeout(timer);
    }
  }

  close(): void {
    this.#sessions.close();
  }

  async #runOperation(invocation: Invocation, attempt: Attempt, query: RunQuery): Promise<Outcome> {
    const { dialect, catalogue } = this.#database;
    const statement = statementFor(catalogue.store, parseStoreOperation(invocation, this.#name));
    attempt.markSending();
    try {
      return statement.outcome(await query(statement.text, {}, statement.values));
    } catch (error) {
      return dialect.noEffect(error, !isRead(invocation)) ?? Promise.reject(error);
    }
  }

  /** Nothing takes effect before the commit is sent, so an earlier error or timeout is a `fail`. */
  async #runTransaction(
    invocation: Invocation,
    attempt: Attempt,
    target: ServerChoice,
    { isStandby }: Session,
    query: RunQuery,
  ): Promise<Outcome> {
    const database = this.#database;
    const { dialect, settings } = database;
    const txn = database.preparedTransactions.begin();
    const transaction = new Transaction(
      {
        dialect,
        forms: database.catalogue.forms,
        fallback: database.fallback,
        values: { isolation: settings.isolation, txn },
        pause: settings.pause,
        isOnStandby: isStandby,
        locate: (key) => database.placeholdersForKey(key),
        random: () => this.#env.random('statement'),
        query,
        beforeCommit: () => attempt.markSending(),
      },
      invocation,
    );
    try {
      return await transaction.run();
    } catch (error) {
      if (transaction.isPastPrepare) throw error;
      const isAnswer = error instanceof TransactionAbandonedError || dialect.codeOf(error) !== undefined;
      const outcome: Outcome | undefined =
        dialect.noEffect(error, attempt.wasSent && !isRead(invocation)) ??
        (isAnswer && !attempt.wasSent ? { kind: 'declined', error: errorText(error) } : undefined);
      // `createAdapterClient` closes the connection after an error or a refusal, which also rolls back.
      if (outcome === undefined) throw error;
      if (outcome.kind === 'refused') return outcome;
      // MySQL undoes only the failed statement after some errors, and the next `begin` would commit the rest.
      const isRolledBack = transaction.canRollBack && (await query('rollback').then(Boolean, () => false));
      if (!isRolledBack && !attempt.isOver) this.#sessions.drop(target);
      return outcome;
    } finally {
      database.preparedTransactions.end(txn);
    }
  }

  #targetOf(invocation: Invocation, attempt: Attempt): ServerChoice {
    const { reads } = this.#database.settings;
    if (attempt.node !== undefined) return `node ${attempt.node}`;
    if (reads === 'primary' || !isRead(invocation) || needsPrimaryRead(invocation)) return 'primary';
    return reads === 'any' && this.#env.random('reads') < 0.5 ? 'primary' : 'standby';
  }

  async #openSession(target: ServerChoice, onClose: () => void): Promise<Session> {
    // Without a pause, a server that is starting would spend its time on rejecting connections.
    const server = await this.#findServer(target).catch((error: unknown) =>
      sleep(RECONNECT_DELAY_MS).then(() => Promise.reject(error)),
    );
    const { connection } = server;
    const setup = this.#database.sessionStatements(() => this.#env.random('setting'));
    let isStandby = target === 'standby';
    const configure = async (): Promise<void> => {
      // Only a client that looks for the primary knows that its servers can say which they are.
      if (this.routing === 'own' && target.startsWith('node '))
        isStandby = await this.#database.dialect.isStandby(connection);
      if (!isStandby) await this.#database.preparedTransactions.rollBackAbandoned(connection);
      await this.#database.dialect.forbidRetries?.(connection);
      for (const text of setup) await connection.query(text);
      if (isStandby) await this.#database.dialect.forbidWrites?.(connection);
    };
    try {
      await withQueryTimeout(connection, CONNECT_TIMEOUT_MS, configure());
    } catch (error) {
      connection.close();
      throw error;
    }
    connection.onClose(onClose);
    return { ...server, setup, isStandby };
  }

  async #findServer(target: ServerChoice): Promise<Server> {
    const { nodes } = this.#env;
    const connect = (node: NodeId) => this.#database.connect(this.#env, node);
    if (target !== 'primary' && target !== 'standby') {
      const node = target.slice('node '.length);
      return { node, connection: await connect(node) };
    }
    const home = nodes.indexOf(homeNodeOf(this.#env));
    // Standbys follow the first primary in `nodes`, so the last node that accepts writes was promoted last.
    const candidates =
      target === 'primary' ? nodes.toReversed() : [...nodes.slice(home), ...nodes.slice(0, home)];
    return findServer(this.#database.dialect, connect, target, candidates);
  }

  /** Cancels the current statement from another connection, as client libraries with a query timeout do. */
  async #cancel({ node, connection }: Session): Promise<void> {
    // If cancelling fails, the statement continues until the operation times out.
    await this.#database.queryOnce(this.#env, node, [connection.cancel], 1000).catch(() => undefined);
  }
}

/** The final reads of lists, sets and counters show which writes were kept, so they must not use a node that lags. */
function needsPrimaryRead({ final, f, object = '' }: Invocation): boolean {
  return final === true && (f === 'txn' || ['set', 'counter'].includes(object));
}
