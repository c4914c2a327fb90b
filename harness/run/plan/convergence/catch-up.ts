/**
 * Waits until every member has reached the progress that its leader had after the final write. A cluster serves clients
 * with a majority, so no operation shows a node that never rejoins.
 */
import { observationOf, type Observation } from '../../../../checkers/invariants/status/observation.ts';
import {
  maxOf,
  toExactJson,
  type ExactNumber,
} from '../../../../checkers/invariants/status/exact-numbers.ts';
import type { LaggingNode } from '../../../../checkers/run/catch-up.ts';
import type { Json } from '../../../../history/op.ts';
import type { NodeId, ProgramStatus } from '../../../../systems/contract.ts';
import type { Timeline } from '../../../hosts/timeline.ts';
import { hasExemptRole, type Member } from './members.ts';
import { limitsForNodes, Patience } from './patience.ts';

type Status = Observation['status'];
export type Statuses = ReadonlyMap<NodeId, Status | undefined>;

interface CatchUpOptions {
  readonly members: readonly Member[];
  readonly leaderRole: string;
  readonly poll: () => Promise<ReadonlyMap<NodeId, ProgramStatus | undefined>>;
  /** Performs one more write, and resolves with whether it succeeded. */
  readonly write: () => Promise<boolean>;
  readonly timeline: Timeline;
  /** How long a node may make no progress, in ms. */
  readonly limit: number;
  readonly signal: AbortSignal;
}

interface Leader {
  readonly node: NodeId;
  readonly status: Status;
}

const PROGRESS_FIELDS = ['commit', 'applied'] as const;
/** The roles of a node that follows no leader. */
const NO_ROLE = /^(|unknown|none|null|nil|undefined|looking|(pre.?)?candidate)$/i;
/** A leader may be missing from one round, because of an election or a late response. */
const MAX_ROUNDS_WITHOUT_LEADER = 4;
/** Some followers learn of a commit, or are repaired, only with the next entry. */
const WRITE_INTERVAL_MS = 2000;

/** Resolves with the members that have not caught up. */
export async function awaitCatchUp(options: CatchUpOptions): Promise<readonly LaggingNode[]> {
  const { members, leaderRole, timeline, limit, signal } = options;
  const patience = new Patience(timeline, limitsForNodes(limit));
  /** The first status that showed the leader of each waiting node. */
  const targets = new Map<NodeId, Leader>();
  /** The nodes whose target a leader has passed. During an election there is none to show that. */
  const overtaken = new Set<NodeId>();
  let waiting = members;
  let nextWrite = timeline.now() + WRITE_INTERVAL_MS / 4;
  let hasWritten = false;
  for (let round = 0; ; round++) {
    const statuses = exactStatuses(await options.poll());
    const isConsensus = [...statuses.values()].some((status) => status?.commit !== undefined);
    const hasLeader = members.some((member) => leaderOf(member, members, statuses, leaderRole) !== undefined);
    if (isConsensus && !hasLeader && round < MAX_ROUNDS_WITHOUT_LEADER && !signal.aborted) {
      await patience.pause(signal);
      continue;
    }
    const lagging = waiting.flatMap((member): LaggingNode[] => {
      const { node } = member;
      const status = statuses.get(node);
      const leader = leaderOf(member, members, statuses, leaderRole);
      const target = targets.get(node) ?? leader;
      const lag = target && lagOf(member, status, target.status);
      if (target === undefined || lag === undefined) return [];
      targets.set(node, target);
      const progress = progressTowards(lag.field && target.status[lag.field], status);
      // The lag proves nothing unless the cluster works, and the field is one that a write moves.
      if (lag.field !== undefined && (leader?.status[lag.field] ?? 0) > target.status[lag.field]!)
        overtaken.add(node);
      const isLeaderAhead = lag.field === undefined ? leader !== undefined : overtaken.has(node);
      const isFollowed = lag.field === undefined || isReportedByFollowers(lag.field, target.node, statuses);
      const isStalled = patience.isStalled(node, progress);
      const state = !isStalled ? 'slow' : hasWritten && isLeaderAhead && isFollowed ? 'stalled' : 'uncertain';
      return [{ node, leader: target.node, ...lag, state }];
    });
    if (signal.aborted) return [];
    if (patience.isExhausted || lagging.every(({ state }) => state !== 'slow')) return lagging;
    waiting = waiting.filter(({ node }) => lagging.some((one) => one.node === node));
    if (timeline.now() >= nextWrite) {
      hasWritten = (await options.write()) || hasWritten;
      nextWrite = timeline.now() + WRITE_INTERVAL_MS;
    }
    await patience.pause(signal);
  }
}

/** Indexes count only up to the target, or a log that grows with each write would hide a commit index that stands still. */
function progressTowards(target: ExactNumber | undefined, status: Status | undefined): Json {
  const indexes = [status?.commit, status?.applied, status?.logEnd, status?.snapshot];
  return toExactJson(indexes.map((index) => ((index ?? 0) > (target ?? Infinity) ? target : index)));
}

/** Returns the members that report less progress than their leader, or undefined if no leader reports any. */
export function membersBehind(
  members: readonly Member[],
  statuses: Statuses,
  leaderRole: string,
): readonly NodeId[] | undefined {
  const progressOf = (status: Status | undefined): ExactNumber => status?.applied ?? status?.commit ?? -1;
  const targets = members.map((member) =>
    progressOf(leaderOf(member, members, statuses, leaderRole)?.status),
  );
  if (targets.every((target) => target < 0)) return undefined;
  return members
    .map(({ node }) => node)
    .filter((node, nth) => progressOf(statuses.get(node)) < targets[nth]!);
}

/** Some programs report their progress only while they lead, and 0 otherwise. */
function isReportedByFollowers(
  field: (typeof PROGRESS_FIELDS)[number],
  leader: NodeId,
  statuses: Statuses,
): boolean {
  return [...statuses].some(([node, status]) => node !== leader && (status?.[field] ?? 0) > 0);
}

export function exactStatuses(statuses: ReadonlyMap<NodeId, ProgramStatus | undefined>): Statuses {
  const sample = { time: 0, index: 0, state: 'up', incarnation: 0 };
  return new Map(
    [...statuses].map(([node, status]) => [node, observationOf({ ...sample, node, status })?.status]),
  );
}

/** Returns undefined if the member's group has no leader, or several in the latest term. */
export function leaderOf(
  member: Member,
  members: readonly Member[],
  statuses: Statuses,
  leaderRole: string,
): Leader | undefined {
  const shard = statuses.get(member.node)?.group;
  const leaders = members.flatMap(({ node, group }) => {
    const status = statuses.get(node);
    return group === member.group && status?.role === leaderRole && status.group === shard
      ? [{ node, status }]
      : [];
  });
  const term = maxOf(undefined, ...leaders.map(({ status }) => status.term));
  const latest = leaders.filter(({ status }) => status.term === term);
  return latest.length === 1 ? latest[0] : undefined;
}

function lagOf(
  { isOnlyPrinted }: Member,
  status: Status | undefined,
  target: Status,
): Pick<LaggingNode, 'role' | 'field' | 'reached' | 'target'> | undefined {
  const hasProgress = PROGRESS_FIELDS.some((name) => target[name] !== undefined);
  // A probe that reads no progress may be one that only the leader answers.
  if (status === undefined) return hasProgress && !isOnlyPrinted ? { role: null } : undefined;
  const { role } = status;
  if (hasExemptRole(role)) return undefined;
  if (NO_ROLE.test(role) && !isOnlyPrinted) return { role };
  // A member without a state machine commits, but applies nothing.
  const field = PROGRESS_FIELDS.find(
    (name) =>
      (status[name] ?? Infinity) < (target[name] ?? 0) &&
      (name === 'commit' || status.commit === undefined || status[name]! > 0),
  );
  return field && { role, field, reached: toExactJson(status[field]), target: toExactJson(target[field]) };
}
