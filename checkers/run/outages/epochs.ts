/** Divides a run into *epochs*, in which the health of the cluster does not change, and finds for how long one majority has been healthy. */
import type { HealthLog, Impairment, Period } from './health.ts';
import { findMajority, type Cluster, type NodePair } from './majority.ts';

type Health = Pick<HealthLog, 'impairments' | 'leaderships' | 'memberChange'>;
type TimeExcuse = 'clients' | 'leader';

interface Epoch {
  /** In ns. The epoch lasts until the next one begins. */
  readonly from: number;
  /** Why its time does not count although a majority may be healthy, and how many ns counted before it. */
  readonly excuse: TimeExcuse | undefined;
  readonly countedBefore: number;
  /** The majority that has been healthy for longest, and since when. Undefined if none is healthy. */
  readonly healthy: { readonly majority: readonly string[]; readonly since: number } | undefined;
}

interface State extends Pick<Epoch, 'from' | 'excuse'> {
  readonly faulty: readonly string[];
  readonly cuts: readonly NodePair[];
}

/** A period throughout which the same majority of nodes was healthy, from when it became so until it stopped being so. */
export interface HealthyPeriod extends Readonly<Period> {
  readonly majority: readonly string[];
}

/** `faulty`: no majority was healthy. */
export type LeftOutReason = TimeExcuse | 'faulty';

/** Times are in ns. */
export class Epochs {
  readonly #epochs: readonly Epoch[];
  /** Both their beginnings and their ends ascend. They may overlap. */
  readonly #healthyPeriods: readonly HealthyPeriod[];

  constructor(log: Health, cluster: Cluster, start: number) {
    const epochs = (this.#epochs = epochsOf(log, cluster, start));
    this.#healthyPeriods = epochs.flatMap(({ healthy }, at) => {
      const next = epochs[at + 1];
      if (healthy === undefined || next?.healthy?.since === healthy.since) return [];
      return { from: healthy.since, until: next?.from ?? Infinity, majority: healthy.majority };
    });
  }

  *healthyPeriodsIn({ from, until }: Period): Generator<HealthyPeriod> {
    const periods = this.#healthyPeriods;
    for (
      let at = countWhile(periods, (one) => one.until <= from);
      (periods[at]?.from ?? Infinity) < until;
      at++
    )
      yield periods[at]!;
  }

  /** Returns the length of a period without the time that is excused. */
  countedIn({ from, until }: Period): number {
    const upTo = (time: number): number => countedUntil(this.#epochs[this.#indexAt(time)]!, time);
    return upTo(until) - upTo(from);
  }

  countsAt(time: number): boolean {
    return reasonOf(this.#epochs[this.#indexAt(time)]!) === undefined;
  }

  /** Yields the length of each part of a period, and why it is left out if it is. */
  *partsOf({ from, until }: Period): Generator<readonly [length: number, reason: LeftOutReason | undefined]> {
    const epochs = this.#epochs;
    for (let at = this.#indexAt(from); (epochs[at]?.from ?? Infinity) < until; at++) {
      const length = Math.min(until, epochs[at + 1]?.from ?? Infinity) - Math.max(from, epochs[at]!.from);
      yield [Math.max(0, length), reasonOf(epochs[at]!)];
    }
  }

  #indexAt(time: number): number {
    return Math.max(0, countWhile(this.#epochs, ({ from }) => from <= time) - 1);
  }
}

const reasonOf = ({ healthy, excuse }: Epoch): LeftOutReason | undefined =>
  excuse ?? (healthy === undefined ? 'faulty' : undefined);

/** Returns how many items at the start of a list have a property that no later one has. */
function countWhile<Item>(items: readonly Item[], has: (item: Item) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (has(items[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the ns that have counted until `time`, which lies in `epoch`. */
const countedUntil = ({ from, excuse, countedBefore }: Epoch, time: number): number =>
  countedBefore + (excuse === undefined ? time - from : 0);

/** The first epoch begins at `start`, in ns. */
function epochsOf(log: Health, cluster: Cluster, start: number): readonly Epoch[] {
  const states = statesOf(log, cluster, start);
  const nodeCount = cluster.kinds.flat().length;
  const epochs: Epoch[] = [];
  // The last state in which each node and link had a fault. A majority that avoids those since `oldest` was healthy all that time.
  const lastFaults = new Map<string, number>();
  const lastCuts = new Map<string, readonly [NodePair, number]>();
  let oldest = 0;

  const majoritySinceOldest = (needsAll: boolean): readonly string[] | undefined => {
    const faulty = [...lastFaults].flatMap(([node, last]) => (last >= oldest ? [node] : []));
    const cuts = [...lastCuts.values()].flatMap(([pair, last]) => (last >= oldest ? [pair] : []));
    const majority = findMajority(cluster, new Set(faulty), cuts);
    return needsAll && majority?.length !== nodeCount ? undefined : majority;
  };

  for (const [at, { from, faulty, cuts, excuse }] of states.entries()) {
    for (const node of faulty) lastFaults.set(node, at);
    for (const pair of cuts) lastCuts.set(pair.toSorted().join(' '), [pair, at]);

    // After a change of members, it is not known which nodes make a majority.
    const needsAll = from >= (log.memberChange?.time ?? Infinity);
    let majority: readonly string[] | undefined;
    while (oldest <= at && (majority = majoritySinceOldest(needsAll)) === undefined) oldest++;

    const previous = epochs.at(-1);
    epochs.push({
      from,
      excuse,
      countedBefore: previous === undefined ? 0 : countedUntil(previous, from),
      healthy: majority && { majority, since: states[oldest]!.from },
    });
  }
  return epochs;
}

function statesOf({ impairments, leaderships }: Health, cluster: Cluster, start: number): readonly State[] {
  const all = cluster.kinds.flat();
  const active = new Set<Impairment>();
  // A node may lead until it says otherwise.
  const followers = new Set<string>();

  type Change = readonly [time: number, apply: () => unknown];
  const changes = [
    ...impairments.map((one): Change => [one.from, () => active.add(one)]),
    ...leaderships.map(({ time, node, leads }): Change => [
      time,
      () => followers[leads ? 'delete' : 'add'](node),
    ]),
    ...impairments.flatMap((one): Change[] =>
      one.until < Infinity ? [[one.until, () => active.delete(one)]] : [],
    ),
  ].sort(([a], [b]) => a - b);

  const states: State[] = [{ from: start, faulty: [], cuts: [], excuse: undefined }];
  for (const [time, apply] of changes) {
    apply();
    const current = [...active];
    const nodesOf = ({ nodes }: Impairment): readonly string[] => (nodes === 'all' ? all : nodes);
    const slowsLeader = (one: Impairment): boolean =>
      one.stopsClock === 'if leading' &&
      [...nodesOf(one), ...one.cuts.flat()].some((node) => !followers.has(node));
    const stopsClients = current.some(({ stopsClock }) => stopsClock === 'always');
    states.push({
      from: Math.max(start, time),
      faulty: current.flatMap(nodesOf),
      cuts: current.flatMap(({ cuts }) => cuts),
      excuse: stopsClients ? 'clients' : current.some(slowsLeader) ? 'leader' : undefined,
    });
  }
  return states;
}
