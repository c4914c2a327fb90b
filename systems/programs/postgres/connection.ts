/** Connections to a PostgreSQL server, and classification of its errors. */
import { Socket } from 'node:net';
import type { NodeId } from '../../contract.ts';
import type { Address, ProgramEnv } from '../../program.ts';
import type { Row } from '../sql/operations.ts';
import type { NoEffect } from '../sql/session.ts';
import { pg, type PgClient } from './driver.ts';

export const POSTGRES_PORT = 5432;
export const USER = 'faultline';

/** Rejects if there is no connection after `timeout` ms. `isolation` is the session's default level. */
export async function connected(
  env: ProgramEnv,
  node: NodeId,
  timeout: number,
  isolation = 'read committed',
): Promise<PgClient> {
  const { Client } = pg();
  const address = env.reach(node, POSTGRES_PORT);
  // The driver takes every setting that is left out from a PG* variable.
  const client = new Client({
    stream: () => socketTo(address),
    host: address.host,
    port: address.port,
    user: USER,
    database: 'postgres',
    ssl: false,
    sslnegotiation: 'postgres',
    replication: 'false',
    options: `-c default_transaction_isolation=${isolation.replace(' ', '\\ ')}`,
    connectionTimeoutMillis: Math.max(1, timeout),
  });
  client.on('error', () => undefined); // the current or the next query rejects
  await client.connect();
  return client;
}

/** The driver has no option for the local address, so the socket is bound to the whole address. */
function socketTo(address: Address): Socket {
  const socket = new Socket();
  const connect = socket.connect.bind(socket);
  return Object.assign(socket, { connect: () => connect(address) });
}

/** Returns whether the server is a standby. Rejects and closes the connection after `timeout` ms without a reply. */
export async function isStandby(client: PgClient, timeout: number): Promise<boolean> {
  const late = setTimeout(() => client.connection.stream.destroy(), timeout);
  try {
    const { rows } = await client.query('select pg_is_in_recovery() as standby');
    return rows[0]?.['standby'] === true;
  } finally {
    clearTimeout(late);
  }
}

/** Runs one query on a new connection. */
export async function once(
  env: ProgramEnv,
  node: NodeId,
  text: string,
  timeout: number,
): Promise<readonly Row[]> {
  const client = await connected(env, node, timeout);
  const late = setTimeout(() => client.connection.stream.destroy(), timeout);
  try {
    return (await client.query(text)).rows;
  } finally {
    clearTimeout(late);
    client.connection.stream.destroy();
  }
}

/** SQLSTATEs that abort a transaction before its commit record is written; README.md gives the sources. */
const NO_EFFECT: { readonly [state: string]: NoEffect['kind'] } = {
  '40001': 'declined', // serialization_failure
  '40P01': 'declined', // deadlock_detected
  '23505': 'declined', // unique_violation
  '55P03': 'declined', // lock_not_available
  '25006': 'refused', // read_only_sql_transaction: the node is a standby
};

/** After FATAL or PANIC the server may still recover the commit, whatever the SQLSTATE is. */
export function noEffect(error: unknown): NoEffect | undefined {
  const { code = '', severity } = error as { readonly code?: string; readonly severity?: string };
  return severity === 'ERROR' && Object.hasOwn(NO_EFFECT, code)
    ? { kind: NO_EFFECT[code]!, error: code }
    : undefined;
}
