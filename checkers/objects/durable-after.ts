/**
 * Lets a set check excuse the losses of a store that promises to lose only its last writes: an element may be lost if
 * it became known less than `durableAfter` before a crash or power loss. Time in which the store could not sync does not count.
 */
import type { Op } from '../../history/op.ts';
import { FaultLog, wasOn, type Fault } from '../run/faults.ts';
import type { Checker } from '../types.ts';
import type { SetOptions } from './set.ts';

const STOPS = ['crash', 'power-loss'];
/** Faults during which a store cannot sync. */
const HINDRANCES = ['pause', 'disk'];

export interface DurableAfterOptions {
  /** The time in ms after which an element must be durable. By default no element may be lost. */
  readonly durableAfter?: number | undefined;
}

export function withDurableAfter<Options extends SetOptions>(
  create: (options: Options) => Checker,
): (options: Options & DurableAfterOptions) => Checker {
  return (options) => {
    const { durableAfter } = options;
    if (durableAfter === undefined) return create(options);
    const log = new FaultLog();
    /** The time of each successful completion, by index. */
    const times = new Map<number, number>();
    const checker = create({
      ...options,
      // Use the fault's whole start interval: the kill may take effect as soon as it is requested, and an add may reach
      // the node until the kill completes.
      mayBeLost: ({ added, known, missed }) =>
        log.faults.some(
          ({ name, outcome, index, from, started }) =>
            STOPS.includes(name) &&
            outcome !== 'skipped' &&
            index < missed &&
            added < (started?.index ?? Infinity) &&
            from - times.get(known)! - hinderedBetween(log.faults, times.get(known)!, from) <
              durableAfter * 1e6,
        ),
    } satisfies SetOptions);
    return {
      push(op: Op): void {
        log.push(op);
        if (op.type === 'ok') times.set(op.index, op.time);
        checker.push(op);
      },
      finish: () => checker.finish(),
    };
  };
}

/** Returns how long in the period at least one hindrance was active, in ns. `faults` are ordered by their start. */
function hinderedBetween(faults: readonly Fault[], start: number, end: number): number {
  let [total, counted] = [0, start];
  for (const { from, until = end } of faults.filter(
    (fault) => HINDRANCES.includes(fault.name) && wasOn(fault),
  )) {
    const last = Math.min(until, end);
    total += Math.max(0, last - Math.max(from, counted));
    if (from < end) counted = Math.max(counted, last);
  }
  return total;
}
