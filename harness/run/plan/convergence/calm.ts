/**
 * Watches a cluster while no fault is active. Some bugs stop progress only until the next write or election, which the final
 * operations would supply. The period lasts until each of these is decided:
 *
 * - Without load, every member reaches its leader's commit index. A member is left behind if it stands still for the whole patience
 *   and lacks committed entries, or another follower has the index. In some protocols no follower learns of the last commit.
 * - A leader stays in office. One or two elections may be late effects of the faults, so only a series counts. After each, the
 *   new leader is watched for longer.
 */
import {
  maxOf,
  toExactJson,
  type ExactNumber,
} from '../../../../checkers/invariants/status/exact-numbers.ts';
import type { CalmReport } from '../../../../checkers/run/calm.ts';
import type { LaggingNode } from '../../../../checkers/run/catch-up.ts';
import type { NodeId, ProgramStatus } from '../../../../systems/contract.ts';
import type { Timeline } from '../../../hosts/timeline.ts';
import { POLL_INTERVAL_MS } from '../recorders/statuses.ts';
import { exactStatuses, leaderOf, type Statuses } from './catch-up.ts';
import { hasExemptRole, type Member } from './members.ts';
import { Patience } from './patience.ts';

/** In multiples of the system's pace: how long a node may stand still, and how long the first leader and later ones are watched. */
const PACES = { patience: 20, firstLeader: 2, laterLeader: 6 } as const;
/** A shorter pace is below the resolution of the polls, and a longer one is mostly the loading of the program. */
const PACE_MS = { min: 2 * POLL_INTERVAL_MS, max: 3000 } as const;
const MAX_DEPOSITIONS = 5;

interface CalmOptions {
  readonly members: readonly Member[];
  readonly leaderRole: string;
  readonly poll: () => Promise<ReadonlyMap<NodeId, ProgramStatus | undefined>>;
  /** Performs one write. Undefined in a period without load. */
  readonly write: (() => Promise<unknown>) | undefined;
  /** How long the cluster took from its start to its first successful operation, in ms. */
  readonly pace: number;
  readonly minPatience: number;
  readonly timeline: Timeline;
  readonly signal: AbortSignal;
}

interface Leadership {
  readonly node: NodeId;
  readonly term: ExactNumber;
}

/** Resolves with undefined if the cluster made progress, or if its statuses do not tell. */
export async function watchCalmPeriod(options: CalmOptions): Promise<CalmReport | undefined> {
  const { members, leaderRole, write, timeline, signal } = options;
  const pace = Math.min(PACE_MS.max, Math.max(PACE_MS.min, options.pace));
  const within = 1000 * Math.ceil(Math.max(options.minPatience, PACES.patience * pace) / 1000);
  const patience = new Patience(timeline, within);
  const start = timeline.now();
  const leadersByGroup = new Map<string, Leadership[]>();
  let watchedUntil = start + PACES.laterLeader * pace;
  while (!signal.aborted && !patience.isExhausted) {
    const statuses = exactStatuses(await options.poll());
    if (![...statuses.values()].some((status) => status?.commit !== undefined)) break;
    for (const member of members) {
      const leader = leaderOf(member, members, statuses, leaderRole);
      if (leader?.node !== member.node) continue;
      const { term = 0, group } = leader.status;
      const key = `${member.group} ${group}`;
      const earlier = leadersByGroup.get(key) ?? [];
      if (term <= (earlier.at(-1)?.term ?? -1)) continue;
      const all = [...earlier, { node: leader.node, term }];
      leadersByGroup.set(key, all);
      watchedUntil = timeline.now() + pace * (earlier.length === 0 ? PACES.firstLeader : PACES.laterLeader);
      if (earlier.length < MAX_DEPOSITIONS) continue;
      const leaders = all.map((one) => ({ node: one.node, term: String(one.term) }));
      return { within: Math.round(timeline.now() - start), lagging: [], leaders };
    }
    const lags = members.map((member) => (write ? undefined : idleLagOf(member, statuses, options)));
    const stalled = members.flatMap(({ node }, nth) => {
      const { commit, logEnd, snapshot } = statuses.get(node) ?? {};
      const state = toExactJson([lags[nth]?.leader, commit, logEnd, snapshot]);
      return patience.isStalled(node, state) ? (lags[nth] ?? []) : [];
    });
    if (stalled.length > 0) return { within, lagging: stalled, leaders: [] };
    // A leader that writes by itself is always a little ahead of some follower.
    const isSettled = lags.every((lag) => lag === undefined) || timeline.now() - start > 2 * within;
    if (isSettled && timeline.now() >= watchedUntil) break;
    await write?.();
    await timeline.sleepUntil(timeline.now() + POLL_INTERVAL_MS, signal);
  }
  return undefined;
}

function idleLagOf(
  member: Member,
  statuses: Statuses,
  { members, leaderRole }: CalmOptions,
): LaggingNode | undefined {
  const status = statuses.get(member.node);
  const leader = leaderOf(member, members, statuses, leaderRole);
  if (status?.commit === undefined || leader?.status.commit === undefined) return undefined;
  const target = leader.status.commit;
  if (status.commit >= target || hasExemptRole(status.role)) return undefined;
  const lacksEntries = (status.logEnd ?? 0) > 0 && maxOf(status.logEnd, status.snapshot)! < target;
  const isKnownToFollower = members.some(({ node, group }) => {
    const other = statuses.get(node);
    return (
      node !== leader.node &&
      group === member.group &&
      other?.group === status.group &&
      (other?.commit ?? 0) >= target
    );
  });
  if (!lacksEntries && !isKnownToFollower) return undefined;
  const progress = { reached: toExactJson(status.commit), target: toExactJson(target) };
  return {
    node: member.node,
    leader: leader.node,
    role: status.role,
    field: 'commit',
    ...progress,
    state: 'stalled',
  };
}
