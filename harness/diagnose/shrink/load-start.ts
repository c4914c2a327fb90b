/** Finds the moment from which a plan counts its times. A history does not record it. */
import { isClientOp, type Op } from '../../../history/op.ts';
import { createBranching } from '../../../nemesis/branching.ts';
import type { Generator } from '../../../workloads/types.ts';
import { isSimulator } from '../../hosts/registry.ts';
import type { Plan } from '../../plan/index.ts';
import { runsServers } from '../../run/plan/load/final-steps.ts';
import { GeneratedSource } from '../../run/plan/load/generated-source.ts';
import { createJitterRandom } from '../../run/plan/load/make-load.ts';

const ANY_OPERATION = { next: () => ({ f: 'any' }) } as unknown as Generator;
/** A timer of Node.js is due at a whole millisecond, so it fires up to this many ns after the time that was asked for. */
const TICK_NS = 1e6;

const startsByHistory = new WeakMap<readonly Op[], number | undefined>();

/** Returns when the load started, in ns of the history. Undefined if that is unknown, because no client ran. */
export function loadStartOf(plan: Plan, history: readonly Op[]): number | undefined {
  if (plan.rounds?.length)
    return history.find(({ process, f }) => process === 'runner' && f === 'round')?.time;
  if (isSimulator(plan.host) && !runsServers(plan)) return 0;

  if (!startsByHistory.has(history)) startsByHistory.set(history, latestPossibleStart(plan, history));
  return startsByHistory.get(history);
}

/** Returns the operations of the load, without the final reads. */
export function loadOperationsOf(history: readonly Op[]): readonly Op[] {
  const end = history.findIndex(({ process, f }) => process === 'runner' && f === 'final-reads');
  return history.slice(0, end < 0 ? undefined : end).filter(isClientOp);
}

/**
 * No operation starts before it is due, so each sets a limit. Counted from the earliest limit, an operation's time lies between
 * when it was due and when it started, and a list with that time starts it at the same event.
 */
function latestPossibleStart(plan: Plan, history: readonly Op[]): number | undefined {
  const times = loadOperationsOf(history).flatMap(({ type, time }) => (type === 'invoke' ? time : []));
  if (times.length === 0) return history.find(isClientOp)?.time;

  const limits = dueTimes(plan, times).map((due, nth) => times[nth]! - Math.round(due * 1e6));
  // The first operation waits only for its timer. A much earlier limit is that of an operation which the plan did not schedule.
  return limits.reduce((least, limit) => (limit > limits[0]! - TICK_NS ? Math.min(least, limit) : least));
}

/** Returns when the operations that started at `times` were due, in ms of the plan. For generated ones, the seed tells. */
function dueTimes(plan: Plan, times: readonly number[]): readonly number[] {
  const { operations, rate, burst } = plan.workload;
  if (operations !== undefined) {
    const listed = operations.map(({ at }) => at).sort((a, b) => a - b);
    return times.map((_, nth) => listed[nth] ?? 0);
  }

  let now = 0;
  const branching = createBranching(plan.branches, () => now);
  const scatter = createJitterRandom(plan, {}, branching);
  const source = new GeneratedSource(ANY_OPERATION, rate, scatter, burst);
  let due = 0;
  return times.map((time) => {
    now = time / 1e6;
    for (;;) {
      const next = source.nextOperation(due, [{ client: 0, process: 0 }]);
      if (!('wait' in next)) return due;
      // A smaller wait could be lost in rounding.
      due += Math.max(next.wait, due * Number.EPSILON);
    }
  });
}
