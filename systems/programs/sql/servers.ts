/** Finds the primary or a standby by querying every node's role. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '../../contract.ts';
import { errorText } from '../kit/outcome.ts';
import { withQueryTimeout, type Connection, type Dialect } from './dialect.ts';

/** How long a server may take to greet a client, and again to answer its first statements, ms. */
export const CONNECT_TIMEOUT_MS = 3000;
/** How long a search waits for a preferred server after it has found another one, ms. */
const GRACE_MS = 300;

export type ServerRole = 'primary' | 'standby';

export interface Server {
  readonly node: NodeId;
  readonly connection: Connection;
}

/** Connects to the first of `candidates` that has the role. Rejects with the reason of each node if none has. */
export async function findServer(
  dialect: Dialect,
  connect: (node: NodeId) => Promise<Connection>,
  role: ServerRole,
  candidates: readonly NodeId[],
): Promise<Server> {
  const connectAs = async (node: NodeId): Promise<Server> => {
    const connection = await connect(node);
    try {
      const isStandby = await withQueryTimeout(connection, CONNECT_TIMEOUT_MS, dialect.isStandby(connection));
      const actual = isStandby ? 'standby' : 'primary';
      if (actual !== role) throw new Error(actual);
      return { node, connection };
    } catch (error) {
      connection.close();
      throw error;
    }
  };
  const reasons = new Map<NodeId, string>();
  const tries = candidates.map((node) =>
    connectAs(node).catch((error: unknown) => void reasons.set(node, errorText(error))),
  );
  const graceOver = Promise.any(
    tries.map(async (one) => (await one) ?? Promise.reject(new Error('no match'))),
  ).then(
    () => sleep(GRACE_MS, undefined),
    () => undefined,
  );
  let server: Server | undefined;
  for (const one of tries) {
    server = await Promise.race([one, graceOver]);
    if (server !== undefined) break;
  }
  for (const one of tries) void one.then((other) => other !== server && other?.connection.close());
  if (server !== undefined) return server;
  const all = candidates.toSorted().map((node) => `${node}: ${reasons.get(node)}`);
  throw new Error(`no ${role} (${all.join(', ')})`);
}
