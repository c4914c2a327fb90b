/**
 * Measures operation counts, outcomes and latencies. The verdict is always `valid`.
 *
 * `details`: `StatsDetails`.
 */
import { ProcessMap } from '../../history/by-process.ts';
import { isClientOp, type Op, type OpType } from '../../history/op.ts';
import { formatWithCommas } from '../../history/wording.ts';
import { FunctionNameMap } from '../by-function.ts';
import { valid } from '../conclusion.ts';
import type { Checker, CheckResult } from '../types.ts';
import { Latencies } from './latencies.ts';
import { WorkloadPauses } from './workload-pauses.ts';

export type StatsDetails = {
  readonly total: FunctionStats;
  /** The statistics of each function. */
  readonly functions: { readonly [f: string]: FunctionStats };
  /** From the first invocation to the last completion, without the time in which the workload was paused. */
  readonly seconds: number;
  /**
   * The statistics of the workload alone, without the final reads, which can be slow. Absent if there were no final
   * reads.
   */
  readonly load?: { readonly operations: number; readonly seconds: number };
};

export type FunctionStats = {
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** Operations still pending at the end of the history. */
  readonly open: number;
  readonly okPerSecond: number;
  /** The latency of successful operations in ms, to three significant digits. Null if none succeeded. */
  readonly latency: LatencyPercentiles | null;
};

export type LatencyPercentiles = {
  readonly p50: number;
  readonly p95: number;
  readonly p99: number;
  readonly max: number;
};

const NS_PER_MS = 1e6;
const NS_PER_SECOND = 1e9;

export class StatsChecker implements Checker {
  readonly #functions = new FunctionNameMap(() => new OperationTally());
  readonly #pendingInvocations = new ProcessMap<Op>();
  readonly #pauses = new WorkloadPauses();
  #firstOpTime: number | undefined;
  #lastOpTime = 0;
  #invokedCount = 0;
  #load: StatsDetails['load'];

  push(op: Op): void {
    if (!isClientOp(op)) {
      this.#pauses.push(op);
      if (op.process === 'runner' && op.f === 'final-reads')
        this.#load = { operations: this.#invokedCount, seconds: this.#secondsUntil(op.time) };
      return;
    }
    if (op.type === 'invoke') {
      this.#firstOpTime ??= op.time;
      this.#invokedCount++;
      this.#pendingInvocations.set(op.process, op);
      this.#functions.getOrCreate(op.f).invokedCount++;
      return;
    }
    const invocation = this.#pendingInvocations.get(op.process);
    if (!invocation) return;
    this.#pendingInvocations.set(op.process, undefined);
    this.#lastOpTime = op.time;
    this.#functions.getOrCreate(invocation.f).add(op.type, op.time - invocation.time);
  }

  finish(): CheckResult {
    const seconds = this.#secondsUntil(this.#lastOpTime);
    const all = new OperationTally();
    for (const tally of this.#functions.entries.values()) all.merge(tally);
    const total = all.stats(seconds);
    const functions: { [f: string]: FunctionStats } = {};
    for (const [f, tally] of this.#functions.entries) functions[f] = tally.stats(seconds);
    const details: StatsDetails = { total, functions, seconds, ...(this.#load && { load: this.#load }) };
    return { checker: 'stats', ...valid(null), summary: summaryOf(total, seconds), details };
  }

  #secondsUntil(time: number): number {
    if (this.#firstOpTime === undefined || time <= this.#firstOpTime) return 0;
    return (time - this.#firstOpTime - this.#pauses.pausedBetween(this.#firstOpTime, time)) / NS_PER_SECOND;
  }
}

class OperationTally {
  invokedCount = 0;
  readonly #outcomeCounts = { ok: 0, fail: 0, info: 0 };
  readonly #latencies = new Latencies();

  add(type: OpType, latency: number): void {
    if (type === 'ok') {
      this.#outcomeCounts.ok++;
      this.#latencies.add(Math.max(1, Math.round(latency)));
    } else if (type === 'fail') this.#outcomeCounts.fail++;
    else this.#outcomeCounts.info++;
  }

  merge(other: OperationTally): void {
    this.invokedCount += other.invokedCount;
    for (const type of ['ok', 'fail', 'info'] as const)
      this.#outcomeCounts[type] += other.#outcomeCounts[type];
    this.#latencies.merge(other.#latencies);
  }

  stats(seconds: number): FunctionStats {
    const { ok, fail, info } = this.#outcomeCounts;
    const open = this.invokedCount - ok - fail - info;
    return {
      ok,
      fail,
      info,
      open,
      okPerSecond: seconds > 0 ? ok / seconds : 0,
      latency: this.#latencyPercentiles(),
    };
  }

  #latencyPercentiles(): LatencyPercentiles | null {
    if (this.#outcomeCounts.ok === 0) return null;
    const [p50, p95, p99] = this.#latencies.percentiles([50, 95, 99]).map((ns) => ns / NS_PER_MS);
    return { p50: p50!, p95: p95!, p99: p99!, max: this.#latencies.max / NS_PER_MS };
  }
}

function summaryOf({ ok, fail, info, open, okPerSecond, latency }: FunctionStats, seconds: number): string {
  const ended = `${formatWithCommas(ok)} ok, ${formatWithCommas(fail)} fail, ${formatWithCommas(info + open)} unknown`;
  // In a history without timestamps, all ops have the same time.
  if (seconds === 0) return ended;
  if (!latency) return `${ended} in ${seconds.toFixed(1)} s`;
  const [p50, p99] = [latency.p50, latency.p99].map((ms) => String(Number(ms.toPrecision(3))));
  return `${ended} in ${seconds.toFixed(1)} s; ${Math.round(okPerSecond)} ok/s, latency p50 ${p50} ms, p99 ${p99} ms`;
}
