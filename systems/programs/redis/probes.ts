/** Status and readiness requests to a Redis server, separate from client operations. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId, ProgramStatus } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import { ErrorReply, RespConnection, type RespValue } from '../wire/resp.ts';
import { withTimeout } from '../wire/within.ts';
import { REDIS_PORT } from './client.ts';

/** Probe timeout in ms, generous for slow machines. */
const PROBE_TIMEOUT_MS = 3000;

/** The pause before a command is sent again to a server that runs a slow script, in ms. */
const BUSY_RETRY_DELAY_MS = 5;

/** Sends one command on a connection of its own, and waits for a slow script to end. Returns undefined if there is no reply. */
export async function sendCommand(
  env: ProgramEnv,
  node: NodeId,
  words: readonly string[],
  port = REDIS_PORT,
): Promise<RespValue | undefined> {
  return sendProbe(env, node, words, port).catch(() => undefined);
}

async function sendProbe(
  env: ProgramEnv,
  node: NodeId,
  words: readonly string[],
  port: number,
): Promise<RespValue | undefined> {
  const connection = await RespConnection.open(env.reach(node, port), PROBE_TIMEOUT_MS);
  try {
    for (const deadline = env.now() + PROBE_TIMEOUT_MS; ; await sleep(BUSY_RETRY_DELAY_MS)) {
      const reply = await withTimeout(PROBE_TIMEOUT_MS, connection.request(words));
      const isBusy = reply instanceof ErrorReply && reply.message.startsWith('BUSY');
      if (!isBusy || env.now() > deadline) return reply;
    }
  } finally {
    connection.close();
  }
}

export async function answersPing(env: ProgramEnv, nodes: readonly NodeId[]): Promise<boolean> {
  const answers = await Promise.all(nodes.map((node) => sendCommand(env, node, ['ping'])));
  return answers.every((answer) => answer === 'PONG');
}

/** Returns the node at an address that a server has named. The port decides only between nodes on the same host. */
export function findNodeByAddress(env: ProgramEnv, host: string, port: number): NodeId | undefined {
  const onHost = env.nodes.filter((node) =>
    [node, env.reach(node, REDIS_PORT).host, ...(env.resolved?.(node) ?? [])].includes(host),
  );
  return onHost.length === 1 ? onHost[0] : onHost.find((node) => env.reach(node, REDIS_PORT).port === port);
}

/** `ROLE` returns `master`, offset and replicas; or `slave`, the master's address and port, state and offset. */
export async function fetchStatus(env: ProgramEnv, node: NodeId): Promise<ProgramStatus | undefined> {
  const answer = await sendProbe(env, node, ['role'], REDIS_PORT);
  if (answer instanceof ErrorReply) throw new Error(answer.message);
  if (!Array.isArray(answer)) return undefined;
  const [role, ...rest] = answer as readonly RespValue[];
  if (role === 'master') return { role: 'master', leader: node, logEnd: Number(rest[0]) };
  const leader = findNodeByAddress(env, String(rest[0]), Number(rest[1]));
  return { role: 'replica', leader: leader ?? null, logEnd: Number(rest[3]) };
}
