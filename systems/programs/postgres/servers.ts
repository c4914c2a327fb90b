/** Finds the primary or a standby by querying every node's role. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import { errorText } from '../kit/outcome.ts';
import { connected, isStandby } from './connection.ts';
import type { PgClient } from './driver.ts';

/** How long a server may take to greet a client, and again to report its role, ms. */
const CONNECT_TIMEOUT = 2000;
/** How long a search waits for a preferred server after it has found another one, ms. */
const GRACE = 300;

export type Role = 'primary' | 'standby';

export interface Server {
  readonly node: NodeId;
  readonly client: PgClient;
}

/** Connects to the first of `candidates` that has the role. Rejects with the reason of each node if none has. */
export async function findServer(
  env: ProgramEnv,
  role: Role,
  candidates: readonly NodeId[],
  isolation: string,
): Promise<Server> {
  const reasons = new Map<NodeId, string>();
  const tries = candidates.map((node) =>
    connectAs(env, node, role, isolation).catch((error: unknown) => void reasons.set(node, errorText(error))),
  );
  const graceOver = Promise.any(
    tries.map(async (one) => (await one) ?? Promise.reject(new Error('no match'))),
  ).then(
    () => sleep(GRACE, undefined),
    () => undefined,
  );
  let found: Server | undefined;
  for (const one of tries) {
    found = await Promise.race([one, graceOver]);
    if (found !== undefined) break;
  }
  for (const one of tries)
    void one.then((other) => other !== undefined && other !== found && disconnect(other));
  if (found !== undefined) return found;
  throw new Error(`no ${role} (${env.nodes.map((node) => `${node}: ${reasons.get(node)}`).join(', ')})`);
}

export function disconnect({ client }: Server): void {
  client.connection.stream.destroy();
}

async function connectAs(env: ProgramEnv, node: NodeId, role: Role, isolation: string): Promise<Server> {
  const server = { node, client: await connected(env, node, CONNECT_TIMEOUT, isolation) };
  try {
    // A standby rejects every query in a serializable session, so the error code identifies it too.
    const isOne = await isStandby(server.client, CONNECT_TIMEOUT).catch(
      (error: { readonly code?: string }) => error.code === '0A000' || Promise.reject(error),
    );
    const actual = isOne ? 'standby' : 'primary';
    if (actual !== role) throw new Error(actual);
    return server;
  } catch (error) {
    disconnect(server);
    throw error;
  }
}
