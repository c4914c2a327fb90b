/** The adapter for Galera: one statement or transaction for each operation, on any node. */
import type { Invocation, NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import type { Attempt } from '../kit/attempt.ts';
import type { Adapter } from '../kit/client.ts';
import { Connections } from '../kit/connections.ts';
import type { Outcome } from '../kit/outcome.ts';
import { newClientName } from '../kit/store.ts';
import { operate, type Dialect } from '../sql/session.ts';
import type { Query } from '../sql/transaction.ts';
import { within } from '../wire/within.ts';
import { connected, noEffect } from './connection.ts';
import type { MysqlConnection } from './driver.ts';
import { TEXTS, TRANSACTION_TEXTS, withPlaces } from './statements.ts';

export interface GaleraOptions {
  /** If true, a node applies everything that the other nodes have committed before it answers. */
  readonly syncWait: boolean;
  /** The isolation level, as SQL spells it. */
  readonly isolation: string;
}

/** The `wsrep_sync_wait` bits for reads, updates and inserts. */
const ALL_STATEMENTS = 7;
/** Connection timeout in ms. */
const CONNECT_TIMEOUT = 3000;

const DIALECT: Dialect = {
  texts: TEXTS,
  transaction: TRANSACTION_TEXTS,
  decodeList: (stored) => String(stored).split(',').map(Number),
  noEffect,
};

export class GaleraAdapter implements Adapter {
  readonly routing = 'any-node';
  readonly #name = newClientName();
  readonly #connections: Connections<NodeId, MysqlConnection>;

  constructor(env: ProgramEnv, options: GaleraOptions) {
    this.#connections = new Connections({
      open: (node, onClose) => openSession(env, node, options, onClose),
      close: (connection) => connection.destroy(),
    });
  }

  async invoke(invocation: Invocation, attempt: Attempt): Promise<Outcome> {
    const connection = await this.#connections.use(attempt.node!, attempt);
    return operate({ query: queryOn(connection), dialect: DIALECT, client: this.#name }, invocation, attempt);
  }

  close(): void {
    this.#connections.close();
  }
}

async function openSession(
  env: ProgramEnv,
  node: NodeId,
  { syncWait, isolation }: GaleraOptions,
  onClose: () => void,
): Promise<MysqlConnection> {
  const connection = await connected(env, node, CONNECT_TIMEOUT);
  connection.on('error', onClose);
  try {
    const configured = Promise.all([
      connection.query(`set session wsrep_sync_wait = ${syncWait ? ALL_STATEMENTS : 0}`),
      connection.query(`set session transaction isolation level ${isolation}`),
    ]);
    if ((await within(CONNECT_TIMEOUT, configured)) === undefined)
      throw new Error('timeout while connecting');
    return connection;
  } catch (error) {
    connection.destroy();
    throw error;
  }
}

function queryOn(connection: MysqlConnection): Query {
  return async (text, values = []) => {
    const placed = withPlaces(text, values);
    const [answer] = await connection.query(placed.text, placed.values);
    if ('affectedRows' in answer) return { rows: [], count: answer.affectedRows };
    return { rows: answer, count: answer.length };
  };
}
