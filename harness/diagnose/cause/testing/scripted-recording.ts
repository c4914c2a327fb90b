/**
 * A recording whose runs are computed from a script instead of traced. Thread 1 is held, so thread 2 runs first. A pause lets
 * the other thread run, and every operation is a point, numbered as the tracer does it.
 */
import type {
  HeldThread,
  Hold,
  Operation,
  OrderOptions,
  OrderRecord,
  TimerRecord,
} from '../../../../tracer/index.ts';
import type { Finding } from '../../../judge/findings/finding.ts';
import type { FindingOutcome } from '../../recording/recording.ts';
import type { SeedCase, SeedRecording } from '../../recording/seed-recording.ts';

export const FINDING: Finding = { checker: 'test', kind: 'lost update', summary: 'lost update' };
const OTHER_FINDING: Finding = { checker: 'test', kind: 'bad total', summary: 'bad total' };
export const HOLD: Hold = { binary: 'program', at: 0x1000, from: 0, pass: 1, for: 5 };
export const HELD: HeldThread = {
  pid: 1,
  thread: 1,
  hold: HOLD,
  path: '/program',
  time: 0,
  lasted: 5,
  meanwhile: [],
};
const STEP_MS = 0.01;

export interface ScriptedOperation {
  /** The function that it is in. It is unique in the script. */
  readonly name: string;
  readonly reads?: string;
  readonly writes?: string;
  /** A system call. What it reads or writes is then a path. */
  readonly call?: string;
  /** The function of a library that it calls. */
  readonly callee?: string;
  readonly isInLibrary?: boolean;
}

export interface ScriptedRun {
  readonly order: OrderOptions;
  /** 0 for the recorded schedule. */
  readonly schedule: number;
  /** The time from which the schedule is drawn anew. */
  readonly branchTime: number;
  readonly holds: readonly Hold[] | undefined;
  isBefore(one: string, other: string): boolean;
  /** The names of the operations before which threads were paused. */
  readonly paused: readonly string[];
}

export interface Script {
  /** The operations of thread 1 and of thread 2. */
  readonly threads: readonly [readonly ScriptedOperation[], readonly ScriptedOperation[]];
  readonly outcome: (run: ScriptedRun) => FindingOutcome | 'unknown';
  /** Gives the recording a second finding, and says which runs have it. */
  readonly hasOtherFinding?: (run: ScriptedRun) => boolean;
  readonly finding?: Finding;
  readonly hasNoHold?: boolean;
  readonly timers?: readonly TimerRecord[];
  /** Replaces parts of a run's record. */
  readonly record?: (run: ScriptedRun) => Partial<OrderRecord & { readonly held: readonly HeldThread[] }>;
  /** Changes the operations that a run lists. */
  readonly relist?: (operations: readonly Operation[], run: ScriptedRun) => readonly Operation[];
}

export function scriptedRecording(script: Script): SeedRecording {
  const { finding = FINDING, hasOtherFinding, timers = [], relist = (operations) => operations } = script;
  const reorder: SeedRecording['reorder'] = async ({ branches, holds }: SeedCase, order) => {
    const { operations, pauses, pointCount, paused } = interleave(script, order);
    const names = operations.map(({ place }) => place!.stack[0]!.function);
    const run: ScriptedRun = {
      order,
      schedule: branches?.at(-1)?.seed ?? 0,
      branchTime: branches?.at(-1)?.at ?? Infinity,
      holds: holds?.list,
      isBefore: (one, other) => names.indexOf(one) < names.indexOf(other),
      paused,
    };
    const outcome = script.outcome(run);
    const listed = order.listsCalls ? operations.filter(({ call }) => call !== undefined) : operations;
    return {
      outcomeOf(sought) {
        if (sought !== finding) return hasOtherFinding?.(run) === true ? 'failed' : 'passed';
        return outcome === 'unknown' ? 'undecided' : outcome;
      },
      isUnknown: outcome === 'unknown',
      held: script.hasNoHold === true ? [] : [HELD],
      operations: relist(listed, run),
      pauses,
      pointCount,
      timers,
      stepTimes: operations.map(({ time }) => time),
      threadCount: 2,
      hasManagedThreads: false,
      ...script.record?.(run),
    };
  };
  const parts: Pick<SeedRecording, 'findings' | 'recordedCase' | 'reorder'> = {
    findings: hasOtherFinding === undefined ? [finding] : [finding, OTHER_FINDING],
    recordedCase: { holds: {} },
    reorder,
  };
  return parts as SeedRecording;
}

function interleave(
  { threads }: Script,
  { pauses: planned = [] }: OrderOptions,
): Pick<OrderRecord, 'operations' | 'pauses' | 'pointCount'> & Pick<ScriptedRun, 'paused'> {
  const queue = threads.map((left, index) => ({ thread: index + 1, left: [...left] })).reverse();
  const operations: Operation[] = [];
  const pauses: { actor: Operation['actor']; time: number; resumedAt?: number }[] = [];
  const paused: string[] = [];
  for (let point = 0; ; point++) {
    const running = queue.find(({ left }) => left.length > 0);
    if (running === undefined) return { operations, pauses, pointCount: point, paused };
    const actor = { pid: 1, thread: running.thread };
    const time = (point + 1) * STEP_MS;
    for (const pause of pauses) if (pause.actor.thread === actor.thread) pause.resumedAt ??= point;
    if (planned[pauses.length]?.point === point) {
      pauses.push({ actor, time });
      paused.push(running.left[0]!.name);
      queue.push(...queue.splice(queue.indexOf(running), 1));
    } else
      operations.push({ ...effectOf(running.left.shift()!), actor, point, time, step: operations.length });
  }
}

function effectOf(operation: ScriptedOperation): Omit<Operation, 'actor' | 'point' | 'time' | 'step'> {
  const { name, reads, writes, call, callee, isInLibrary = false } = operation;
  const used = writes ?? reads;
  const access = writes !== undefined ? 'write' : reads !== undefined ? 'read' : 'other';
  return {
    kind: call !== undefined ? 'syscall' : callee !== undefined ? 'call' : access,
    objects:
      used === undefined ? [] : [{ key: used, kind: call === undefined ? 'memory' : 'path', name: used }],
    isReadOnly: writes === undefined,
    call,
    place: { stack: [{ function: name, address: name, isOwn: !isInLibrary }], callee },
  };
}
