/** What a plan says of how to ask a node: whether it serves, and what it is. */
import { connect } from 'node:net';
import type { Json, NodeId, ProgramStatus } from '../../systems/contract.ts';
import type { Address, ProgramEnv, RunOn } from '../../systems/program.ts';
import { elided } from '../words/text.ts';
import type { ProgramFields } from './fields.ts';
import { memberAt } from './http-client.ts';
import { ask, newAgent } from './http-request.ts';

/** How long one question may take, ms: a busy machine is slow to answer the first. */
const PATIENCE = 3000;

type Probe = Pick<NonNullable<ProgramFields['status']>, 'http' | 'command'>;

/** Rejects with the reason if the node is not ready. */
export async function isReady(
  { ready, status, client }: ProgramFields,
  env: ProgramEnv,
  node: NodeId,
  runOn: RunOn,
): Promise<boolean> {
  if (ready?.port !== undefined) return takesConnections(env.reach(node, ready.port));
  if (ready?.http !== undefined || ready?.command !== undefined) {
    return answerTo(ready, env, node, runOn).then(() => true);
  }
  if (ready?.log !== undefined) return true;
  if (status !== undefined) return answerTo(status, env, node, runOn).then(() => true);
  return client?.http === undefined || takesConnections(env.reach(node, client.http));
}

export async function statusOf(
  { status, leader = 'leader' }: ProgramFields,
  env: ProgramEnv,
  node: NodeId,
  runOn: RunOn,
): Promise<ProgramStatus | undefined> {
  if (status === undefined) return undefined;
  const answer = await answerTo(status, env, node, runOn);
  const json = JSON.parse(answer) as Json;
  const read = (field: string | undefined): Json | undefined =>
    field === undefined ? undefined : memberAt(json, field.split('.'));
  const said = read(status.role);
  if (said === undefined) return undefined;
  // A program may only say whether it leads.
  const role = said === true ? leader : said === false ? 'follower' : String(said).toLowerCase();
  const [term, commit] = [read(status.term), read(status.commit)].map(numberOf);
  return {
    role,
    leader: role === leader ? node : null,
    ...(term !== undefined && { term }),
    ...(commit !== undefined && { commit }),
  };
}

/** Has a node do something; rejects when it does not say that it did. */
export async function actOn(action: Probe, env: ProgramEnv, node: NodeId, runOn: RunOn): Promise<Json> {
  if (action.command !== undefined) return (await runOn(node, { argv: action.command })).trim();
  return answerTo(action, env, node, runOn);
}

/** Returns the node's answer. Rejects with the reason if the command or request fails. */
async function answerTo(
  { http, command }: Probe,
  env: ProgramEnv,
  node: NodeId,
  runOn: RunOn,
): Promise<string> {
  if (command !== undefined) return runOn(node, { argv: command });
  const [, method = '', port = '', path = ''] = /^(\w+) :(\d+)(.*)$/.exec(http ?? '') ?? [];
  const agent = newAgent();
  const answer = await ask(env.reach(node, Number(port)), { method, path }, { agent, timeout: PATIENCE });
  agent.destroy();
  if (answer.kind !== 'answer') throw new Error(`${http} on ${node}: ${answer.why}`);
  if (answer.status >= 200 && answer.status < 300) return answer.body;
  throw new Error(`${http} on ${node}: status ${answer.status} ${elided(answer.body.trim())}`.trimEnd());
}

function takesConnections(address: Address): Promise<true> {
  return new Promise((resolve, reject) => {
    const socket = connect({ ...address, timeout: PATIENCE }, () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', reject);
    socket.once('timeout', () =>
      socket.destroy(new Error(`connect to ${address.host}:${address.port} timed out`)),
    );
  });
}

/** Some programs write their numbers as texts. */
function numberOf(json: Json | undefined): number | undefined {
  const number = typeof json === 'string' && json !== '' ? Number(json) : json;
  return typeof number === 'number' && Number.isFinite(number) ? number : undefined;
}
