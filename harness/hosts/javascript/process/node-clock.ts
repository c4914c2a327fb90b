/** A node's clock: machine time plus any skew injected by the nemesis. */
import type { NodeConditions } from './control.ts';
import { machineTime } from './machine-clock.ts';

/** Number of samples per measurement. The fastest is used, because an interruption makes a sample less precise. */
const CLOCK_SAMPLES = 10;

export class NodeClock {
  skew: NodeConditions['skew'] = null;

  now(): number {
    const time = machineTime();
    return time + this.offset(time);
  }

  /** Returns how far the skew has moved the clock at a time of the machine, in ms. */
  offset(time = machineTime()): number {
    if (this.skew === null) return 0;
    const { offset, rate, since } = this.skew;
    return offset + (rate - 1) * (time - since);
  }

  /** Returns how far the node's clock is ahead of the machine's, in ms, accurate to half a sample's duration. */
  error(): number {
    let error = 0;
    let least = Infinity;
    for (let reading = 0; reading < CLOCK_SAMPLES; reading++) {
      const before = machineTime();
      const clockReading = this.now();
      const after = machineTime();
      if (after - before >= least) continue;
      least = after - before;
      error = clockReading - (before + after) / 2;
    }
    return error;
  }
}
