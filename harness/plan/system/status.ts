/** Reads a node's status from its response to a plan's `status` probe. */
import {
  parseExactJson,
  parseNumber,
  toExactJson,
  type ExactNumber,
} from '../../../checkers/invariants/status/exact-numbers.ts';
import {
  conventionalFieldsOf,
  NUMBER_FIELDS,
  PEER_FIELDS,
  TEXT_FIELDS,
  type ConventionalField,
} from '../../../checkers/invariants/status/fields.ts';
import { jsonText } from '../../../history/numbers.ts';
import { isList, isObject, valueAt } from '../../../history/json.ts';
import type { Json, NodeId } from '../../../systems/contract.ts';
import type { PrintedStatus, ProgramEnv, ReportedStatus } from '../../../systems/program.ts';
import { elideMiddle } from '../../../platform/text/text.ts';
import type { StatusFields } from './fields/probe-fields.ts';
import { statusHasField } from './chosen-invariants.ts';
import { expandTemplate } from './template-vars.ts';
import { sendProbe, compileProbePattern, type ProbeTarget } from './probes.ts';

type StatusField = 'role' | 'leads' | 'id' | ConventionalField;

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
): Promise<ReportedStatus> {
  const answer = await sendProbe(
    fields,
    probeTarget,
    hasCaptureGroups(fields.match) ? fields.match : undefined,
  );
  return parseStatus(answer, fields, statusContextOf(probeTarget.env, probeTarget.node, statusSettings));
}

/** Parses a node's status from its response. Throws if the response lacks the role. */
export function parseStatus(answer: string, fields: StatusFields, context: StatusContext): ReportedStatus {
  const { node, plainRole, factPaths = [] } = context;
  const isRead = (['role', 'leads', 'match', ...NUMBER_FIELDS] as const).some(
    (name) => fields[name] !== undefined,
  );
  if (!isRead && factPaths.length === 0) return { role: plainRole, leader: null };
  const unreadable = (problem: string): Error =>
    new Error(`the status of ${node} ${problem}: ${elideMiddle(JSON.stringify(answer))}`);
  const json = fields.match === undefined ? parseExactJson(answer) : matchStatusFields(answer, fields.match);
  if (json === undefined)
    throw unreadable(fields.match === undefined ? 'is not JSON' : `does not match /${fields.match}/`);
  // With `log`, the paths may be meant for the lines alone.
  const isForLines = fields.log !== undefined && fields.match !== undefined;
  if (fields.role !== undefined && singleValueAt(json, fields.role, node) === undefined && !isForLines)
    throw unreadable(`has no ${fields.role.includes('*') ? 'single value at' : 'field'} ${fields.role}`);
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
    const path = fields[name];
    const isOfPeers = (PEER_FIELDS as readonly string[]).includes(name);
    const value =
      path === undefined
        ? undefined
        : isOfPeers
          ? peerValuesAt(json, expandTemplate(path, { node }))
          : singleValueAt(json, path, node);
    return value === undefined && isGroups ? valueAt(json, name) : value;
  };
  const reported = read('role');
  const leads = read('leads');
  const [leadsText, id] = [leads, read('id')].map(nonEmptyText);
  const hasIds = id !== undefined || statusHasField(fields, 'id');
  const leader = resolveLeader(leadsText, hasIds ? (id ?? '') : undefined, context);
  const isBareNumber = !hasIds && /^\d+$/.test(leadsText ?? '') && context.nodeAt(leadsText!) === undefined;
  const isOwn = (peer: string): boolean => peer === id || nodeNamedBy(peer, context) === node;
  const namedRole = reported === undefined ? undefined : normalizeRole(reported, fields, leaderRole);
  const role = leader === node ? leaderRole : (namedRole ?? (leads === undefined ? undefined : 'follower'));
  const conventional = Object.fromEntries([
    ...NUMBER_FIELDS.map((name) => [name, parseNumber(read(name))]),
    ...TEXT_FIELDS.map((name) => [name, nonEmptyText(read(name))]),
    ...PEER_FIELDS.map((name) => [
      name,
      numbersByPeer(read(name), fields[name]?.includes('*') === true, isOwn),
    ]),
  ]) as unknown;
  return {
    ...(role !== undefined && { role, leader: role === leaderRole ? node : leader }),
    ...conventionalFieldsOf(toExactJson(conventional)),
    ...(isBareNumber && { leaderNumber: { field: fields.leads ?? 'leads', value: leadsText! } }),
    ...(factPaths.length > 0 && { facts: factPaths === 'all' ? json : pickValuesByPath(json, factPaths) }),
  };
}

/** With a wildcard, returns the value on which all matches agree. The path may name the node as `{node}`. */
function singleValueAt(json: Json, path: string, node: NodeId): Json | undefined {
  const value = valueAt(json, expandTemplate(path, { node }));
  if (!path.includes('*') || !isList(value)) return value;
  return new Set(value.map(jsonText)).size === 1 ? value[0] : undefined;
}

/** If the last wildcard of the path ranges over one mapping, returns the matches under their keys, which name the peers. */
function peerValuesAt(json: Json, path: string): Json | undefined {
  const matches = valueAt(json, path);
  if (!path.includes('*') || !isList(matches)) return matches;
  const dot = path.lastIndexOf('.', path.lastIndexOf('*'));
  const parentPath = path.slice(0, Math.max(0, dot));
  const parent = parentPath === '' ? json : singleValueAt(json, parentPath, '');
  if (!isObject(parent)) return matches;
  const entries = Object.entries(parent).flatMap(([peer, member]) => {
    const found = valueAt({ [peer]: member }, path.slice(dot + 1));
    return isList(found) && found.length === 1 ? [[peer, found[0]!] as const] : [];
  });
  return entries.length === matches.length ? Object.fromEntries(entries) : matches;
}

function pickValuesByPath(json: Json, paths: readonly string[]): Json {
  const values = paths.map((path) => [path, valueAt(json, path)]);
  return Object.fromEntries(values.filter(([, value]) => value !== undefined)) as Json;
}

function nonEmptyText(json: Json | undefined): string | undefined {
  if (json === undefined || json === null || json === '') return undefined;
  return typeof json === 'string' ? json : jsonText(json);
}

function normalizeRole(reported: Json, { roles = {} }: StatusFields, leaderRole: string): string {
  const text = typeof reported === 'string' ? reported : jsonText(reported);
  if (Object.hasOwn(roles, text)) return roles[text]!;
  if (typeof reported === 'boolean') return reported ? leaderRole : 'follower';
  return text.toLowerCase() === leaderRole.toLowerCase() ? leaderRole : text.toLowerCase();
}

/** `leads` is a flag, an ID to compare with `id`, or a name, address or URL such as `rabbit@n2` or `http://n2:80/`. */
function resolveLeader(
  leads: string | undefined,
  id: string | undefined,
  context: StatusContext,
): NodeId | null {
  if (leads === undefined) return null;
  if (id !== undefined) return leads === id ? context.node : null;
  return nodeNamedBy(leads, context) ?? (/^(true|yes|on|t|1)$/i.test(leads) ? context.node : null);
}

function nodeNamedBy(address: string, { nodeAt }: StatusContext): NodeId | undefined {
  return nodeAt(/^(?:[a-z+]+:\/\/)?(?:[^@/]*@)?([\w.-]+)/i.exec(address)?.[1] ?? '');
}

/**
 * Reads a mapping or a list, without the node's own entry. The matches of a wildcard in a list may come in any order, so they are
 * sorted: the highest, the second highest and so on obey the same rules as the peers themselves.
 */
function numbersByPeer(
  json: Json | undefined,
  isUnordered: boolean,
  isOwn: (peer: string) => boolean,
): Record<string, ExactNumber> | undefined {
  const members = typeof json === 'string' ? parseExactJson(json) : json;
  if (typeof members !== 'object' || members === null) return undefined;
  const entries = Object.entries(members).flatMap(([peer, member]) => {
    const number = parseNumber(member as Json);
    return number === undefined || (!Array.isArray(members) && isOwn(peer)) ? [] : [[peer, number] as const];
  });
  if (!isUnordered || !Array.isArray(members)) return Object.fromEntries(entries);
  const sorted = entries.map(([, number]) => number).sort((a, b) => Number(a < b) - Number(a > b));
  return Object.fromEntries(sorted.map((number, rank) => [`#${rank + 1}`, number]));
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
