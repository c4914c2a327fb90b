/**
 * Removes operations and moves the faults earlier to match. A client runs its operations in sequence, so removing one
 * starts the later ones sooner, and a fault at its old time would miss them.
 */
import { Pairing } from '../../../../checkers/pairing.ts';
import type { PlanOperation } from '../../../plan/index.ts';
import { shiftEarlier, replaceOperations } from '../change.ts';
import { toPlanTime, type FailingRun, type Pass } from '../failing.ts';
import { minimizeItems } from './fewer.ts';

export const fewerQueuedOperations: Pass = {
  name: 'operations and the time they took',
  async shrink(from, attempt) {
    const { plan } = from;
    const first = plan.schedule?.[0]?.at;
    if (first === undefined || plan.workload.operations === undefined) return from;
    const durations = completedOperationDurations(first, from);
    if (durations.size === 0) return from;
    return minimizeItems(from, plan.workload.operations, attempt, ({ seeds }, keptOperations) => {
      const left = new Set(keptOperations);
      /** Time saved per client, in ms. */
      const spared = new Map<number, number>();
      for (const [operation, duration] of durations)
        if (!left.has(operation))
          spared.set(operation.client, (spared.get(operation.client) ?? 0) + duration);
      const to = Math.max(0, first - Math.max(0, ...spared.values()));
      return shiftEarlier(replaceOperations({ ...plan, seeds }, keptOperations), first, to);
    });
  },
};

/** Returns the durations in ms of the listed operations that completed by `moment`. */
function completedOperationDurations(
  moment: number,
  failing: FailingRun,
): ReadonlyMap<PlanOperation, number> {
  const durations = new Map<PlanOperation, number>();
  const waiting = [...(failing.plan.workload.operations ?? [])];
  const pairing = new Pairing();
  for (const op of failing.run.history) {
    const paired = pairing.push(op);
    if (paired?.kind !== 'completed') continue;
    const { invocation, completion } = paired;
    if (toPlanTime(failing, completion.time)! > moment) break;
    // Identical operations are interchangeable, so take the first match.
    const at = waiting.findIndex(
      ({ f, key, value }) =>
        f === invocation.f &&
        key === invocation.key &&
        JSON.stringify(value ?? null) === JSON.stringify(invocation.value ?? null),
    );
    if (at >= 0) durations.set(waiting.splice(at, 1)[0]!, (completion.time - invocation.time) / 1e6);
  }
  return durations;
}
