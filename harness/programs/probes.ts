/** Runs the probes that a plan describes: whether a node is ready, which role it has, and its actions. */
import { connect } from 'node:net';
import type { Json, NodeId, ProgramStatus } from '../../systems/contract.ts';
import type { Address, ProgramEnv, RunOn } from '../../systems/program.ts';
import { sendOnce, statusText } from '../../systems/programs/kit/http.ts';
import { errorText } from '../../systems/programs/kit/outcome.ts';
import type { ProgramFields } from './fields.ts';
import { memberAt } from './json-path.ts';

/** Probe timeout in ms, generous for slow machines. */
const TIMEOUT = 3000;

type Probe = Pick<NonNullable<ProgramFields['status']>, 'http' | 'command'>;

/** Rejects with the reason if the node is not ready. Every condition in `ready` must hold. */
export async function isReady(
  { ready, status, client }: ProgramFields,
  env: ProgramEnv,
  node: NodeId,
  runOn: RunOn,
): Promise<boolean> {
  const { port, http, command, log } = ready ?? {};
  if (port !== undefined) await acceptsConnections(env.reach(node, port));
  if (http !== undefined) await answerTo({ http }, env, node, runOn);
  if (command !== undefined) await answerTo({ command }, env, node, runOn);
  if ((port ?? http ?? command ?? log) !== undefined) return true;
  if (status !== undefined) await answerTo(status, env, node, runOn);
  else if (client?.http !== undefined) await acceptsConnections(env.reach(node, client.http));
  return true;
}

export async function statusOf(
  { status, leader = 'leader' }: ProgramFields,
  env: ProgramEnv,
  node: NodeId,
  runOn: RunOn,
): Promise<ProgramStatus | undefined> {
  if (status === undefined) return undefined;
  const json = JSON.parse(await answerTo(status, env, node, runOn)) as Json;
  const read = (field: string | undefined): Json | undefined =>
    field === undefined ? undefined : memberAt(json, field.split('.'));
  const said = read(status.role);
  if (said === undefined) return undefined;
  // A program may only report whether it leads.
  const role = said === true ? leader : said === false ? 'follower' : String(said).toLowerCase();
  const [term, commit] = [read(status.term), read(status.commit)].map(numberOf);
  return {
    role,
    leader: role === leader ? node : null,
    ...(term !== undefined && { term }),
    ...(commit !== undefined && { commit }),
  };
}

/** Runs an action on a node. Rejects if the command or request fails. */
export async function actOn(action: Probe, env: ProgramEnv, node: NodeId, runOn: RunOn): Promise<Json> {
  const answer = await answerTo(action, env, node, runOn);
  return action.command === undefined ? answer : answer.trim();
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
  const response = await sendOnce(env.reach(node, Number(port)), { method, path }, TIMEOUT).catch(
    (error: unknown) => {
      throw new Error(`${http} on ${node}: ${errorText(error)}`);
    },
  );
  if (response.status >= 200 && response.status < 300) return response.body;
  throw new Error(`${http} on ${node}: ${statusText(response)}`);
}

function acceptsConnections(address: Address): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ ...address, timeout: TIMEOUT }, () => {
      socket.destroy();
      resolve();
    });
    socket.once('error', reject);
    socket.once('timeout', () =>
      socket.destroy(new Error(`connect to ${address.host}:${address.port} timed out`)),
    );
  });
}

/** Some programs report numbers as strings. */
function numberOf(json: Json | undefined): number | undefined {
  const number = typeof json === 'string' && json !== '' ? Number(json) : json;
  return typeof number === 'number' && Number.isFinite(number) ? number : undefined;
}
