/**
 * Measures outages. An *outage* is a time in which writes were waiting or failing and none succeeded (`waits.ts`), while one
 * majority stayed healthy (`epochs.ts`). It is measured for all writes together, and for those of each key (`keys.ts`).
 */
import { ProcessMap } from '../../../history/by-process.ts';
import { getOwnProperty } from '../../../history/json.ts';
import { CAS_MISMATCH_ERROR, isClientOp, NOT_AWAITED, type Op } from '../../../history/op.ts';
import { isWriteOp } from '../reads.ts';
import type { Fault } from '../faults.ts';
import { isProcedure } from '../procedures.ts';
import { Epochs, type LeftOutReason } from './epochs.ts';
import { HealthLog, type Period } from './health.ts';
import { KeyWaits } from './keys.ts';
import type { Cluster } from './majority.ts';
import { periodOf, Waits, type Stretch, type Wait, type Write } from './waits.ts';

export type MeasuredOutage = {
  /** In ns. */
  readonly from: number;
  readonly until: number;
  /** The ms between them that count. */
  readonly ms: number;
  /** The invocations of its first and last write that waited or failed. */
  readonly first: number;
  readonly last: number;
  readonly majority: readonly string[];
  /** Set if it concerns only the writes of this key. */
  readonly key?: string;
  /** Set if it is the downtime of this procedure. */
  readonly procedure?: string;
  /** Set if all its writes went to faulty nodes: the most ms for which one of them waited. */
  readonly waitAtFaultyNode?: number;
};

/** One run of a procedure. */
export interface MeasuredRun {
  readonly run: Fault;
  /** Its `ms` leaves out the time of faults that the system need not tolerate. */
  readonly downtime: MeasuredOutage | undefined;
  readonly msWithFaults: number;
  /** Whether writes were tried after the run, and none succeeded. */
  readonly isUnserved: boolean;
}

export interface Measurement {
  /** The longest outage between each two successes, in the order of time. */
  readonly outages: readonly MeasuredOutage[];
  /** The one after the latest success. */
  readonly current: MeasuredOutage | undefined;
  /** The longest outage of each key that had one. */
  readonly keyOutages: readonly MeasuredOutage[];
  /** The ms in which writes were waiting or failing and none succeeded, but that did not count. */
  readonly leftOut: { readonly [reason in LeftOutReason]?: number };
  /** Whether a write was invoked while a majority was healthy and the time counted. */
  readonly wasAsked: boolean;
  /** The rounds in which a fault of nodes or links outlasted the limit under load, while a majority was healthy and the time counted. */
  readonly lastingRounds: number;
  /** The most ms in which writes were waiting or failing and none succeeded, whatever the health. */
  readonly longestGap: number;
  /** For how many ms an outage had lasted when the run was ended early, or 0. */
  readonly interrupted: number;
}

export interface MeterOptions {
  /** By default, the cluster consists of the nodes that the history names. */
  readonly cluster?: Cluster | undefined;
  /** The longest outage that is allowed, in ms. */
  readonly limit?: number | undefined;
  /** Set for a meter that uses `forgetPast`. It does not measure single keys. */
  readonly isLive?: boolean;
}

/** Even a healthy system may take this long for a write, in ms. */
const NOTABLE_WAIT_MS = 100;
const ALWAYS: Period = { from: -Infinity, until: Infinity };

export const isServed = ({ type, error, failure }: Op): boolean =>
  type === 'ok' || (type === 'fail' && (error === CAS_MISMATCH_ERROR || failure?.kind === 'declined'));

/** Takes all ops of a history in order. */
export class OutageMeter {
  readonly health: HealthLog;
  readonly #cluster: Cluster | undefined;
  readonly #open = new ProcessMap<Write>();
  readonly #all: Waits;
  readonly #keys: KeyWaits | undefined;
  readonly #limit: number;
  readonly #roundStarts: number[] = [];
  /** When a write first succeeded that was invoked after each run of a procedure. */
  readonly #resumptions = new Map<Fault, number>();
  #unresumedRuns: readonly Fault[] = [];
  #hasFinalWrite = false;
  #writeCount = 0;
  /** The time of the first write after each op that may have changed the health. */
  #firstWrites: number[] = [];
  #mayHaveChanged = true;
  #start: number | undefined;
  /** When the latest write ended. */
  #loadEnd = 0;
  #isOver = false;
  #earlyEnd: { readonly time: number; readonly gap: readonly Wait[] } | undefined;

  constructor({ cluster, limit = Infinity, isLive = false }: MeterOptions = {}) {
    const notableWait = Math.min(limit, NOTABLE_WAIT_MS) * 1e6;
    this.#cluster = cluster;
    this.#limit = limit;
    this.health = new HealthLog(cluster?.leaderRole, limit);
    this.#all = new Waits(notableWait);
    this.#keys = isLive ? undefined : new KeyWaits(notableWait);
  }

  get cluster(): Cluster {
    return this.#cluster ?? clusterOf(this.health.namedNodes);
  }

  push(op: Op): void {
    this.#start ??= op.time;
    if (!isClientOp(op)) {
      // The final operations are retried ever more slowly, and the check `recovery` judges them.
      this.#isOver ||= op.process === 'runner' && op.f === 'final-reads';
      if (op.process === 'runner' && op.f === 'ended-early')
        this.#earlyEnd = { time: op.time, gap: this.#all.currentGap };
      if (op.process === 'runner' && op.f === 'round') this.#roundStarts.push(op.time);
      if (op.process === 'runner' && op.f === 'final-write')
        this.#hasFinalWrite = getOwnProperty(op.value, 'outcome') === 'ok';
      this.#mayHaveChanged = true;
      this.health.push(op);
      if (op.f === 'procedure.stop')
        this.#unresumedRuns = this.#endedRuns.filter((run) => !this.#resumptions.has(run));
      return;
    }
    if (this.#cluster === undefined && op.node !== undefined) this.health.namedNodes.add(op.node);
    if (op.type !== 'invoke') this.#complete(op);
    else if (!this.#isOver && isWriteOp(op)) this.#invoke(op);
  }

  #invoke({ process, index, time, key, node }: Op): void {
    const write = { index, position: this.#writeCount++, from: time, node };
    this.#open.set(process, write);
    this.#all.invoke(write);
    this.#keys?.invoke(write, key);
    if (this.#mayHaveChanged) this.#firstWrites.push(time);
    this.#mayHaveChanged = time < this.health.lastEnd;
  }

  #complete(op: Op): void {
    const write = this.#open.get(op.process);
    if (write === undefined) return;
    this.#open.set(op.process, undefined);

    write.node = op.node ?? write.node;
    const outcome = isServed(op) ? 'served' : op.failure?.code === NOT_AWAITED ? 'abandoned' : 'failed';
    this.#all.complete(write, op.time, outcome);
    this.#keys?.complete(write, op.time, outcome);
    this.#loadEnd = op.time;
    if (outcome !== 'served' || this.#unresumedRuns.length === 0) return;
    for (const run of this.#unresumedRuns)
      if (run.endTime! <= write.from) this.#resumptions.set(run, op.time);
    this.#unresumedRuns = this.#unresumedRuns.filter((run) => !this.#resumptions.has(run));
  }

  get #endedRuns(): readonly Fault[] {
    return this.health.faultLog.faults.filter((fault) => isProcedure(fault) && fault.outcome === 'stopped');
  }

  /** Measures the downtime of each run of a procedure (`downtime.ts`). */
  measureRuns(): readonly MeasuredRun[] {
    const runs = this.#endedRuns;
    if (runs.length === 0) return [];
    const { leaderships, memberChange } = this.health;
    const impairments = this.health.impairments.filter(({ isPlanned }) => isPlanned !== true);
    const epochs = new Epochs({ impairments, leaderships, memberChange }, this.cluster, this.#start ?? 0);
    const all = this.#all;
    const gaps = gapsOf(all).map((gap) => ({ gap, ...periodOf(gap) }));

    return runs.map((run) => {
      const period = { from: run.from, until: this.#resumptions.get(run) ?? Infinity };
      const stretches = gaps
        .filter(({ from, until }) => from < period.until && period.from < until)
        .flatMap(({ gap }) => all.stretchesOf(gap, period));
      const downtimes = stretches.map(({ from, until, waits }) => ({
        from,
        until,
        ms: epochs.partsOf({ from, until }).reduce((sum, [ns, reason]) => sum + (reason ? 0 : ns), 0) / 1e6,
        first: waits.reduce((first, { write }) => Math.min(first, write.index), Infinity),
        last: waits.reduce((last, { write }) => Math.max(last, write.index), 0),
        majority: [],
        procedure: run.description ?? '',
      }));
      return {
        run,
        downtime: longestOf(downtimes),
        msWithFaults: stretches.reduce((most, { from, until }) => Math.max(most, (until - from) / 1e6), 0),
        isUnserved: period.until === Infinity && all.currentGap.length > 0 && !this.#hasFinalWrite,
      };
    });
  }

  /** Drops the writes and faults of the outages that are over, so that repeated measurements of a running system stay cheap. */
  forgetPast(): void {
    this.#all.pastGaps = [];
    this.#firstWrites = [];
    this.health.forgetBefore(this.#all.lastSuccess);
  }

  /** Another `cluster` shows what the outages would be if it tolerated more or less. */
  measure(cluster: Cluster = this.cluster): Measurement {
    const epochs = new Epochs(this.health, cluster, this.#start ?? 0);
    const all = this.#all;
    const outages = new Map(gapsOf(all).map((gap) => [gap, longestOf(outagesIn(gap, all, epochs))]));
    const stretches = gapsOf(all).flatMap((gap) => all.stretchesOf(gap, ALWAYS));

    const leftOut: { [reason in LeftOutReason]?: number } = {};
    for (const stretch of stretches)
      for (const [length, reason] of epochs.partsOf(stretch))
        if (reason !== undefined && length > 0) leftOut[reason] = (leftOut[reason] ?? 0) + length / 1e6;

    const last = this.#earlyEnd && outages.get(this.#earlyEnd.gap);
    return {
      outages: [...outages.values()].filter((outage) => outage !== undefined),
      current: outages.get(all.currentGap),
      keyOutages: this.#keyOutages(epochs),
      leftOut,
      wasAsked: this.#firstWrites.some((time) => epochs.countsAt(time)),
      lastingRounds: this.#lastingRounds(epochs),
      longestGap: stretches.reduce((most, { from, until }) => Math.max(most, (until - from) / 1e6), 0),
      interrupted:
        last === undefined ? 0 : Math.min(last.ms, Math.max(0, this.#earlyEnd!.time - last.from) / 1e6),
    };
  }

  #keyOutages(epochs: Epochs): readonly MeasuredOutage[] {
    const keys = this.#keys;
    return [...(keys?.byKey ?? [])].flatMap(([key, waits]) => {
      const counts = ({ failures }: Stretch): boolean => keys!.excludeChance(failures);
      const longest = longestOf(gapsOf(waits).flatMap((gap) => outagesIn(gap, waits, epochs, counts)));
      return longest === undefined ? [] : { ...longest, key };
    });
  }

  #lastingRounds(epochs: Epochs): number {
    const lasting = this.health.impairments.filter(({ fault, nodes, cuts, from, until }) => {
      if (fault === undefined || fault.isIdle || nodes.length + cuts.length === 0) return false;
      const parts = epochs.partsOf({
        from,
        until: Math.min(until, fault.endTime ?? Infinity, this.#loadEnd),
      });
      return (
        parts.reduce((sum, [length, reason]) => sum + (reason === undefined ? length / 1e6 : 0), 0) >
        this.#limit
      );
    });
    return new Set(lasting.map(({ from }) => this.#roundStarts.findLastIndex((start) => start <= from))).size;
  }
}

const gapsOf = ({ pastGaps, currentGap }: Waits): readonly (readonly Wait[])[] =>
  currentGap.length === 0 ? pastGaps : [...pastGaps, currentGap];

const longestOf = (outages: readonly MeasuredOutage[]): MeasuredOutage | undefined =>
  outages.reduce<MeasuredOutage | undefined>(
    (best, one) => (one.ms > (best?.ms ?? 0) ? one : best),
    undefined,
  );

function outagesIn(
  gap: readonly Wait[],
  waits: Waits,
  epochs: Epochs,
  counts: (stretch: Stretch) => boolean = () => true,
): readonly MeasuredOutage[] {
  return [...epochs.healthyPeriodsIn(periodOf(gap))].flatMap(({ majority, ...period }) =>
    waits
      .stretchesOf(gap, period)
      .filter(counts)
      .map(({ from, until, waits: parts }) => {
        const most = (valueOf: (wait: Wait) => number): number =>
          parts.reduce((best, one) => Math.max(best, valueOf(one)), -Infinity);
        const isAtFaultyNodes = parts.every(
          ({ write: { node } }) => node !== undefined && !majority.includes(node),
        );
        return {
          from,
          until,
          ms: epochs.countedIn({ from, until }) / 1e6,
          first: -most(({ write }) => -write.index),
          last: most(({ write }) => write.index),
          majority,
          ...(isAtFaultyNodes && { waitAtFaultyNode: most((wait) => wait.until - wait.from) / 1e6 }),
        };
      }),
  );
}

/** A history need not name every node, but one that names `n3` also has `n1` and `n2`. */
function clusterOf(named: ReadonlySet<string>): Cluster {
  const highest = Math.max(1, ...[...named].map((node) => Number(/^n(\d{1,3})$/.exec(node)?.[1] ?? 0)));
  const isNumbered = [...named].every((node) => /^n[1-9]\d{0,2}$/.test(node));
  return { kinds: [isNumbered ? Array.from({ length: highest }, (_, at) => `n${at + 1}`) : [...named]] };
}
