/** The faults of a history that took nodes or links away. The schedule would omit those of `startup`. */
import { getOwnProperty, listAt } from '../../../../history/json.ts';
import type { Json, Op } from '../../../../history/op.ts';
import type { FaultName } from '../../../../nemesis/faults/index.ts';
import { FAULT_TRAITS, faultsWith } from '../../../../history/fault-traits.ts';

/** Times are in ms of the history. */
export interface Disruption {
  readonly fault: FaultName;
  readonly targets: readonly Json[];
  readonly from: number;
  /** When its healing began. */
  until: number;
}

/** The harshest way in which a run restarted a node, from the mildest on. */
export const RESTART_KINDS = ['none', 'process', 'power-loss'] as const;
export type RestartKind = (typeof RESTART_KINDS)[number];

const FAULT_BY_OPERATION = new Map(
  faultsWith(({ blocks }) => blocks === 'process' || blocks === 'links').map((fault) => [
    `${fault}.start`,
    fault,
  ]),
);

/** Returns them in order of their start. */
export function findDisruptions(history: readonly Op[]): readonly Disruption[] {
  const disruptions: Disruption[] = [];
  const invokedAt = new Map<Op['process'], number>();
  const active = new Map<Op['process'], Disruption>();
  for (const { process, type, f, value, time } of history) {
    const fault = FAULT_BY_OPERATION.get(f);
    const at = time / 1e6;
    const own = active.get(process);
    if (own !== undefined && f === `${own.fault}.stop`) own.until = Math.min(own.until, at);
    if (fault === undefined) continue;
    if (type === 'invoke') invokedAt.set(process, at);
    else if (getOwnProperty(value, 'skipped') === undefined) {
      const from = invokedAt.get(process) ?? at;
      disruptions.push({ fault, targets: listAt(value, 'targets'), from, until: Infinity });
      active.set(process, disruptions.at(-1)!);
    }
  }
  return disruptions.sort((a, b) => a.from - b.from);
}

export function harshestRestart(disruptions: readonly Disruption[]): RestartKind {
  if (disruptions.some(({ fault }) => fault === 'power-loss')) return 'power-loss';
  return disruptions.some(({ fault }) => FAULT_TRAITS[fault].ends !== 'no') ? 'process' : 'none';
}

/** A step that stops a server is an action, so it is not among the disruptions. */
export function hasRestartByProcedure(history: readonly Op[]): boolean {
  const stopped = new Set<Op['node']>();
  for (const { f, node } of history) {
    if (f === 'node.stopped') stopped.add(node);
    else if (f === 'node.restarted' && stopped.has(node)) return true;
  }
  return false;
}
