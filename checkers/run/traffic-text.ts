/** Messages that explain why too few operations succeeded, and what to change. */
import { CAS_MISMATCH_ERROR, type Json, type Op } from '../../history/op.ts';
import type { ErrorCounts, FailedFunction } from './function-outcomes.ts';

/** Below this share of idle CPU time, the machine limits the system's throughput. */
const MIN_IDLE_SHARE = 0.1;

const SLOW_ADVICE =
  'if the system is only slow, raise `time` or `workload.opTimeout`, and check the timeouts among its own options';
/** The errors that a correct JavaScript system gives if the run leaves it too little time or room. */
const ADVICE_BY_ERROR = new Map([
  ['timeout', SLOW_ADVICE],
  ['no-leader', SLOW_ADVICE],
  ['unreachable', SLOW_ADVICE],
  ['overloaded', 'raise `maxPending`, or lower `workload.clients`'],
  ['session-expired', 'raise `maxSessions`, or lower `workload.clients`'],
  ['too-many-jobs', 'raise `maxJobs`, or lower `workload.keys`'],
]);

/** The machine's load during the run, from the history entry `machine` of process `host`. */
export interface MachineLoad {
  /** Share of CPU time that was idle. */
  readonly idle: number;
  readonly load: number;
  readonly processors: number;
}

export function parseMachineLoad({ value }: Op): MachineLoad | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const { idle, load, processors } = value as { readonly [key: string]: Json };
  if (typeof idle !== 'number' || typeof load !== 'number' || typeof processors !== 'number')
    return undefined;
  return { idle, load, processors };
}

export interface TrafficCounts {
  /** Operations that succeeded before the final reads. */
  readonly ok: number;
  /** Final reads that succeeded. */
  readonly finalReads: number;
  readonly requiredCount: number;
  /** Duration of the workload. */
  readonly nanoseconds: number;
  /** The most operations that the plan allows. */
  readonly plannedCount: number;
  readonly errors: ErrorCounts;
  /** The run was stopped before its time was up, so its settings are not the cause. */
  readonly isStopped: boolean;
}

export function neverSucceededText({ name, invoked, error }: FailedFunction): string {
  const text = `no ${name} succeeded (0 of ${invoked})`;
  if (error === undefined) return `${text}: none was answered`;
  if (error.error === CAS_MISMATCH_ERROR)
    return `${text}: ${error.count} found an unexpected value; raise \`time\`, or check that the workload writes the values it expects, and how the client sends them`;
  return `${text}; most common error (${error.count} of ${invoked}): ${error.error}${adviceFor(error.error)}`;
}

/** Names the machine's load as the cause only if neither errors nor the plan's settings explain the shortfall. */
export function trafficText(traffic: TrafficCounts, machine: MachineLoad | undefined): string {
  const { ok, finalReads, requiredCount, nanoseconds, plannedCount, errors, isStopped } = traffic;
  const counts = `${ok} ok ops, ${requiredCount} required${ok + finalReads >= requiredCount ? ' before the final reads' : ''}`;
  const common = errors.mostCommon();
  const failures =
    common === undefined
      ? ''
      : `; ${errors.total} failed, most common error (${common.count} of ${errors.total}): ${common.error}`;
  const seconds = nanoseconds / 1e9;
  if (ok === 0) return `${counts}${failures}${adviceFor(common?.error)}`;
  if (isStopped) return `${counts}, but the run was stopped early`;
  if (seconds < 0.1) return counts;
  const rate = ok / seconds;
  // The suggested operation count and duration both include a margin, because throughput varies between runs.
  const suggestedCount = Math.max(1, Math.floor(ok * 0.8));
  const longer = Math.ceil((requiredCount / rate) * 1.25);
  const reached = `${rate.toFixed(rate < 10 ? 1 : 0)}/s were reached in ${seconds.toFixed(1)} s`;
  const advice = `${counts}: ${reached}; set require.okOps=${suggestedCount}, or time=${longer}s`;
  if (plannedCount < requiredCount)
    return `${advice}; the plan's rate and time allow only ${Math.floor(plannedCount)} operations`;
  if (ok + errors.total >= requiredCount || errors.total > ok) return `${advice}${failures}`;
  return `${advice}${machineLoadText(machine)}`;
}

function adviceFor(error = ''): string {
  return ADVICE_BY_ERROR.has(error) ? `; ${ADVICE_BY_ERROR.get(error)}` : '';
}

function machineLoadText(machine: MachineLoad | undefined): string {
  if (machine === undefined || machine.idle >= MIN_IDLE_SHARE) return '';
  const { load, processors } = machine;
  return `; the machine was too busy (load ${load.toFixed(1)} on ${processors} processor${processors === 1 ? '' : 's'}): run it again under less load`;
}
