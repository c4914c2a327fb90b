/** Collects per-second completion counts and latencies during a run. */
import { Latencies } from '../../../../checkers/run/latencies.ts';
import type { Completion } from '../../../../systems/contract.ts';
import type { SecondStats } from '../events.ts';
import type { Timeline } from '../../../hosts/timeline.ts';

export class PerSecondStats {
  /** Latencies in µs. */
  #latencies = new Latencies();
  #counts = { ok: 0, fail: 0, info: 0 };
  #stop: () => void = () => {};

  /** Calls `onSecond` once a second from now on. */
  start(timeline: Timeline, onSecond: (second: SecondStats) => void): void {
    const from = timeline.now();
    let count = 0;
    const next = (): void => {
      this.#stop = timeline.setTimer(from + ++count * 1000 - timeline.now(), () => {
        onSecond(this.#takeCurrentStats());
        next();
      });
    };
    next();
  }

  add(completion: Completion, latency: number): void {
    this.#counts[completion.type]++;
    this.#latencies.add(Math.max(1, Math.round(latency * 1000)));
  }

  stop(): void {
    this.#stop();
  }

  #takeCurrentStats(): SecondStats {
    const { ok, fail, info } = this.#counts;
    const hasCompletions = ok + fail + info > 0;
    const [p50, p99] = this.#latencies
      .percentiles([50, 99])
      .map((us) => (hasCompletions ? us / 1000 : undefined));
    const second: SecondStats = { ok, fail, info, p50, p99 };
    this.#latencies = new Latencies();
    this.#counts = { ok: 0, fail: 0, info: 0 };
    return second;
  }
}
