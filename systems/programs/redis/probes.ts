/** Status and readiness requests to a Redis server, separate from client operations. */
import type { NodeId, ProgramStatus } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import { Resp, type RespValue } from '../wire/resp.ts';
import { within } from '../wire/within.ts';
import { REDIS_PORT } from './client.ts';

/** Probe timeout in ms, generous for slow machines. */
const TIMEOUT = 3000;

/** Sends one command on a connection of its own. Returns undefined if there is no reply. */
export async function ask(
  env: ProgramEnv,
  node: NodeId,
  words: readonly string[],
  port = REDIS_PORT,
): Promise<RespValue | undefined> {
  let connection: Resp | undefined;
  try {
    connection = await Resp.open(env.reach(node, port), TIMEOUT);
    return await within(TIMEOUT, connection.ask(words));
  } catch {
    return undefined;
  } finally {
    connection?.close();
  }
}

export async function answersPing(env: ProgramEnv, nodes: readonly NodeId[]): Promise<boolean> {
  const answers = await Promise.all(nodes.map((node) => ask(env, node, ['ping'])));
  return answers.every((answer) => answer === 'PONG');
}

/** `ROLE` returns `master`, offset and replicas; or `slave`, the master's address and port, state and offset. */
export async function statusOf(env: ProgramEnv, node: NodeId): Promise<ProgramStatus | undefined> {
  const answer = await ask(env, node, ['role']);
  if (!Array.isArray(answer)) return undefined;
  const [role, ...rest] = answer as readonly RespValue[];
  if (role === 'master') return { role: 'master', leader: node, logEnd: Number(rest[0]) };
  const leader = env.nodes.find(
    (other) => rest[0] === other || rest[0] === env.reach(other, REDIS_PORT).host,
  );
  return { role: 'replica', leader: leader ?? null, logEnd: Number(rest[3]) };
}
