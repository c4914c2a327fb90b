/** Connections to one broker. */
import type { NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import { loadAmqp, type AmqpConnection } from './library.ts';

export const AMQP_PORT = 5672;
export const TLS_PORT = 5671;
/** Heartbeat interval in seconds. The broker drops a connection that is silent for two intervals. */
const HEARTBEAT_SECONDS = 2;
/** Socket timeout during the connection handshake, in ms. */
const TIMEOUT_MS = 3000;

/** Connects to a node. Rejects if the connection fails. */
export async function connectToBroker(env: ProgramEnv, node: NodeId): Promise<AmqpConnection> {
  const plainAddress = env.reach(node, AMQP_PORT);
  const { host, port, tls, login, ...from } =
    plainAddress.tls === undefined ? plainAddress : env.reach(node, TLS_PORT);
  const settings = {
    protocol: tls === undefined ? 'amqp' : 'amqps',
    hostname: host,
    port,
    heartbeat: HEARTBEAT_SECONDS,
    ...(login && { username: login.user, password: login.password }),
  };
  const connection = await loadAmqp().connect(settings, {
    ...from,
    ...tls,
    timeout: TIMEOUT_MS,
    noDelay: true,
  });
  connection.on('error', () => undefined); // `close` follows
  return connection;
}

/** Closes the connection immediately. The broker requeues the unacknowledged messages. */
export function closeConnection(connection: AmqpConnection): void {
  connection.connection.stream.destroy(new Error('ended'));
}
