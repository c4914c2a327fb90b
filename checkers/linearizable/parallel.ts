/**
 * Checks keys in parallel. Most keys take less time to check than to send to a thread, so all get a short first attempt
 * on the calling thread. Undecided keys then go to worker threads, largest first, with small keys batched. A key that
 * exceeds its share of the time is retried with the time that remains.
 */
import { availableParallelism } from 'node:os';
import {
  betterResult,
  checkRecording,
  type CheckedHistory,
  type CheckedPartition,
  type CheckOptions,
  type ModelOptions,
  type Partition,
  type Recording,
} from 'porcupine-ts';
import { createModelByName } from './models.ts';
import { timeLeft } from '../limits.ts';
import { composeVerdicts } from '../types.ts';

/**
 * The time for the first attempt: a base, plus an amount per operation and per key. This is several times what easy
 * keys need on a busy machine, so few of them reach a thread.
 */
const FIRST_TRY_MS = 1000;
const FIRST_TRY_MS_PER_OPERATION = 0.01;
const FIRST_TRY_MS_PER_KEY = 0.2;
const DEFAULT_MEMORY_BYTES = 2 ** 30;
const OPERATIONS_MEMORY_BYTES = 512 * 2 ** 20;
/** The ratio of a search's real memory use, including garbage, to the amount that the search counts. */
const MEMORY_OVERHEAD_FACTOR = 2.5;
/** Under a limit for the whole process, each thread needs at least this much search memory to be worth its own heap. */
const THREAD_MEMORY_BYTES = 512 * 2 ** 20;
/** After a deadline, threads get this long to answer. Their keys then keep the result of the first attempt. */
const THREAD_GRACE_MS = 100;
/** Small keys are batched into about this many messages per thread. */
const GROUPS_PER_THREAD = 16;
/** The prefix of the reason for a key whose thread died. */
const THREAD_EXITED = 'the worker thread exited';

export interface ParallelOptions extends Omit<CheckOptions, 'onProgress' | 'exhaustive' | 'earliestOnly'> {
  readonly signal?: AbortSignal;
  /** A value of `performance.now()` that shortens `timeout`, if reading has used part of the time. */
  readonly deadline?: number | undefined;
  /** Returns the bytes that the process may still allocate. If set, all searches together must fit in them. */
  readonly spareMemory?: (() => number) | undefined;
  /** Called periodically with the number of decided keys. */
  readonly onProgress?: (decided: number, keys: number) => void;
  /** The total time in ms for the first attempt, without threads. */
  readonly firstTry?: number;
  /** Set if only the earliest violation is shown. The other keys may then have no counterexample. */
  readonly showsOneKey?: boolean;
  /** The options with which the model was created, so that threads can recreate it by name. */
  readonly modelOptions?: ModelOptions;
  /** Starts `partition-worker` threads with `memory` bytes each. If omitted, no threads are used. */
  readonly startThreads?: (threads: number, memory: number) => PartitionThreads;
}

export interface PartitionThreads {
  run(task: PartitionTask, options?: { signal?: AbortSignal }): Promise<unknown>;
  destroy(): Promise<void>;
}

/** A request to a worker thread. */
export interface PartitionTask {
  readonly model: string;
  readonly modelOptions: ModelOptions;
  readonly partitions: readonly Partition[];
  readonly options: Omit<CheckOptions, 'signal' | 'onProgress'>;
}

/** Like `checkRecording`. Uses threads only if the model can be looked up by name. */
export async function checkInParallel<S, I, O>(
  recording: Recording<S, I, O>,
  { signal, onProgress, startThreads, modelOptions = {}, firstTry: tryFor, ...limits }: ParallelOptions,
): Promise<CheckedHistory> {
  const start = performance.now();
  const { deadline, spareMemory, showsOneKey, timeout: allowed = Infinity, ...options } = limits;
  const timeout = timeLeft(allowed, deadline);
  const spare = spareMemory === undefined ? Infinity : spareMemory() / MEMORY_OVERHEAD_FACTOR;
  const memoryFor = (searches: number): number =>
    Math.min(options.memory ?? DEFAULT_MEMORY_BYTES, spare / searches);
  const { model, partitions } = recording;
  const keys = partitions.length;
  // A thread would start a single key again. Only a check with a signal needs one, to hear that signal.
  const isAlone = keys === 1 && showsOneKey === true && signal === undefined;
  const threaded =
    startThreads &&
    !isAlone &&
    createModelByName(model.name) !== undefined &&
    spare >= 2 * THREAD_MEMORY_BYTES;
  const firstTry = threaded
    ? (tryFor ?? FIRST_TRY_MS + FIRST_TRY_MS_PER_OPERATION * recording.length + FIRST_TRY_MS_PER_KEY * keys)
    : timeout;
  const first = checkRecording(recording, {
    ...options,
    earliestOnly: showsOneKey === true,
    audit: false, // `user-model/audit.ts` does that
    timeout: Math.min(firstTry, timeout),
    memory: memoryFor(1),
    ...(signal && { signal }),
    ...(onProgress && { onProgress: ({ decided }) => onProgress(decided, keys) }),
  });
  const results = [...first.partitions];
  const earliest = results.reduce((min, { blocked = Infinity }) => Math.min(min, blocked), Infinity);
  const isHidden = ({ verdict, blocked = Infinity }: CheckedPartition): boolean =>
    showsOneKey === true && verdict === 'invalid' && blocked > earliest;
  const open = [...results.keys()].filter(
    (key) => !isHidden(results[key]!) && needsMoreTime(results[key]!, options, first.elapsed >= firstTry),
  );
  if (threaded && open.length > 0 && firstTry < timeout) {
    const threads = Math.min(availableParallelism(), open.length, Math.floor(spare / THREAD_MEMORY_BYTES));
    const memory = memoryFor(threads);
    const groups = groupKeys(open, results, threads * GROUPS_PER_THREAD);
    let undecided = open.length;
    const reportProgress = (): void => onProgress?.(keys - undecided, keys);
    // The checker counts about half of the memory that it really uses, and the operations need extra space.
    const pool = startThreads(threads, 2 * memory + OPERATIONS_MEMORY_BYTES);
    // A thread counts its time from its own start, which can be late on a busy machine.
    let timer: NodeJS.Timeout | undefined;
    const overdue = new Promise<undefined>((resolve) => {
      const wait = start + timeout + THREAD_GRACE_MS - performance.now();
      if (deadline !== undefined && wait < 2 ** 31) timer = setTimeout(() => resolve(undefined), wait);
    });
    const thread = async (): Promise<void> => {
      for (let group = groups.shift(); group !== undefined && !signal?.aborted; group = groups.shift()) {
        const left = timeout - (performance.now() - start);
        const share = left / Math.ceil((1 + groups.length) / threads);
        const task = {
          model: model.name,
          modelOptions,
          partitions: group.map((key) => ({
            label: partitions[key]!.label,
            operations: partitions[key]!.operations,
          })),
          options: threadOptionsOf({ ...options, memory, earliestOnly: showsOneKey === true }, share),
        };
        const before = group.map((key) => results[key]!);
        const after = (await Promise.race([checkInThread(pool, task, before, signal), overdue])) ?? before;
        const isTimeLeft = performance.now() - start < timeout;
        group.forEach((key, i) => {
          results[key] = betterResult(before[i], after[i]!);
          const { kind, message } = after[i]!.reason ?? {};
          // A single key may have killed the thread, so retry each key of the group separately.
          const isAgain = kind === 'timeout' || (message?.startsWith(THREAD_EXITED) && group.length > 1);
          if (isAgain && isTimeLeft) groups.push([key]);
          else undecided--;
        });
        reportProgress();
      }
    };
    reportProgress();
    try {
      await Promise.all(Array.from({ length: threads }, thread));
    } finally {
      clearTimeout(timer);
      await pool.destroy();
    }
  }
  return {
    verdict: composeVerdicts(results.map(({ verdict }) => verdict)),
    partitions: results.map((result) => reportOverallLimit(result, allowed, spare < Infinity)),
    annotations: first.annotations,
    elapsed: performance.now() - start,
  };
}

/** Selects the options for a worker thread. Options of other checkers may not be cloneable. */
function threadOptionsOf(
  { memory, witness, counterexample, earliestOnly, longest, algorithm }: CheckOptions,
  timeout: number,
): PartitionTask['options'] {
  const checkOptions = { memory, witness, counterexample, earliestOnly, longest, algorithm };
  return {
    timeout,
    ...Object.fromEntries(Object.entries(checkOptions).filter(([, value]) => value !== undefined)),
  };
}

/** Splits keys into about `count` groups with similar operation counts, largest keys first. */
function groupKeys(keys: readonly number[], results: readonly CheckedPartition[], count: number): number[][] {
  const sizeOf = (key: number): number => results[key]!.operations;
  const maxGroupSize = keys.reduce((sum, key) => sum + sizeOf(key), 0) / count;
  const groups: number[][] = [];
  let room = 0;
  for (const key of keys.toSorted((a, b) => sizeOf(b) - sizeOf(a))) {
    if (room <= 0) {
      groups.push([]);
      room = maxGroupSize;
    }
    groups.at(-1)!.push(key);
    room -= sizeOf(key);
  }
  return groups;
}

/** Reports the user's overall limit instead of the key's share of that limit. */
function reportOverallLimit(
  result: CheckedPartition,
  timeout: number,
  isMemoryShared: boolean,
): CheckedPartition {
  const { reason } = result;
  if (reason?.kind === 'timeout')
    return { ...result, reason: { ...reason, message: `no verdict within ${timeout / 1000} s` } };
  if (reason?.kind !== 'memory' || !isMemoryShared) return result;
  return { ...result, reason: { ...reason, message: 'the search does not fit in the memory limit' } };
}

/** Whether a key timed out, or is invalid but had no time to finish the requested counterexample. */
function needsMoreTime(
  { verdict, reason, counterexample }: CheckedPartition,
  { counterexample: wanted }: CheckOptions,
  wasTimeUp: boolean,
): boolean {
  if (verdict === 'invalid')
    return wanted === true && (counterexample === undefined || (wasTimeUp && !counterexample.minimal));
  return reason?.kind === 'timeout';
}

async function checkInThread(
  pool: PartitionThreads,
  task: PartitionTask,
  before: readonly CheckedPartition[],
  signal: AbortSignal | undefined,
): Promise<readonly CheckedPartition[]> {
  try {
    return (await pool.run(task, signal && { signal })) as readonly CheckedPartition[];
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    const isFull = error instanceof Error && 'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY';
    const kind = signal?.aborted ? 'aborted' : isFull ? 'memory' : 'internal';
    return before.map((result) =>
      result.reason === undefined
        ? result
        : { ...result, reason: { ...result.reason, kind, message: `${THREAD_EXITED}: ${message}` } },
    );
  }
}
