/** A member's role and progress, from its status or, if the plan's user may not read that, from its metrics. */
import type { Json, NodeId, ProgramStatus } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import { sendOnce, statusText } from '../kit/http.ts';
import { definePerRunState } from '../kit/run-state.ts';
import { addressOf, sendAsObserver } from './gateway.ts';
import { fieldOf } from './requests.ts';

/** In ms, generous for slow machines. */
const TIMEOUT_MS = 3000;

interface MemberStatus {
  readonly hasLeader: boolean;
  readonly status: ProgramStatus;
}

/**
 * Member ID → node, learned from each member's own status. A member reports its leader only by ID. The ID is a hash of
 * the member's peer URL, and every run has a sandbox process of its own.
 */
const nodesById = definePerRunState(() => new Map<string, NodeId>());

export async function fetchStatus(env: ProgramEnv, node: NodeId): Promise<ProgramStatus> {
  return (await fetchMemberStatus(env, node)).status;
}

export async function allHaveLeader(env: ProgramEnv, nodes: readonly NodeId[]): Promise<boolean> {
  const members = await Promise.all(nodes.map((node) => fetchMemberStatus(env, node)));
  return members.every(({ hasLeader }) => hasLeader);
}

async function fetchMemberStatus(env: ProgramEnv, node: NodeId): Promise<MemberStatus> {
  const response = await sendAsObserver(env, node, { path: '/v3/maintenance/status', body: {} }, TIMEOUT_MS);
  if (response.status === 200) return parseStatusResponse(node, JSON.parse(response.body) as Json);
  // Some releases, such as 3.5.30 and 3.6.0 to 3.6.11, show the status only to root.
  if (response.body.includes('permission denied')) {
    const metrics = await sendOnce(addressOf(env, node), { method: 'GET', path: '/metrics' }, TIMEOUT_MS);
    if (metrics.status === 200) return parseMetrics(node, metrics.body);
  }
  throw new Error(`${node}: ${statusText(response)}`);
}

function parseStatusResponse(node: NodeId, status: Json): MemberStatus {
  const ownId = String(fieldOf(fieldOf(status, 'header'), 'member_id'));
  const leader = String(fieldOf(status, 'leader'));
  // etcd reports the commit index as `raftIndex`, and not the end of its log.
  const commit = Number(fieldOf(status, 'raftIndex'));
  const applied = Number(fieldOf(status, 'raftAppliedIndex'));
  nodesById().set(ownId, node);
  return {
    hasLeader: Number(leader) > 0,
    status: {
      role: leader === ownId ? 'leader' : 'follower',
      leader: nodesById().get(leader) ?? null,
      term: Number(fieldOf(status, 'raftTerm')),
      logEnd: commit,
      ...(commit > 0 && { commit }),
      ...(applied > 0 && { applied }),
    },
  };
}

function parseMetrics(node: NodeId, metrics: string): MemberStatus {
  const isSet = (gauge: string): boolean => new RegExp(`^etcd_server_${gauge} 1$`, 'm').test(metrics);
  return {
    hasLeader: isSet('has_leader'),
    status: isSet('is_leader') ? { role: 'leader', leader: node } : { role: 'follower', leader: null },
  };
}
