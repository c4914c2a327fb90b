/** Checks one partition, verifies the witness of a valid one, and explains an invalid or undecided one. */
import {
  NO_PROGRESS,
  type AlgorithmResult,
  type Progress,
  type Refutation,
  type HistoryOrUndecided,
} from './algorithm.ts';
import { Budget, OutOfBudget, withCurrentBudget } from './budget.ts';
import { algorithmsForSubhistory, chooseAlgorithms } from './choose.ts';
import { costliestOperations } from './costly.ts';
import { isUnknown } from './jit/compile.ts';
import { buildCounterexample } from './counterexample/counterexample.ts';
import { FirstToDecide } from './first-to-decide.ts';
import { CONTRADICTORY } from './structures/kinds.ts';
import type { Model, Operation, Operations } from './model.ts';
import { firstViolation } from './counterexample/prefix.ts';
import type { CheckedPartition, CheckOptions, Counterexample, UnknownReason } from './result.ts';
import type { Rows } from './structures/rows.ts';
import { ScratchArena } from './structures/scratch.ts';
import type { LazyPartition } from './split.ts';
import { verifyRowLinearization } from './verify-rows.ts';
import { verificationErrors, verifyWitness } from './verify.ts';
import { wrongHintReason, historyFromRows } from './zones/history.ts';
import { adviceOnEqual, hashOfIdentity } from './structures/content.ts';

/** Work budget of the search that compares states by identity. */
const IDENTITY_TICKS_PER_OPERATION = 20;
const IDENTITY_BASE_TICKS = 2000;

/** With the option `earliestOnly`, the counterexample of an invalid partition is left to the caller. */
export interface PartitionResult extends CheckedPartition {
  readonly explain?: (budget: Budget) => Counterexample;
}

export function checkPartition<S, I, O>(
  model: Model<S, I, O>,
  part: LazyPartition<I, O>,
  rows: Rows<S, I, O> | undefined,
  options: CheckOptions,
  budget: Budget,
  scratch: ScratchArena,
): PartitionResult {
  return withCurrentBudget(budget, () => {
    const result = decidePartition(model, part, rows, options, budget, scratch);
    if (model.equal || model.effect || (result.verdict !== 'invalid' && result.reason?.kind !== 'internal'))
      return result;
    // A model may tell apart objects with the same content, such as two constants `{}`. A verified linearization
    // outranks the search that merged them.
    const byIdentity: Model<S, I, O> = {
      name: model.name,
      init: () => model.init(),
      step: (state, input, output) => model.step(state, input, output),
      equal: Object.is,
      hash: hashOfIdentity,
    };
    const allowed = budget.subBudgetByWork(IDENTITY_BASE_TICKS + IDENTITY_TICKS_PER_OPERATION * part.length);
    const verdictOnly = { ...options, longest: false, counterexample: false };
    const second = decidePartition(byIdentity, part, undefined, verdictOnly, allowed, scratch);
    return second.verdict === 'valid' ? second : result;
  });
}

function decidePartition<S, I, O>(
  model: Model<S, I, O>,
  part: LazyPartition<I, O>,
  rows: Rows<S, I, O> | undefined,
  options: CheckOptions,
  budget: Budget,
  scratch: ScratchArena,
): CheckedPartition {
  const start = performance.now();
  const workBefore = budget.work;
  const read = rows && ((): HistoryOrUndecided<S, I, O> => historyFromRows(rows, model, part, scratch));
  const decision = new FirstToDecide(chooseAlgorithms(options.algorithm), model, part, budget, read);
  const result = (
    resultFields: Omit<CheckedPartition, 'label' | 'operations' | 'algorithm' | 'elapsed'>,
  ): CheckedPartition => {
    const { name, why } = decision.chosenAlgorithm;
    const elapsed = performance.now() - start;
    return { label: part.label, operations: part.length, algorithm: { name, why }, elapsed, ...resultFields };
  };
  try {
    budget.checkLimits();
    if (rows?.unsupportedKind === CONTRADICTORY)
      return result(internalErrorResult(model, part, wrongHintReason(rows.unsupportedOperation!)));
    const answer = decision.run();
    switch (answer.kind) {
      case 'valid': {
        const problem = whyNotLinearization(model, part, answer, options);
        if (problem !== undefined)
          return result(internalErrorResult(model, part, invalidWitnessMessage(problem)));
        return result(options.witness ? { verdict: 'valid', witness: answer.witness } : VALID);
      }
      case 'invalid': {
        options.onViolation?.(result({ verdict: 'invalid' }));
        if (options.longest === false && !options.counterexample) return result({ verdict: 'invalid' });
        const work = budget.work - workBefore;
        return result(whyInvalid(model, part.view, decision, answer, options, budget, work));
      }
      case 'undecided': {
        const reason = buildUnknownReason('inapplicable', answer.why, model, part, NO_PROGRESS);
        return result({ verdict: 'unknown', reason });
      }
    }
  } catch (error) {
    if (error instanceof OutOfBudget) {
      budget.disableLimits();
      const progress = decision.progress();
      const advice = model.equal || error.kind === 'aborted' ? undefined : adviceOnInitialState(model);
      const message = advice === undefined ? error.message : `${error.message}\n${advice}`;
      const reason = buildUnknownReason(error.kind, message, model, part, progress);
      return result({ verdict: 'unknown', reason, longest: progress.longestLinearization });
    }
    const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return result(internalErrorResult(model, part, message));
  }
}

function adviceOnInitialState(model: Pick<Model, 'init'>): string | undefined {
  try {
    return adviceOnEqual(model.init());
  } catch {
    return undefined; // A check with more time reports the model's error.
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
  if (!answer.rowLinearization || options.witness)
    return verifyWitness(model, part.operations, answer.witness);
  const { order, columns, initialState } = answer.rowLinearization;
  const fault = verifyRowLinearization(columns, initialState, order);
  return fault && verificationErrors[fault.kind](part.operations[fault.operation]?.id ?? fault.operation);
}

/** Builds an `unknown` result with no progress, because partial results cannot be trusted after an internal error. */
function internalErrorResult<S, I, O>(
  model: Model<S, I, O>,
  part: LazyPartition<I, O>,
  message: string,
): Pick<CheckedPartition, 'verdict' | 'reason'> {
  return { verdict: 'unknown', reason: buildUnknownReason('internal', message, model, part, NO_PROGRESS) };
}

function invalidWitnessMessage(problem: string): string {
  return `the linearization that was found is invalid: ${problem}`;
}

/** Adds details to an `invalid` verdict. The verdict holds even if there is no time to compute the details. */
function whyInvalid<S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  decision: FirstToDecide<S, I, O>,
  refutation: Refutation,
  options: CheckOptions,
  budget: Budget,
  verdictWork: number,
): Pick<PartitionResult, 'longest' | 'blocked' | 'counterexample' | 'explain'> & { verdict: 'invalid' } {
  let progress = NO_PROGRESS;
  try {
    progress = decision.progress();
    const choices = algorithmsForSubhistory(decision.chosenAlgorithm);
    const decide = (
      from: Model<S, I, O>,
      prefix: readonly Operation<I, O>[],
      allowed: Budget,
    ): AlgorithmResult => new FirstToDecide(choices, from, { operations: prefix }, allowed).run();
    const found = firstViolation(model, operations, progress, refutation, decide, budget);
    const explain = (allowed: Budget): Counterexample =>
      withCurrentBudget(allowed, () =>
        buildCounterexample({ model, history: operations, found, budget: allowed, verdictWork }),
      );
    return {
      verdict: 'invalid',
      longest: found.longestLinearization,
      blocked: found.blockedOperation.id,
      ...(options.counterexample &&
        (options.earliestOnly ? { explain } : { counterexample: explain(budget) })),
    };
  } catch (error) {
    if (!(error instanceof OutOfBudget)) throw error;
    return { verdict: 'invalid', longest: progress.longestLinearization };
  }
}

function buildUnknownReason<S, I, O>(
  kind: UnknownReason['kind'],
  message: string,
  model: Model<S, I, O>,
  { operations }: LazyPartition<I, O>,
  { explainedCount, attemptCounts }: Progress,
): UnknownReason {
  const completions = operations.reduce((count, operation) => count + (isUnknown(operation) ? 0 : 1), 0);
  return {
    kind,
    message,
    explained: explainedCount,
    completions,
    costly: costliestOperations(model, operations, attemptCounts),
  };
}
