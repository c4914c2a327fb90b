/** Reads a node's status from its response to a plan's `status` probe. */
import { parseNumber } from '../../../checkers/invariants/status/observation.ts';
import { valueAt } from '../../../history/json.ts';
import type { Json, NodeId, ProgramStatus } from '../../../systems/contract.ts';
import type { PrintedStatus, ProgramEnv } from '../../../systems/program.ts';
import { elideMiddle } from '../../../platform/text/text.ts';
import { tryParseJson } from './json-path.ts';
import type { StatusFields } from './fields/probe-fields.ts';
import { sendProbe, compileProbePattern, type ProbeTarget } from './probes.ts';

type StatusField = 'role' | 'leads' | 'id' | 'term' | 'commit' | 'commitTerm' | 'commitHash' | 'group';

export interface StatusContext {
  readonly node: NodeId;
  readonly leaderRole: string;
  /** The role of a node whose response only shows that the node runs. */
  readonly plainRole: string;
  /** Returns the node that has this name or IP address. */
  readonly nodeAt: (host: string) => NodeId | undefined;
  /** The paths of the response that become the status's `facts`. */
  readonly factPaths?: readonly string[] | 'all';
}

/** What a status depends on, apart from its node. */
export type StatusSettings = Pick<StatusContext, 'leaderRole' | 'factPaths'>;

export function statusContextOf(
  env: ProgramEnv,
  node: NodeId,
  statusSettings: StatusSettings,
): StatusContext {
  const hostsOf = (id: NodeId): readonly unknown[] => [id, env.reach(id, 0).host, env.describe?.(id).address];
  return {
    ...statusSettings,
    node,
    plainRole: env.describe?.(node).kind ?? 'up',
    nodeAt: (host) => env.nodes.find((id) => hostsOf(id).includes(host)),
  };
}

/** Returns whether the status is also asked for, instead of only printed. */
export function hasProbe({ http, command, send }: StatusFields): boolean {
  return (http ?? command ?? send) !== undefined;
}

/** Rejects with the reason if the node does not respond or its response cannot be read. */
export async function fetchStatus(
  fields: StatusFields,
  probeTarget: ProbeTarget,
  statusSettings: StatusSettings,
): Promise<ProgramStatus> {
  const answer = await sendProbe(
    fields,
    probeTarget,
    hasCaptureGroups(fields.match) ? fields.match : undefined,
  );
  return parseStatus(answer, fields, statusContextOf(probeTarget.env, probeTarget.node, statusSettings));
}

/** Parses a node's status from its response. Throws if the response lacks the role. */
export function parseStatus(answer: string, fields: StatusFields, context: StatusContext): ProgramStatus {
  const { node, plainRole, factPaths = [] } = context;
  const isRead = (fields.role ?? fields.leads ?? fields.match ?? fields.term ?? fields.commit) !== undefined;
  if (!isRead && factPaths.length === 0) return { role: plainRole, leader: null };
  const unreadable = (problem: string): Error =>
    new Error(`the status of ${node} ${problem}: ${elideMiddle(JSON.stringify(answer))}`);
  const json = fields.match === undefined ? tryParseJson(answer) : matchStatusFields(answer, fields.match);
  if (json === undefined)
    throw unreadable(fields.match === undefined ? 'is not JSON' : `does not match /${fields.match}/`);
  // With `log`, the paths may be meant for the lines alone.
  const isForLines = fields.log !== undefined && fields.match !== undefined;
  if (fields.role !== undefined && valueAt(json, fields.role) === undefined && !isForLines)
    throw unreadable(`has no field ${fields.role}`);
  // Many servers omit a flag that is false, and the leader's name while there is no leader.
  const hasLeads = fields.leads !== undefined || fields.match !== undefined;
  const status = statusFromJson(json, fields, context, fields.match !== undefined);
  return { role: hasLeads ? 'follower' : plainRole, leader: null, ...status };
}

/** Returns the fields that `json` has. The groups of a pattern (`isGroups`) are named after the fields by default. */
export function statusFromJson(
  json: Json,
  fields: StatusFields,
  context: StatusContext,
  isGroups: boolean,
): PrintedStatus {
  const { node, leaderRole, factPaths = [] } = context;
  const read = (name: StatusField): Json | undefined => {
    const value = fields[name] === undefined ? undefined : valueAt(json, fields[name]);
    return value === undefined && isGroups ? valueAt(json, name) : value;
  };
  const [reported, leads] = [read('role'), read('leads')];
  const leader = resolveLeader(leads, read('id'), context);
  const namedRole = reported === undefined ? undefined : normalizeRole(reported, fields, leaderRole);
  const role = leader === node ? leaderRole : (namedRole ?? (leads === undefined ? undefined : 'follower'));
  const [term, commit, commitTerm] = [read('term'), read('commit'), read('commitTerm')].map(parseNumber);
  const [commitHash, group] = [read('commitHash'), read('group')].map(nonEmptyText);
  return {
    ...(role !== undefined && { role, leader: role === leaderRole ? node : leader }),
    ...(term !== undefined && { term }),
    ...(commit !== undefined && { commit }),
    ...(commitTerm !== undefined && { commitTerm }),
    ...(commitHash !== undefined && { commitHash }),
    ...(group !== undefined && { group }),
    ...(factPaths.length > 0 && { facts: factPaths === 'all' ? json : pickValuesByPath(json, factPaths) }),
  };
}

function pickValuesByPath(json: Json, paths: readonly string[]): Json {
  const values = paths.map((path) => [path, valueAt(json, path)]);
  return Object.fromEntries(values.filter(([, value]) => value !== undefined)) as Json;
}

function nonEmptyText(json: Json | undefined): string | undefined {
  if (json === undefined || json === null || json === '') return undefined;
  return typeof json === 'string' ? json : JSON.stringify(json);
}

function normalizeRole(reported: Json, { roles = {} }: StatusFields, leaderRole: string): string {
  const text = String(reported);
  if (Object.hasOwn(roles, text)) return roles[text]!;
  if (typeof reported === 'boolean') return reported ? leaderRole : 'follower';
  return text.toLowerCase() === leaderRole.toLowerCase() ? leaderRole : text.toLowerCase();
}

/** `leads` is a flag, an ID to compare with `id`, or a name, address or URL such as `rabbit@n2` or `http://n2:80/`. */
function resolveLeader(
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

function hasCaptureGroups(match: string | undefined): boolean {
  return match !== undefined && new RegExp(`${match}|`).exec('')!.length > 1;
}

/** Returns the groups of a match as the fields of a status. */
function matchStatusFields(answer: string, match: string): Json | undefined {
  const found = compileProbePattern(match).exec(answer);
  if (!hasCaptureGroups(match)) return { leads: found !== null };
  if (found === null) return undefined;
  const groups = Object.entries(found.groups ?? { role: found[1] });
  return Object.fromEntries(groups.flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));
}
