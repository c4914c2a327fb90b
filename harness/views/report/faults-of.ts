/** Extracts the fault windows for the report, with the client results during each fault. */
import { detailsOf } from '../../../checkers/details.ts';
import { FaultLog } from '../../../checkers/run/faults.ts';
import { procedureOf } from '../../../checkers/run/procedures.ts';
import { shownNameOfFault } from '../../../history/fault-traits.ts';
import type { Op } from '../../../history/op.ts';
import { isManualLane } from '../../../nemesis/index.ts';
import type { Json } from '../../../systems/contract.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { truncateText } from './counterexample.ts';
import type { FaultWindow } from '../page/data.ts';

/** Collects how the history describes each fault, such as `n1 | n2 n3` for a partition. */
export class FaultDescriptions {
  /** The time of the last op in ns, until which a fault that was never healed lasted. */
  end = 0;
  readonly #descriptionsByStart = new Map<string, string>();
  readonly #log = new FaultLog();

  push(op: Op): void {
    this.end = Math.max(this.end, op.time);
    const fault = this.#log.push(op);
    if (fault?.description === undefined) return;
    for (const start of [fault.from, fault.started?.time])
      this.#descriptionsByStart.set(`${fault.lane} ${start}`, truncateText(fault.description));
  }

  /** `start` is the time in ns at which the start of the fault was invoked or completed. */
  get(lane: string, start: number): string | undefined {
    return this.#descriptionsByStart.get(`${lane} ${start}`);
  }
}

export function faultsOf(
  checks: RunVerdict['checks'],
  descriptions = new FaultDescriptions(),
): readonly FaultWindow[] {
  const windows = detailsOf(checks, 'availability')?.windows ?? [];
  // An action runs until its start is complete, whereas another fault begins then.
  const startOf = ({ fault, from, started = from }: (typeof windows)[number]): number =>
    fault === 'do' ? from : started;
  return windows
    .toSorted((a, b) => startOf(a) - startOf(b))
    .map((window) => {
      const { fault, lane, targets, parameters, from, started, until, observed, ok, fail, info, links } =
        window;
      const names = Array.isArray(targets) ? targets.map(String) : [];
      const procedure = procedureOf(parameters);
      const description =
        descriptions.get(lane, started ?? from) ??
        (names.length > 0 ? names.join(' ') : describeParameters(parameters));
      return {
        name: shownNameOfFault(fault),
        targets: names,
        about: `${description}${procedure === undefined ? '' : ` (step of ${procedure})`}${isManualLane(lane) ? ' (by hand)' : ''}${fault === 'do' && observed === false ? ', failed' : ''}`,
        from: startOf(window) / 1e6,
        until:
          (until ?? Math.max(descriptions.end, ...windows.map((other) => other.until ?? other.from))) / 1e6,
        ...(until === null && { isActive: true }),
        ok,
        fail,
        info,
        ...(links && { links }),
      };
    });
}

function describeParameters(parameters: Json): string {
  return parameters === null ? '' : truncateText(JSON.stringify(parameters));
}
