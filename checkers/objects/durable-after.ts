/**
 * Lets a set check excuse the losses of a store that promises to lose only its last writes: an element may be lost if
 * it became known less than `durableAfter` before a crash or power loss.
 */
import type { Op } from '../../history/op.ts';
import { FaultLog } from '../run/faults.ts';
import type { Checker } from '../types.ts';
import type { SetOptions } from './set.ts';

const STOPS = ['crash', 'power-loss'];

export interface DurableAfterOptions {
  /** In ms. By default no element may be lost. */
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
      // The add may have reached the node until the kill was complete, and the kill may have come when it was requested.
      mayBeLost: ({ added, known, missed }) =>
        log.faults.some(
          ({ name, outcome, index, from, started }) =>
            STOPS.includes(name) &&
            outcome !== 'skipped' &&
            index < missed &&
            added < (started?.index ?? Infinity) &&
            times.get(known)! > from - durableAfter * 1e6,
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
