/**
 * Measures client outcomes during faults, and outages. The verdict is `valid` unless the plan limits outages.
 *
 * Fault windows come from `faults.ts`. An operation counts at its completion time, in every window open at that time
 * and once in the inside or outside total. Time during which the workload was manually paused is excluded.
 *
 * `details`: `AvailabilityDetails`.
 */
import { ProcessMap } from '../../history/by-process.ts';
import { isClientOp, type Json, type Op } from '../../history/op.ts';
import { FunctionNameMap } from '../by-function.ts';
import { withCaveats } from '../caveats.ts';
import { valid } from '../conclusion.ts';
import { FaultLog, countedFaults, displayedStartTime, wasActive, type Fault } from './faults.ts';
import type { Checker, CheckResult } from '../types.ts';
import { outcomesOf, type ProcedureOutcomes } from './outages/downtime.ts';
import { OutageMeter } from './outages/meter.ts';
import {
  describeLongestOutage,
  formatOutageLength,
  judgeOutages,
  outageCaveats,
  outageDetails,
  type OutageDetails,
  type OutageOptions,
} from './outages/report.ts';
import type { CitedOperations } from '../traits.ts';
import { WorkloadPauses } from './workload-pauses.ts';

export type AvailabilityDetails = {
  readonly windows: readonly WindowDetails[];
  /** The totals while any fault was active, and while none was. */
  readonly inside: PeriodOutcomes;
  readonly outside: PeriodOutcomes;
  readonly writes?: OutageDetails;
  readonly procedures?: readonly ProcedureOutcomes[];
  /** The first and last write of an outage that exceeds the limit. */
  readonly cited?: CitedOperations;
};

export type PeriodOutcomes = OutcomeCounts & {
  readonly seconds: number;
  /** The outcomes by function, for functions with a completion. */
  readonly functions: { readonly [f: string]: OutcomeCounts };
};

export type OutcomeCounts = { readonly ok: number; readonly fail: number; readonly info: number };

export type WindowDetails = PeriodOutcomes & {
  readonly fault: string;
  readonly lane: string;
  readonly parameters: Json;
  readonly targets: Json;
  /** The links that a partition cut, each as `[from, to]`. */
  readonly links?: readonly (readonly string[])[];
  /** Whether the fault took effect, or null if that was not recorded. */
  readonly observed: boolean | null;
  /** The start and end of the fault in ns. `until` is null if the fault was still active at the end of the run. */
  readonly from: number;
  readonly until: number | null;
  /** When the start completed, which is the start time that views show. */
  readonly started?: number;
  /** Milliseconds from `from` to the first ok of an op that was invoked after `started`; null if there is none. */
  readonly firstOk: number | null;
};

/** A period in which the set of possibly active faults does not change. */
interface Segment {
  readonly faults: ReadonlySet<Fault>;
  readonly from: number;
  endTime: number;
  readonly functions: FunctionNameMap<Counts>;
}

type Counts = { ok: number; fail: number; info: number };

const createZeroCounts = (): Counts => ({ ok: 0, fail: 0, info: 0 });

export class AvailabilityChecker implements Checker {
  readonly #faultLog = new FaultLog();
  readonly #pauses = new WorkloadPauses();
  readonly #activeFaults = new Set<Fault>();
  readonly #segments: Segment[] = [];
  #currentSegment: Segment | undefined;
  /** Indices of open invocations. */
  readonly #pendingInvocations = new ProcessMap<number>();
  readonly #firstOk = new Map<Fault, number>();
  /** Faults since whose start no operation has succeeded. */
  readonly #faultsAwaitingSuccess = new Set<Fault>();
  readonly #options: OutageOptions;
  readonly #meter: OutageMeter;

  constructor(options: OutageOptions = {}) {
    this.#options = options;
    this.#meter = new OutageMeter(options);
  }

  push(op: Op): void {
    this.#meter.push(op);
    const segment = this.#currentSegment ?? this.#startSegment(op.time);
    segment.endTime = op.time;
    if (isClientOp(op)) return this.#recordClientOp(op, segment);
    this.#pauses.push(op);
    if (this.#recordFaultOp(op)) this.#startSegment(op.time);
  }

  finish(): CheckResult {
    const faults = this.#faultLog.faults.filter(wasActive);
    const outcomesWhere = (filter: (segment: Segment) => boolean): PeriodOutcomes =>
      sumSegmentOutcomes(this.#segments.filter(filter), this.#pauses);
    const segmentsByFault = new Map(faults.map((fault) => [fault, [] as Segment[]]));
    for (const segment of this.#segments)
      for (const fault of segment.faults) segmentsByFault.get(fault)?.push(segment);
    const measurement = this.#meter.measure();
    const runs = this.#meter.measureRuns();
    const downtimes = runs.flatMap(({ downtime }) => downtime ?? []);
    const writes = outageDetails(measurement, this.#meter.health, this.#options, downtimes);
    const details: AvailabilityDetails = {
      writes,
      ...(runs.length > 0 && { procedures: outcomesOf(runs) }),
      windows: faults.map((fault) =>
        this.#windowDetails(fault, sumSegmentOutcomes(segmentsByFault.get(fault)!, this.#pauses)),
      ),
      inside: outcomesWhere((segment) => [...segment.faults].some(wasActive)),
      outside: outcomesWhere((segment) => ![...segment.faults].some(wasActive)),
    };
    if (writes.limit !== null) {
      const judgement = judgeOutages(writes, writes.limit, measurement, this.#meter);
      const { first, last } = writes.outages[0] ?? { first: 0, last: 0 };
      const cited = judgement.verdict === 'invalid' && {
        cited: { failing: [last], involved: first === last ? [] : [first] },
      };
      const result: CheckResult = {
        checker: 'availability',
        ...judgement,
        details: { ...details, ...cited },
      };
      return withCaveats(result, judgement.verdict === 'valid' ? outageCaveats(writes) : []);
    }

    const others = [...this.#faultLog.unrecognizedActions];
    const note = others.length === 0 ? '' : `; not counted as faults: ${others.join(', ')}`;
    return {
      checker: 'availability',
      ...valid(null),
      summary: summaryOf(details, countedFaults(faults).length) + note,
      details,
    };
  }

  /** Records a nemesis op. Returns whether the set of active faults may have changed. */
  #recordFaultOp(op: Op): boolean {
    const fault = this.#faultLog.push(op);
    if (!fault) return false;
    const hasEnded = fault.endTime !== undefined || fault.outcome === 'skipped' || fault.outcome === 'failed';
    if (hasEnded === !this.#activeFaults.has(fault)) return false;
    if (hasEnded && !wasActive(fault)) this.#faultsAwaitingSuccess.delete(fault);
    if (hasEnded) this.#activeFaults.delete(fault);
    else {
      this.#activeFaults.add(fault);
      this.#faultsAwaitingSuccess.add(fault);
    }
    return true;
  }

  #recordClientOp(op: Op, segment: Segment): void {
    if (op.type === 'invoke') {
      this.#pendingInvocations.set(op.process, op.index);
      return;
    }
    const invoked = this.#pendingInvocations.get(op.process);
    if (invoked === undefined) return;
    this.#pendingInvocations.set(op.process, undefined);
    const outcomes = segment.functions.getOrCreate(op.f);
    if (op.type === 'ok') outcomes.ok++;
    else if (op.type === 'fail') outcomes.fail++;
    else outcomes.info++;
    if (op.type !== 'ok' || this.#faultsAwaitingSuccess.size === 0) return;
    for (const fault of this.#faultsAwaitingSuccess) {
      // Until its start has completed, a fault may not have taken effect.
      if (invoked < (fault.started?.index ?? Infinity)) continue;
      this.#firstOk.set(fault, op.time);
      this.#faultsAwaitingSuccess.delete(fault);
    }
  }

  /** Returns the elapsed ns, excluding workload pauses. */
  #activeTimeBetween(from: number, until: number): number {
    return until - from - this.#pauses.pausedBetween(from, until);
  }

  #startSegment(time: number): Segment {
    const segment = {
      faults: new Set(this.#activeFaults),
      from: time,
      endTime: time,
      functions: new FunctionNameMap(createZeroCounts),
    };
    this.#segments.push(segment);
    return (this.#currentSegment = segment);
  }

  #windowDetails(fault: Fault, servedOutcomes: PeriodOutcomes): WindowDetails {
    const firstOk = this.#firstOk.get(fault);
    return {
      fault: fault.name,
      lane: fault.lane,
      parameters: fault.parameters,
      targets: fault.targets,
      ...(fault.links && { links: fault.links }),
      observed: fault.tookEffect ?? null,
      from: fault.from,
      started: displayedStartTime(fault),
      until: fault.endTime ?? null,
      firstOk: firstOk === undefined ? null : this.#activeTimeBetween(fault.from, firstOk) / 1e6,
      ...servedOutcomes,
    };
  }
}

function sumSegmentOutcomes(segments: readonly Segment[], pauses: WorkloadPauses): PeriodOutcomes {
  const total = { ok: 0, fail: 0, info: 0, seconds: 0 };
  const functions = new Map<string, Counts>();
  for (const segment of segments) {
    const { from, endTime, functions: ended } = segment;
    total.seconds += (endTime - from - pauses.pausedBetween(from, endTime)) / 1e9;
    for (const [f, outcomes] of ended.entries) {
      const sums = functions.getOrInsertComputed(f, () => createZeroCounts());
      for (const outcome of ['ok', 'fail', 'info'] as const) {
        sums[outcome] += outcomes[outcome];
        total[outcome] += outcomes[outcome];
      }
    }
  }
  const { ok, fail, info, seconds } = total;
  return { ok, fail, info, seconds, functions: Object.fromEntries(functions) };
}

/** Returns what views state as the longest outage, or undefined if the run had neither a fault nor a limit. */
export function longestOutageText(details: AvailabilityDetails | undefined): string | undefined {
  const writes = details?.writes;
  if (writes === undefined || (details!.windows.length === 0 && writes.limit === null)) return undefined;
  const limit = writes.limit === null ? '' : `; the limit is ${formatOutageLength(writes.limit)}`;
  return describeLongestOutage(writes) + limit;
}

function summaryOf({ inside, outside }: AvailabilityDetails, faultCount: number): string {
  const rate = ({ ok, seconds }: PeriodOutcomes): string =>
    `${ok} ok${seconds === 0 ? '' : ` in ${seconds.toFixed(1)} s`}`;
  // Do not claim that there were no faults, since they may not have been recorded.
  if (faultCount === 0) return rate(outside);
  const count = `${faultCount} ${faultCount === 1 ? 'fault' : 'faults'}`;
  return `${count}: ${rate(inside)} during faults, ${rate(outside)} otherwise`;
}
