/** Connections to a MariaDB server, and classification of its errors. */
import { connect } from 'node:net';
import type { NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import type { NoEffect } from '../sql/session.ts';
import { mysql, type MysqlAnswer, type MysqlConnection } from './driver.ts';

export const GALERA_PORT = 3306;

/** Connects to a node. Rejects if there is no connection after `timeout` ms. */
export async function connected(env: ProgramEnv, node: NodeId, timeout: number): Promise<MysqlConnection> {
  const connection = await mysql().createConnection({
    stream: () => connect({ ...env.reach(node, GALERA_PORT), noDelay: true }),
    user: 'root',
    database: 'test', // created by the installation
    connectTimeout: Math.max(1, timeout),
  });
  connection.on('error', () => undefined); // the current or the next statement rejects
  return connection;
}

/** Runs one statement on a new connection. */
export async function once(
  env: ProgramEnv,
  node: NodeId,
  text: string,
  timeout: number,
): Promise<MysqlAnswer> {
  const connection = await connected(env, node, timeout);
  let late: NodeJS.Timeout | undefined;
  const isLate = new Promise<never>((_, reject) => {
    late = setTimeout(() => reject(new Error(`${node} did not answer in ${timeout} ms`)), timeout);
  });
  try {
    const [answer] = await Promise.race([connection.query(text), isLate]);
    return answer;
  } finally {
    clearTimeout(late);
    connection.destroy();
  }
}

/**
 * Errors that the server raises before it replicates a write; README.md gives the sources. ER_LOCK_DEADLOCK is missing
 * on purpose: a commit also reports it if the connection to the group fails while the transaction is being aborted.
 */
const NO_EFFECT: { readonly [code: string]: NoEffect['kind'] } = {
  ER_LOCK_WAIT_TIMEOUT: 'declined',
  ER_DUP_ENTRY: 'declined',
  ER_UNKNOWN_COM_ERROR: 'refused', // the node has no quorum, or is catching up
};

export function noEffect(error: unknown, wasCommitSent: boolean): NoEffect | undefined {
  const { code = '' } = error as { readonly code?: string };
  if (code === 'ER_LOCK_DEADLOCK' && !wasCommitSent) return { kind: 'declined', error: code };
  return Object.hasOwn(NO_EFFECT, code) ? { kind: NO_EFFECT[code]!, error: code } : undefined;
}
