/**
 * Converts a randomly generated run into a plan that lists every operation (time, client) and fault (time, nodes,
 * links). Nothing else changes, so the plan usually still fails in simulation, and individual operations and faults can
 * then be removed.
 */
import type { Op } from '../../../history/op.ts';
import { resolveExecutionMode } from '../../hosts/execution.ts';
import { requiredKeyCount } from '../../plan/fill-in.ts';
import {
  roundToNanoseconds,
  normalizeScheduledFault,
  type Plan,
  type PlanOperation,
} from '../../plan/index.ts';
import type { CalmKind } from '../../plan/plan.ts';
import { KEY_PATTERN } from '../../plan/schema/operation-fields.ts';
import { hasValidTimes, type Fault } from './change.ts';
import { toPlanTime, type FailingRun } from './failing.ts';
import { loadOperationsOf, loadStartOf } from './load-start.ts';
import { clientsOfProcesses } from './process-clients.ts';

export function isExplicit({ schedule, workload }: Plan): boolean {
  return schedule !== undefined && workload.operations !== undefined;
}

export function explicitPlan(failing: FailingRun): Plan {
  const { run } = failing;
  const plan = failing.plan.rounds === undefined ? endingAsRun(failing) : asOneRound(failing);
  const { keys, operations = generatedOperations(failing.plan, run.history) } = plan.workload;
  // A plan cannot list operations on anything but keys, such as the streams of `watch`. They stay generated.
  const canBeListed = operations.every(({ key }) => key === undefined || KEY_PATTERN.test(key));
  const { isTraced } = resolveExecutionMode(plan);
  return {
    ...plan,
    // Raise `keys` if necessary, because some workloads add keys during the run.
    ...(canBeListed && {
      workload: { ...plan.workload, keys: Math.max(keys, requiredKeyCount(operations)), operations },
      // The load goes on after `time` while a procedure finishes, and a plan cannot list an operation there.
      time: operations.reduce((time, { at }) => (at < time ? time : Math.floor(at) + 1), plan.time),
    }),
    ...(canBeListed &&
      plan.calmPeriods && { calmPeriods: undefined, calm: decisiveCalmKind(run.history) ?? plan.calm }),
    nemesis: [],
    schedule:
      plan.schedule ??
      run.schedule
        .map((fault) => fitFaultToPlan(isTraced ? atEndOfTick(fault) : fault, plan.time))
        .filter((fault) => hasValidTimes(fault, plan.time)),
  };
}

/** The listed operations and faults then count from the start of the first round. */
function asOneRound(failing: FailingRun): Plan {
  const { history } = failing.run;
  const { rounds: _, enoughAfter: __, calmPeriods: ___, ...plan } = failing.plan;
  const end = history.find(({ process, f }) => process === 'runner' && f === 'final-reads') ?? history.at(-1);
  return { ...plan, time: Math.floor(Math.max(0, toPlanTime(failing, end?.time ?? 0) ?? 0)) + 1 };
}

/** Replaces `enoughAfter` by the time at which it ended the run. */
function endingAsRun(failing: FailingRun): Plan {
  const { enoughAfter, ...plan } = failing.plan;
  const end = failing.run.history.find(({ process, f }) => process === 'runner' && f === 'ended-early');
  const time = enoughAfter === undefined ? undefined : end && toPlanTime(failing, end.time);
  return time === undefined ? plan : { ...plan, time: Math.min(plan.time, Math.floor(time) + 1) };
}

/**
 * Listed operations and faults keep the gaps of the calm periods, so a plan needs only the period that ends its run.
 * Returns the kind of the one that had a finding, or else of the one that the run's time has interrupted.
 */
function decisiveCalmKind(history: readonly Op[]): CalmKind | undefined {
  const marks = history.filter(({ process }) => process === 'runner');
  const finding = marks.findIndex(({ f }) => f === 'calm');
  if (finding >= 0) return marks.slice(0, finding).some(({ f }) => f === 'final-reads') ? 'loaded' : 'idle';
  const last = marks.findLast(({ f }) => f.startsWith('calm.'));
  return last?.f === 'calm.began' ? (last.value as CalmKind) : undefined;
}

/**
 * Under the tracer, the timer of a fault drops the fraction of a millisecond from both the clock and its delay. Asked for the
 * recorded time, it would fire a millisecond early.
 */
function atEndOfTick({ at, until, ...fault }: Fault): Fault {
  const later = (time: number): number => (time === 0 ? 0 : time + 0.999);
  // A fault at a moment keeps its duration.
  return { ...fault, at: later(at), until: fault.on === undefined ? later(until) : later(at) + until - at };
}

/** Returns a recorded fault as a plan of the length `time` lists it. */
export function fitFaultToPlan({ at, until, on, effect }: Fault, time: number): Fault {
  return normalizeScheduledFault({
    at: roundUpToNanosecond(at),
    until: Math.min(roundUpToNanosecond(until), time),
    on,
    effect,
  });
}

/** Rounds up to a whole nanosecond. Rounding down would move a fault triggered by a mark before its trigger. */
function roundUpToNanosecond(ms: number): number {
  return Math.ceil(ms * 1e6) / 1e6;
}

/** Returns the generated operations with their clients, excluding the final reads. */
function generatedOperations(plan: Plan, history: readonly Op[]): readonly PlanOperation[] {
  const start = loadStartOf(plan, history) ?? 0;
  const clientOf = clientsOfProcesses(history, plan.workload.clients);
  const free = new Map<number, number>();
  return loadOperationsOf(history).flatMap(({ process, type, time, f, key, value }): PlanOperation[] => {
    const client = clientOf(process);
    if (type !== 'invoke') {
      free.set(client, time);
      return [];
    }
    // Schedule an operation that waited for its client slightly early, so that it waits again and starts at exactly the
    // same time.
    const waited = free.get(client) === time;
    return [
      {
        at: roundToNanoseconds(Math.max(0, time - start - (waited ? 1 : 0)) / 1e6),
        client,
        f,
        ...(key !== undefined && { key }),
        ...(value !== undefined && { value }),
      },
    ];
  });
}
