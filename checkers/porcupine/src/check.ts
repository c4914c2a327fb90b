/** The checks behind `custom/checks.ts`, which trust their model. Partitions are searched one after another, and each witness is verified. */
import { validateAnnotations } from './annotation.ts';
import { Budget, OutOfBudget } from './budget.ts';
import { chooseAlgorithms } from './choose.ts';
import type { Model, Operations, Partition, Verdict } from './model.ts';
import type { Recording } from './recording.ts';
import type { Replay } from './replay.ts';
import type { CheckedHistory, CheckedPartition, CheckOptions, ChosenAlgorithm } from './result.ts';
import {
  allocateRows,
  ROW_BYTES,
  encodeOperationRows,
  MAX_EAGER_PARTITIONS,
  type Rows,
} from './structures/rows.ts';
import { ScratchArena, runWithScratchArena } from './structures/scratch.ts';
import {
  visitInMemoryOrder,
  partitionHistory,
  splitFromPartitions,
  type LazyPartition,
  type PartitionedHistory,
} from './split.ts';
import { STATE_BYTES } from './structures/states.ts';
import { decideInTimeSlices } from './turns.ts';
import { BYTES_PER_OPERATION } from './zones/history.ts';
import { checkPartition, type PartitionResult } from './check-partition.ts';
import { ProgressReporter } from './progress-reporter.ts';

/** Throws `MalformedHistory`. A failed search gives the verdict `unknown`. */
export function checkOperations<S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  options: CheckOptions = {},
): CheckedHistory {
  const start = performance.now();
  return check(model, partitionHistory(model, operations), options, start);
}

/** Like `checkOperations`, for a history that is already partitioned. Small partitions are checked first. */
export function checkPartitions<S, I, O>(
  model: Model<S, I, O>,
  partitions: readonly Partition<I, O>[],
  options: CheckOptions = {},
): CheckedHistory {
  const start = performance.now();
  return check(model, splitFromPartitions(partitions), options, start);
}

/** Like `checkOperations`, for a `Recording`, whose operations were already processed as they arrived. */
export function checkRecording<S, I, O>(
  recording: Recording<S, I, O>,
  options: CheckOptions = {},
): CheckedHistory {
  const start = performance.now();
  const { partitions, rows, replay } = recording.read();
  const usesReplay = (options.algorithm ?? 'auto') === 'auto' && !options.witness;
  return runWithScratchArena(BYTES_PER_OPERATION * largestPartitionSize(partitions), (scratch) =>
    checkWithScratch(
      scratch,
      recording.model,
      partitions,
      () => rows,
      options,
      start,
      usesReplay ? replay : undefined,
    ),
  );
}

function check<S, I, O>(
  model: Model<S, I, O>,
  history: PartitionedHistory<I, O>,
  options: CheckOptions,
  start: number,
): CheckedHistory {
  const { partitions, operations } = history;
  const bytes =
    (ROW_BYTES + STATE_BYTES) * operations.length + BYTES_PER_OPERATION * largestPartitionSize(partitions);
  return runWithScratchArena(bytes, (scratch) => {
    const read: RowTableReader<S, I, O> = (isAsked, budget) => {
      const rows = validateAndBuildRows(model, history, isAsked, budget, scratch);
      scratch.retainAll();
      return rows;
    };
    return checkWithScratch(scratch, model, partitions, read, options, start);
  });
}

function largestPartitionSize(partitions: readonly LazyPartition<unknown, unknown>[]): number {
  return partitions.reduce((max, { length }) => Math.max(max, length), 0);
}

/**
 * Returns the numeric operation tables (`structures/rows.ts`) of some partitions, if there was time to build them. `isAsked` is
 * true if an algorithm needs the tables.
 */
type RowTableReader<S, I, O> = (
  isAsked: boolean,
  budget: Budget,
) => readonly (Rows<S, I, O> | undefined)[] | undefined;

const REPLAY_ALGORITHM: ChosenAlgorithm = { name: 'replay', why: 'few operations overlap' };

function checkWithScratch<S, I, O>(
  scratch: ScratchArena,
  model: Model<S, I, O>,
  partitions: readonly LazyPartition<I, O>[],
  read: RowTableReader<S, I, O>,
  options: CheckOptions,
  start: number,
  replay?: Replay<S, I, O>,
): CheckedHistory {
  const progress = new ProgressReporter(options, partitions.length);
  const budget = new Budget(options, undefined, undefined, progress.reportIfDue);
  const { annotations = [] } = options;
  validateAnnotations(annotations);
  const isAsked = chooseAlgorithms(options.algorithm).some((choice) => choice.usesRows);
  const rows = read(isAsked, budget);
  const lateScratch = new ScratchArena(0);
  const rowsOfPart = (i: number): Rows<S, I, O> | undefined => {
    if (rows === undefined || rows[i] !== undefined) return rows?.[i];
    lateScratch.begin();
    return encodeOperationRows(model, partitions[i]!.readUncached(), lateScratch);
  };
  const results = new Array<CheckedPartition | undefined>(partitions.length);
  const open: number[] = [];
  partitions.forEach(({ label, length }, i) => {
    if (!replay?.isLinearized(i)) open.push(i);
    else
      results[i] = { label, operations: length, algorithm: REPLAY_ALGORITHM, elapsed: 0, verdict: 'valid' };
  });
  progress.decidedCount = partitions.length - open.length;
  const bySize = open.sort((a, b) => partitions[a]!.length - partitions[b]!.length);
  let earliest:
    | {
        readonly at: number;
        readonly blocked: number;
        readonly explain: NonNullable<PartitionResult['explain']>;
      }
    | undefined;
  const ownOptions =
    options.earliestOnly && open.length === 1 ? { ...options, earliestOnly: false } : options;
  const explainEarliest = (): void => {
    const result = earliest && results[earliest.at]!;
    if (result && !result.counterexample)
      results[earliest!.at] = { ...result, counterexample: earliest!.explain(budget) };
  };
  decideInTimeSlices(bySize, budget, (i, share) => {
    // The last partition, and any that is tried again, may use up the time.
    if (results[i] !== undefined || (i === bySize.at(-1) && share.remainingMs < Infinity)) explainEarliest();
    const part = partitions[i]!;
    progress.label = part.label;
    let result = checkPartition(model, part, rowsOfPart(i), ownOptions, share, scratch);
    if (result.explain) {
      const { explain, ...rest } = result;
      if (rest.blocked! < (earliest?.blocked ?? Infinity))
        earliest = { at: i, blocked: rest.blocked!, explain };
      result = rest;
    }
    results[i] = betterResult(results[i], result);
    if (hasTimedOut(result, ownOptions) && share.isPastDeadline) return 'late';
    progress.decidedCount++;
    return options.exhaustive === false && result.verdict === 'invalid' ? 'enough' : 'decided';
  });
  explainEarliest();
  progress.report();
  // Omit partitions that were skipped after an early stop.
  const checked = results.filter((result) => result !== undefined);
  return {
    verdict: worstVerdict(checked.map(({ verdict }) => verdict)),
    partitions: checked,
    elapsed: performance.now() - start,
    annotations,
  };
}

/** Chooses between two checks of a partition. A retry may run out of time before it gets as far as the first attempt. */
export function betterResult(first: CheckedPartition | undefined, retry: CheckedPartition): CheckedPartition {
  if (first?.verdict !== 'invalid') return retry;
  const sizeOf = ({ counterexample }: CheckedPartition): number =>
    counterexample?.operations.filter(({ needed }) => needed).length ?? Infinity;
  return retry.verdict === 'invalid' && sizeOf(retry) <= sizeOf(first) ? retry : first;
}

/** Returns whether more time could give the partition a verdict, or a smaller counterexample. */
function hasTimedOut(
  { verdict, reason, blocked, counterexample }: CheckedPartition,
  options: CheckOptions,
): boolean {
  if (options.earliestOnly && blocked !== undefined) return false;
  if (verdict === 'invalid') return options.counterexample === true && counterexample?.minimal !== true;
  return reason?.kind === 'timeout';
}

/** Writing a row tests the declared effect with the model's `step`, which may be slow. */
const ROWS_PER_CLOCK_READ = 16;

/**
 * Makes the first pass over all operations: validates them if still necessary and, if `isAsked`, writes them to numeric
 * tables (`structures/rows.ts`). Returns undefined if no tables were requested or time ran out.
 */
function validateAndBuildRows<S, I, O>(
  model: Model<S, I, O>,
  history: PartitionedHistory<I, O>,
  isAsked: boolean,
  budget: Budget,
  scratch: ScratchArena,
): readonly Rows<S, I, O>[] | undefined {
  const { validators, partitions } = history;
  let rows = isAsked
    ? partitions.slice(0, MAX_EAGER_PARTITIONS).map(({ length }) => allocateRows(length, model, scratch))
    : undefined;
  if (!rows && !validators) return undefined;
  visitInMemoryOrder(history, (operation, partition) => {
    validators?.validate(operation, partition);
    if (!rows || partition >= rows.length) return;
    try {
      budget.tick();
      if (budget.work % ROWS_PER_CLOCK_READ === 0) budget.checkDeadline();
      rows[partition]!.write(operation);
    } catch (error) {
      if (!(error instanceof OutOfBudget)) throw error;
      rows = undefined;
    }
  });
  validators?.finish();
  return rows;
}

function worstVerdict(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes('invalid')) return 'invalid';
  return verdicts.includes('unknown') ? 'unknown' : 'valid';
}
