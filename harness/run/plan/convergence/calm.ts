/**
 * Watches a cluster while no fault is active. Some bugs stop progress only until the next write or election, which the final
 * operations would supply. The period lasts until each of these is decided:
 *
 * - Without load, every member reaches its leader's commit index. A member is left behind if it stands still for the whole patience
 *   and lacks committed entries, or another follower has the index. In some protocols no follower learns of the last commit.
 * - A leader stays in office. Elections may be late effects of the faults, as when two nodes have not reconnected yet, so only
 *   a series that outlasts the patience counts. The more elections there were, the longer the new leader is watched.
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
import { limitsForNodes, Patience } from './patience.ts';

/** In multiples of the system's pace: how long a node may stand still, and how long the first leader, later ones and one in a series are watched. */
const PACES = { patience: 20, firstLeader: 2, laterLeader: 6, inSeries: 12 } as const;
/** A shorter pace is below the resolution of the polls, and a longer one is mostly the loading of the program. */
const PACE_MS = { min: 2 * POLL_INTERVAL_MS, max: 3000 } as const;
const MAX_DEPOSITIONS = 5;

export interface CalmCluster {
  readonly members: readonly Member[];
  readonly leaderRole: string;
  readonly poll: () => Promise<ReadonlyMap<NodeId, ProgramStatus | undefined>>;
}

interface WatchOptions extends CalmCluster {
  /** How long the cluster took from its start to its first successful operation, in ms. */
  readonly pace: number;
  readonly timeline: Timeline;
  readonly signal: AbortSignal;
}

interface CalmOptions extends WatchOptions {
  /** Performs one write. Undefined in a period without load. */
  readonly write: (() => Promise<unknown>) | undefined;
  readonly minPatience: number;
}

interface ProgressOptions extends WatchOptions {
  /** The longest time for which the first or second leader of a period must stay in office, in ms. */
  readonly maxWatch: number;
  /** Returns false while the clients' writes fail. */
  readonly isServing: () => boolean;
}

interface Leadership {
  readonly node: NodeId;
  readonly term: ExactNumber;
}

/** Resolves with undefined if the cluster made progress, or if its statuses do not tell. */
export async function watchCalmPeriod(options: CalmOptions): Promise<CalmReport | undefined> {
  const { members, write, timeline, signal } = options;
  const pace = clampPace(options.pace);
  const within = 1000 * Math.ceil(Math.max(options.minPatience, PACES.patience * pace) / 1000);
  const patience = new Patience(timeline, limitsForNodes(within));
  const start = timeline.now();
  const leadersByGroup = new Map<string, Leadership[]>();
  let watchedUntil = start + PACES.laterLeader * pace;
  while (!signal.aborted && !patience.isExhausted) {
    const statuses = exactStatuses(await options.poll());
    if (!hasCommit(statuses)) break;
    for (const all of addNewLeaders(leadersByGroup, statuses, options)) {
      const isSeries = all.length > MAX_DEPOSITIONS;
      const usualPaces = all.length === 1 ? PACES.firstLeader : PACES.laterLeader;
      watchedUntil = timeline.now() + pace * (isSeries ? PACES.inSeries : usualPaces);
      if (!isSeries || timeline.now() - start < within) continue;
      const leaders = all
        .slice(-MAX_DEPOSITIONS - 1)
        .map((one) => ({ node: one.node, term: String(one.term) }));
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

/**
 * Resolves when nothing suggests a lack of progress: writes succeed, a leader has stayed in office, and each member that was behind
 * has reached the commit index that its leader had then. Otherwise it waits until `signal` aborts.
 */
export async function awaitProgress(options: ProgressOptions): Promise<void> {
  const { members, leaderRole, maxWatch, isServing, timeline, signal } = options;
  const pace = clampPace(options.pace);
  const shortWatch = Math.min(maxWatch, PACES.firstLeader * pace);
  const start = timeline.now();
  const leadersByGroup = new Map<string, Leadership[]>();
  const targets = new Map<NodeId, ExactNumber>();
  let watchedUntil: number | undefined;
  while (!signal.aborted) {
    const statuses = exactStatuses(await options.poll());
    // One election is normal when a node rejoins, so the first two leaders are watched only briefly.
    for (const { length } of addNewLeaders(leadersByGroup, statuses, options))
      watchedUntil = Math.max(
        watchedUntil ?? 0,
        timeline.now() + (length <= 2 ? shortWatch : PACES.laterLeader * pace),
      );
    const lagging = members.filter((member) => {
      const { node } = member;
      if (idleLagOf(member, statuses, options) === undefined) return false;
      if (!targets.has(node))
        targets.set(node, leaderOf(member, members, statuses, leaderRole)!.status.commit!);
      return statuses.get(node)!.commit! < targets.get(node)!;
    });
    // Some systems elect a leader only for a request.
    const end = watchedUntil ?? start + (hasCommit(statuses) ? PACES.laterLeader * pace : shortWatch);
    if (lagging.length === 0 && isServing() && timeline.now() >= end) return;
    await timeline.sleepUntil(timeline.now() + POLL_INTERVAL_MS, signal);
  }
}

const clampPace = (pace: number): number => Math.min(PACE_MS.max, Math.max(PACE_MS.min, pace));

const hasCommit = (statuses: Statuses): boolean =>
  [...statuses.values()].some((status) => status?.commit !== undefined);

/** Notes the leaders of later terms. Returns all leaders of each group that has got one. */
function addNewLeaders(
  leadersByGroup: Map<string, Leadership[]>,
  statuses: Statuses,
  { members, leaderRole }: CalmCluster,
): readonly (readonly Leadership[])[] {
  return members.flatMap((member) => {
    const leader = leaderOf(member, members, statuses, leaderRole);
    if (leader?.node !== member.node) return [];
    const { term = 0, group } = leader.status;
    const key = `${member.group} ${group}`;
    const earlier = leadersByGroup.get(key) ?? [];
    if (term <= (earlier.at(-1)?.term ?? -1)) return [];
    const all = [...earlier, { node: leader.node, term }];
    leadersByGroup.set(key, all);
    return [all];
  });
}

function idleLagOf(
  member: Member,
  statuses: Statuses,
  { members, leaderRole }: CalmCluster,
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
