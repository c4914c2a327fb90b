/** Reads a node's role from its response to a plan's `status` probe. */
import type { Json, NodeId, ProgramStatus } from '../../systems/contract.ts';
import { elided } from '../words/text.ts';
import { memberAt, parsedJson } from './json-path.ts';
import type { StatusFields } from './probe-fields.ts';
import { answerTo, patternOf, type Probed } from './probes.ts';

export interface StatusContext {
  readonly node: NodeId;
  readonly leaderRole: string;
  /** The role of a node whose response only shows that the node runs. */
  readonly plainRole: string;
  /** Returns the node that has this name or IP address. */
  readonly nodeAt: (host: string) => NodeId | undefined;
}

/** Rejects with the reason if the node does not respond or its response cannot be read. */
export async function statusOf(
  fields: StatusFields,
  probed: Probed,
  leaderRole: string,
): Promise<ProgramStatus> {
  const { node, env } = probed;
  const answer = await answerTo(fields, probed, hasGroups(fields.match) ? fields.match : undefined);
  const hostsOf = (id: NodeId): readonly unknown[] => [id, env.reach(id, 0).host, env.describe?.(id).address];
  return statusIn(answer, fields, {
    node,
    leaderRole,
    plainRole: env.describe?.(node).kind ?? 'up',
    nodeAt: (host) => env.nodes.find((id) => hostsOf(id).includes(host)),
  });
}

/** Parses a node's status from its response. Throws if the response lacks the role. */
export function statusIn(answer: string, fields: StatusFields, context: StatusContext): ProgramStatus {
  const { node, leaderRole, plainRole } = context;
  if ((fields.role ?? fields.leads ?? fields.match ?? fields.term ?? fields.commit) === undefined)
    return { role: plainRole, leader: null };
  const unreadable = (problem: string): Error =>
    new Error(`the status of ${node} ${problem}: ${elided(JSON.stringify(answer))}`);
  const json = fields.match === undefined ? parsedJson(answer) : groupsIn(answer, fields.match);
  if (json === undefined)
    throw unreadable(fields.match === undefined ? 'is not JSON' : `does not match /${fields.match}/`);
  const read = (name: 'role' | 'leads' | 'id' | 'term' | 'commit'): Json | undefined => {
    const path = fields[name] ?? (fields.match === undefined ? undefined : name);
    return path === undefined
      ? undefined
      : valueAt(
          json,
          path
            .replaceAll(/\[(\d+)\]/g, '.$1')
            .replace(/^\$?\./, '')
            .split('.'),
        );
  };
  const [reported, leads] = [read('role'), read('leads')];
  if (fields.role !== undefined && reported === undefined) throw unreadable(`has no field ${fields.role}`);
  const leader = leaderIn(leads, read('id'), context);
  // Many servers omit a flag that is false, and the leader's name while there is no leader.
  const hasLeads = fields.leads !== undefined || fields.match !== undefined;
  const others = hasLeads ? 'follower' : plainRole;
  const role =
    leader === node ? leaderRole : reported === undefined ? others : roleNamed(reported, fields, leaderRole);
  const [term, commit] = [read('term'), read('commit')].map(numberOf);
  return {
    role,
    leader: role === leaderRole ? node : leader,
    ...(term !== undefined && { term }),
    ...(commit !== undefined && { commit }),
  };
}

function roleNamed(reported: Json, { roles = {} }: StatusFields, leaderRole: string): string {
  const text = String(reported);
  if (Object.hasOwn(roles, text)) return roles[text]!;
  if (typeof reported === 'boolean') return reported ? leaderRole : 'follower';
  return text.toLowerCase() === leaderRole.toLowerCase() ? leaderRole : text.toLowerCase();
}

/** `leads` is a flag, an ID to compare with `id`, or a name, address or URL such as `rabbit@n2` or `http://n2:80/`. */
function leaderIn(
  leads: Json | undefined,
  id: Json | undefined,
  { node, nodeAt }: StatusContext,
): NodeId | null {
  if (leads === undefined || leads === null) return null;
  const text = String(leads);
  if (id !== undefined) return text === String(id) ? node : null;
  const host = /^(?:[a-z+]+:\/\/)?(?:[^@/]*@)?([\w.-]+)/i.exec(text)?.[1] ?? '';
  return nodeAt(host) ?? (/^(true|yes|on|t|1)$/i.test(text) ? node : null);
}

function hasGroups(match: string | undefined): boolean {
  return match !== undefined && new RegExp(`${match}|`).exec('')!.length > 1;
}

/** Returns the groups of a match as the fields of a status. */
function groupsIn(answer: string, match: string): Json | undefined {
  const found = patternOf(match).exec(answer);
  if (!hasGroups(match)) return { leads: found !== null };
  if (found === null) return undefined;
  const groups = Object.entries(found.groups ?? { role: found[1] });
  return Object.fromEntries(groups.flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));
}

/** Like `memberAt`, but a key may itself contain dots, as in `{ "raft.state": … }`. */
function valueAt(json: Json | undefined, path: readonly string[]): Json | undefined {
  if (json === undefined || path.length === 0) return json;
  for (let length = 1; length <= path.length; length++) {
    const value = valueAt(memberAt(json, [path.slice(0, length).join('.')]), path.slice(length));
    if (value !== undefined) return value;
  }
  return undefined;
}

/** Some programs report numbers as strings. */
function numberOf(json: Json | undefined): number | undefined {
  const number = typeof json === 'string' && json !== '' ? Number(json) : json;
  return typeof number === 'number' && Number.isFinite(number) ? number : undefined;
}
