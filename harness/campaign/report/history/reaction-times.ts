/**
 * Measures how long a system takes to react to faults. Time in which another fault was active never counts: longer faults
 * would otherwise give longer times, and those in turn longer faults.
 */
import { isClientOp, type Op } from '../../../../history/op.ts';
import { isRead } from '../../../../systems/programs/kit/outcome.ts';
import type { Disruption } from './disruptions.ts';
import type { Takeover } from './leaders.ts';
import { FAULT_TRAITS } from '../../../../history/fault-traits.ts';

/** In ms. Each is absent if the run did not show it. */
export interface ReactionTimes {
  /** From the loss of the leader until another node leads. */
  readonly election?: number | undefined;
  /** From the end of all faults until writes succeed. */
  readonly recovery?: number | undefined;
  /** From the restart of a node until it is ready. */
  readonly restart?: number | undefined;
}

/** How long statuses may take to show a new leader. */
const STATUS_LAG_MS = 1500;

interface Write {
  readonly from: number;
  readonly until: number;
  readonly isOk: boolean;
  readonly node: string | undefined;
}

/** Returns the longest of each, because many faults cost a system no time at all. */
export function measureReactions(
  history: readonly Op[],
  disruptions: readonly Disruption[],
  takeovers: readonly Takeover[],
): ReactionTimes {
  const writes = findWrites(history);
  const actions = history
    .filter(({ f, type }) => f === 'do.start' && type === 'ok')
    .map(({ time }) => time / 1e6);
  const longest = (times: readonly number[]): number | undefined =>
    times.length === 0 ? undefined : Math.round(Math.max(...times));
  return {
    election: longest(
      disruptions.flatMap((one) => electionAfter(one, disruptions, takeovers, writes, actions) ?? []),
    ),
    recovery: longest(disruptions.flatMap(({ until }) => recoveryAfter(until, disruptions, writes) ?? [])),
    restart: longest(restartTimes(history)),
  };
}

/** Only the first restart counts, because a later one may have waited for another. */
function restartTimes(history: readonly Op[]): readonly number[] {
  const start = history.find(
    ({ f, type }) => type === 'invoke' && /^(crash|power-loss|shutdown)\.stop$/.test(f),
  );
  const end = start && history.find(({ process, index }) => process === start.process && index > start.index);
  return start !== undefined && end?.type === 'ok' ? [(end.time - start.time) / 1e6] : [];
}

function electionAfter(
  loss: Disruption,
  disruptions: readonly Disruption[],
  takeovers: readonly Takeover[],
  writes: readonly Write[],
  actions: readonly number[],
): number | undefined {
  const { fault, targets, from, until } = loss;
  const next = takeovers.findIndex(({ at }) => at > from);
  // A leader that leaves in good order hands over without waiting for a timeout.
  if (next < 1 || FAULT_TRAITS[fault].ends === 'shutdown') return undefined;
  const leader = takeovers[next - 1]!;
  const successor = takeovers[next]!;
  if (targets.length !== 1 || targets[0] !== leader.node) return undefined;
  // Statuses may be a second apart, so a write often shows the new leader first. An earlier one needed no new leader.
  const write = writes.find(
    (one) =>
      one.isOk && one.from > from && one.until > successor.at - STATUS_LAG_MS && one.node === successor.node,
  );
  const end = Math.min(successor.at, write?.until ?? Infinity);
  // An earlier fault on this leader, or an action, may have started the election already.
  const isOver = (other: Disruption): boolean =>
    other.until <= (other.targets.length === 1 && other.targets[0] !== leader.node ? from : leader.at);
  const isAlone =
    disruptions.every((other) => other === loss || other.from >= successor.at || isOver(other)) &&
    actions.every((at) => at < from - STATUS_LAG_MS || at > end);
  return isAlone && successor.at <= until ? end - from : undefined;
}

/** A lower bound: the time in which clients were still waiting for earlier operations says nothing about the system. */
function recoveryAfter(
  healed: number,
  disruptions: readonly Disruption[],
  writes: readonly Write[],
): number | undefined {
  const nextFault = disruptions.find(({ until }) => until > healed)?.from ?? Infinity;
  const attempts = writes.filter(({ from, until }) => from >= healed && until <= nextFault);
  if (attempts.length === 0) return undefined;
  const success = attempts.find(({ isOk }) => isOk);
  return attempts
    .filter(({ isOk, from }) => !isOk && from < (success?.from ?? Infinity))
    .reduce((time, { from }) => Math.max(time, from - healed), success ? success.until - success.from : 0);
}

/** Returns them in order of completion. */
function findWrites(history: readonly Op[]): readonly Write[] {
  const invokedAt = new Map<Op['process'], number>();
  return history.filter(isClientOp).flatMap(({ process, type, f, value = null, time, node }) => {
    if (type === 'invoke') invokedAt.set(process, time / 1e6);
    if (type === 'invoke' || isRead({ f, value })) return [];
    return { from: invokedAt.get(process)!, until: time / 1e6, isOk: type === 'ok', node };
  });
}
