/** Follows the outages of a running system, for the dashboard and for a plan with `enoughAfter`. */
import { ProcessMap } from '../../../../history/by-process.ts';
import { isServed, OutageMeter } from '../../../../checkers/run/outages/meter.ts';
import { isWriteOp } from '../../../../checkers/run/reads.ts';
import { isClientOp, type Op } from '../../../../history/op.ts';
import { outageOptionsOf } from '../../../judge/plan-options.ts';
import type { Plan } from '../../../plan/index.ts';

/** In ms. */
export interface OutageLengths {
  readonly current: number;
  readonly longest: number;
}

/** In ns. */
const MEASURE_INTERVAL = 500e6;

interface WatchOptions {
  readonly leaderRole: string | undefined;
  readonly onLengths: ((lengths: OutageLengths) => void) | undefined;
  /** Returns whether the time `enoughAfter` has come. */
  readonly isLate: () => boolean;
  /** Called once a late write has succeeded and no key is failing, or an outage has exceeded the plan's limit. */
  readonly onEnough: () => void;
}

/** Returns a function that takes each op of the run. It needs no timer, and so changes no simulation. */
export function watchOutages(plan: Plan, options: WatchOptions): (op: Op) => void {
  const { cluster, limit = Infinity } = outageOptionsOf(plan, options.leaderRole);
  const meter = new OutageMeter({ cluster, limit, isLive: true });
  const writes = new ProcessMap<{ readonly key: string | undefined; readonly isLate: boolean }>();
  /** The keys whose last write before `enoughAfter` failed, until one succeeds. Each may be in an outage of its own. */
  const failingKeys = new Set<string | undefined>();
  let longest = 0;
  let nextMeasurement = 0;

  return (op) => {
    meter.push(op);
    if (!isClientOp(op)) return;
    if (op.type === 'invoke')
      return writes.set(op.process, isWriteOp(op) ? { key: op.key, isLate: options.isLate() } : undefined);
    const write = writes.get(op.process);
    if (write !== undefined && isServed(op)) {
      failingKeys.delete(write.key);
      if (write.isLate && failingKeys.size === 0) options.onEnough();
    } else if (write?.isLate === false) failingKeys.add(write.key);
    if (op.time < nextMeasurement) return;

    nextMeasurement = op.time + MEASURE_INTERVAL;
    const { outages, current } = meter.measure();
    meter.forgetPast();
    longest = outages.reduce((most, { ms }) => Math.max(most, ms), longest);
    options.onLengths?.({ current: current?.ms ?? 0, longest });
    if (longest > limit && options.isLate()) options.onEnough();
  };
}
