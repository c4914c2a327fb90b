/** The checker's entry points. Partitions are searched one after another, and each witness is verified. */
import type { AlgorithmResult, Progress, HistoryOrUndecided } from './algorithm.ts';
import { validateAnnotations } from './annotation.ts';
import { Budget, OutOfBudget } from './budget.ts';
import { algorithmsForSubhistory, choose } from './choose.ts';
import { costliestOperations } from './costly.ts';
import { isUnknown } from './jit/compile.ts';
import { buildCounterexample } from './counterexample.ts';
import { FirstToDecide } from './first-to-decide.ts';
import { toOperations, type Event } from './events.ts';
import { CONTRADICTORY } from './kinds.ts';
import type { Model, Operation, Operations, Partition, Verdict } from './model.ts';
import { firstViolation } from './prefix.ts';
import type { Recording } from './recording.ts';
import type { Replay } from './replay.ts';
import type {
  CheckedHistory,
  CheckedPartition,
  CheckOptions,
  ChosenAlgorithm,
  UnknownReason,
} from './result.ts';
import { rowsWithCapacity, ROW_BYTES, rowsOf, MAX_EAGER_PARTITIONS, type Rows } from './rows.ts';
import { Scratch, withScratch } from './scratch.ts';
import { inMemoryOrder, split, splitBefore, type LazyPartition, type Split } from './split.ts';
import { STATE_BYTES } from './states.ts';
import { inTurns } from './turns.ts';
import { verifyRowLinearization } from './verify-rows.ts';
import { verificationErrors, verifyWitness } from './verify.ts';
import { BYTES_PER_OPERATION, wrongHintReason, historyFromRows } from './zones/history.ts';

/**
 * Checks whether the history is linearizable: whether a correct object could have returned these outputs, with each
 * operation taking effect at one instant between its call and its return.
 *
 * Throws `MalformedHistory` if the input is not a well-formed history. A failed search gives the verdict `unknown`.
 */
export function checkOperations<S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  options: CheckOptions = {},
): CheckedHistory {
  const start = performance.now();
  return check(model, split(model, operations), options, start);
}

/** Like `checkOperations`, for a history given as call and return events in time order. */
export function checkEvents<S, I, O>(
  model: Model<S, I, O>,
  events: readonly Event<I, O>[],
  options: CheckOptions = {},
): CheckedHistory {
  return checkOperations(model, toOperations(events), options);
}

/** Like `checkOperations`, for a history that is already partitioned. Small partitions are checked first. */
export function checkPartitions<S, I, O>(
  model: Model<S, I, O>,
  partitions: readonly Partition<I, O>[],
  options: CheckOptions = {},
): CheckedHistory {
  const start = performance.now();
  return check(model, splitBefore(partitions), options, start);
}

/** Like `checkOperations`, for a `Recording`, whose operations were already processed as they arrived. */
export function checkRecording<S, I, O>(
  recording: Recording<S, I, O>,
  options: CheckOptions = {},
): CheckedHistory {
  const start = performance.now();
  const { partitions, rows, replay } = recording.read();
  const usesReplay = (options.algorithm ?? 'auto') === 'auto' && !options.witness;
  return withScratch(BYTES_PER_OPERATION * largestPartitionSize(partitions), (scratch) =>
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
  history: Split<I, O>,
  options: CheckOptions,
  start: number,
): CheckedHistory {
  const { partitions, operations } = history;
  const bytes =
    (ROW_BYTES + STATE_BYTES) * operations.length + BYTES_PER_OPERATION * largestPartitionSize(partitions);
  return withScratch(bytes, (scratch) => {
    const read: ReadRows<S, I, O> = (isAsked, budget) => {
      const rows = firstPass(model, history, isAsked, budget, scratch);
      scratch.keep();
      return rows;
    };
    return checkWithScratch(scratch, model, partitions, read, options, start);
  });
}

function largestPartitionSize(partitions: readonly LazyPartition<unknown, unknown>[]): number {
  return partitions.reduce((most, { length }) => Math.max(most, length), 0);
}

/**
 * Returns the numeric operation tables (`rows.ts`) of some partitions, if there was time to build them. `isAsked` is
 * true if an algorithm needs the tables.
 */
type ReadRows<S, I, O> = (
  isAsked: boolean,
  budget: Budget,
) => readonly (Rows<S, I, O> | undefined)[] | undefined;

const REPLAY_ALGORITHM: ChosenAlgorithm = { name: 'replay', why: 'few operations overlap' };

function checkWithScratch<S, I, O>(
  scratch: Scratch,
  model: Model<S, I, O>,
  partitions: readonly LazyPartition<I, O>[],
  read: ReadRows<S, I, O>,
  options: CheckOptions,
  start: number,
  replay?: Replay<S, I, O>,
): CheckedHistory {
  const progress = new ProgressReporter(options, partitions.length);
  const budget = new Budget(options, undefined, undefined, progress.at);
  const { annotations = [] } = options;
  validateAnnotations(annotations);
  const isAsked = choose(options.algorithm).some((choice) => choice.reads);
  const rows = read(isAsked, budget);
  const late = new Scratch(0);
  const rowsOfPart = (i: number): Rows<S, I, O> | undefined => {
    if (rows === undefined || rows[i] !== undefined) return rows?.[i];
    late.begin();
    return rowsOf(model, partitions[i]!.once(), late);
  };
  const results = new Array<CheckedPartition | undefined>(partitions.length);
  const open: number[] = [];
  partitions.forEach(({ label, length }, i) => {
    if (!replay?.holds(i)) open.push(i);
    else
      results[i] = { label, operations: length, algorithm: REPLAY_ALGORITHM, elapsed: 0, verdict: 'valid' };
  });
  progress.decided = partitions.length - open.length;
  const bySize = open.sort((a, b) => partitions[a]!.length - partitions[b]!.length);
  inTurns(bySize, budget, (i, share) => {
    const part = partitions[i]!;
    progress.label = part.label;
    const result = checkPartition(model, part, rowsOfPart(i), options, share, scratch);
    // Keep an `invalid` verdict, even if a retry of the partition runs out of time before finding the violation again.
    if (results[i]?.verdict !== 'invalid' || result.verdict === 'invalid') results[i] = result;
    if (hasTimedOut(result, options) && share.isOver) return 'late';
    progress.decided++;
    return options.exhaustive === false && result.verdict === 'invalid' ? 'enough' : 'decided';
  });
  progress.tell();
  // Omit partitions that were skipped after an early stop.
  const checked = results.filter((result) => result !== undefined);
  return {
    verdict: worstVerdict(checked.map(({ verdict }) => verdict)),
    partitions: checked,
    elapsed: performance.now() - start,
    annotations,
  };
}

/** Returns whether the partition timed out before its verdict, or its requested counterexample, was found. */
function hasTimedOut({ verdict, reason, counterexample }: CheckedPartition, options: CheckOptions): boolean {
  if (verdict === 'invalid') return options.counterexample === true && counterexample === undefined;
  return reason?.kind === 'timeout';
}

/**
 * Makes the first pass over all operations: validates them if still necessary and, if `isAsked`, writes them to numeric
 * tables (`rows.ts`). Returns undefined if no tables were requested or time ran out.
 */
function firstPass<S, I, O>(
  model: Model<S, I, O>,
  history: Split<I, O>,
  isAsked: boolean,
  budget: Budget,
  scratch: Scratch,
): readonly Rows<S, I, O>[] | undefined {
  const { validators, partitions } = history;
  let rows = isAsked
    ? partitions.slice(0, MAX_EAGER_PARTITIONS).map(({ length }) => rowsWithCapacity(length, model, scratch))
    : undefined;
  if (!rows && !validators) return undefined;
  inMemoryOrder(history, (operation, partition) => {
    validators?.look(operation, partition);
    if (!rows || partition >= rows.length) return;
    try {
      budget.tick();
      rows[partition]!.write(operation);
    } catch (error) {
      if (!(error instanceof OutOfBudget)) throw error;
      rows = undefined;
    }
  });
  validators?.finish();
  return rows;
}

const PULSE_MS = 100;

/** Calls `onProgress` at a limited rate. */
class ProgressReporter {
  label = '';
  decided = 0;
  readonly #onProgress: CheckOptions['onProgress'];
  readonly #partitions: number;
  #last = performance.now();

  constructor({ onProgress }: CheckOptions, partitions: number) {
    this.#onProgress = onProgress;
    this.#partitions = partitions;
  }

  readonly at = (now: number): void => {
    if (now - this.#last < PULSE_MS) return;
    this.#last = now;
    this.tell();
  };

  tell(): void {
    this.#onProgress?.({ decided: this.decided, partitions: this.#partitions, label: this.label });
  }
}

function checkPartition<S, I, O>(
  model: Model<S, I, O>,
  part: LazyPartition<I, O>,
  rows: Rows<S, I, O> | undefined,
  options: CheckOptions,
  budget: Budget,
  scratch: Scratch,
): CheckedPartition {
  const start = performance.now();
  const read = rows && ((): HistoryOrUndecided<S, I, O> => historyFromRows(rows, model, part, scratch));
  const decision = new FirstToDecide(choose(options.algorithm), model, part, budget, read);
  // Avoid `{ ...about, ...more }`: each object would get its own hidden class, and there may be a million objects.
  const result = (
    more: Omit<CheckedPartition, 'label' | 'operations' | 'algorithm' | 'elapsed'>,
  ): CheckedPartition => {
    const { name, why } = decision.chosen;
    const elapsed = performance.now() - start;
    const about = { label: part.label, operations: part.length, algorithm: { name, why }, elapsed };
    return Object.assign(about, more);
  };
  try {
    budget.look();
    if (rows?.unfit === CONTRADICTORY)
      return result(internalErrorResult(model, part, wrongHintReason(rows.culprit!)));
    const answer = decision.run();
    switch (answer.kind) {
      case 'valid': {
        const wrong = whyNotLinearization(model, part, answer, options);
        if (wrong !== undefined)
          return result(internalErrorResult(model, part, invalidWitnessMessage(wrong)));
        return result(options.witness ? { verdict: 'valid', witness: answer.witness } : VALID);
      }
      case 'invalid': {
        if (options.longest === false && !options.counterexample) return result({ verdict: 'invalid' });
        return result(whyInvalid(model, part.operations, decision, answer.suspects ?? [], options, budget));
      }
      case 'undecided': {
        const reason = reasonOf('inapplicable', answer.why, model, part, NO_PROGRESS);
        return result({ verdict: 'unknown', reason });
      }
    }
  } catch (error) {
    if (error instanceof OutOfBudget) {
      budget.lift();
      const progress = decision.progress();
      const reason = reasonOf(error.kind, error.message, model, part, progress);
      return result({ verdict: 'unknown', reason, longest: progress.longest });
    }
    const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return result(internalErrorResult(model, part, message));
  }
}

const VALID = { verdict: 'valid' } as const;

/**
 * Returns why the answer is not a linearization, or undefined if it is one. A witness that is returned to the caller is
 * always verified against the model's `step`.
 */
function whyNotLinearization<S, I, O>(
  model: Model<S, I, O>,
  part: LazyPartition<I, O>,
  answer: Extract<AlgorithmResult, { kind: 'valid' }>,
  options: CheckOptions,
): string | undefined {
  if (!answer.course || options.witness) return verifyWitness(model, part.operations, answer.witness);
  const { order, columns, initial } = answer.course;
  const fault = verifyRowLinearization(columns, initial, order);
  return fault && verificationErrors[fault.kind](part.operations[fault.operation]?.id ?? fault.operation);
}

const NO_PROGRESS: Progress = { explained: 0, longest: [] };

/** Builds an `unknown` result with no progress, because partial results cannot be trusted after an internal error. */
function internalErrorResult<S, I, O>(
  model: Model<S, I, O>,
  part: LazyPartition<I, O>,
  message: string,
): Pick<CheckedPartition, 'verdict' | 'reason'> {
  return { verdict: 'unknown', reason: reasonOf('internal', message, model, part, NO_PROGRESS) };
}

function invalidWitnessMessage(wrong: string): string {
  return `the linearization that was found is invalid: ${wrong}`;
}

/** Adds details to an `invalid` verdict. The verdict holds even if there is no time to compute the details. */
function whyInvalid<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  decision: FirstToDecide<S, I, O>,
  suspects: readonly number[],
  options: CheckOptions,
  budget: Budget,
): Pick<CheckedPartition, 'longest' | 'blocked' | 'counterexample'> & { verdict: 'invalid' } {
  let progress = NO_PROGRESS;
  try {
    progress = decision.progress();
    const choices = algorithmsForSubhistory(decision.chosen);
    const decide = (prefix: readonly Operation<I, O>[]): AlgorithmResult =>
      new FirstToDecide(choices, model, { operations: prefix }, budget).run();
    const violation = firstViolation(model, operations, progress, suspects, decide, budget);
    return {
      verdict: 'invalid',
      longest: violation.longest,
      blocked: violation.blocked.id,
      ...(options.counterexample && { counterexample: buildCounterexample(model, violation, budget) }),
    };
  } catch (error) {
    if (!(error instanceof OutOfBudget)) throw error;
    return { verdict: 'invalid', longest: progress.longest };
  }
}

function reasonOf<S, I, O>(
  kind: UnknownReason['kind'],
  message: string,
  model: Model<S, I, O>,
  { operations }: LazyPartition<I, O>,
  { explained, tries }: Progress,
): UnknownReason {
  const completions = operations.reduce((count, operation) => count + (isUnknown(operation) ? 0 : 1), 0);
  return { kind, message, explained, completions, costly: costliestOperations(model, operations, tries) };
}

function worstVerdict(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes('invalid')) return 'invalid';
  return verdicts.includes('unknown') ? 'unknown' : 'valid';
}
