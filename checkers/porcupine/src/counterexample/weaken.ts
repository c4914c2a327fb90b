/**
 * Reduces a history that is too large for `minimal.ts`. It is *weakened* by steps that preserve every linearization. So if the
 * weakened history is invalid, the original is invalid too. The steps are:
 * - Drop operations called after the first unexplainable completion, and give an unknown outcome to operations that
 *   return after it. A prefix of a linearizable history is linearizable.
 * - Drop an operation that does not change the state.
 * - Replace a known outcome with an unknown outcome.
 * - Drop an operation of unknown outcome that is never observed (see `compile`).
 *
 * A weakened operation that could not be dropped gets its outcome back, for readability. Adding information to an
 * invalid history leaves it invalid, provided that the operations it then observes are present too.
 *
 * Each step makes more histories linearizable, never fewer. So an operation that cannot be dropped now cannot be
 * dropped after others were. The exception is an observed operation, which may be droppable once its observers are
 * gone.
 */
import { OutOfBudget, type Budget } from '../budget.ts';
import { compile, isUnknown, keptOperations, type CompiledProblem } from '../jit/compile.ts';
import { Search } from '../jit/search.ts';
import { findUnsuppliedState } from '../jit/supply.ts';
import type { Model, Operation } from '../model.ts';
import { reducedHistory } from './observed.ts';
import { isReadOnly, makeOutcomeUnknown, type InvalidPrefix } from './prefix.ts';
import { draftOf, WORK_OF_REDUCER, type Draft } from './confirm.ts';

/**
 * Work budget of one trial search: an amount per operation plus a fixed amount. A trial that exceeds the budget counts
 * as not having found a violation.
 */
const TICKS_PER_OPERATION = 50;
const BASE_TICKS = 200_000;

export function weakenedDraft<S, I, O>(
  model: Model<S, I, O>,
  violation: InvalidPrefix<I, O>,
  budget: Budget,
  extraWork: number,
): Draft<I, O> {
  const shrinker = new CounterexampleShrinker(
    model,
    violation,
    budget.subBudgetByWork(WORK_OF_REDUCER + extraWork),
  );
  const minimal = shrinker.run();
  return { ...draftOf(model, shrinker.operations, extraWork), minimal };
}

class CounterexampleShrinker<S, I, O> {
  readonly #model: Model<S, I, O>;
  readonly #budget: Budget;
  readonly #blockedOperation: Operation<I, O>;
  readonly #suspects: readonly number[];
  #operations: readonly Operation<I, O>[];
  #isComplete = true;

  constructor(
    model: Model<S, I, O>,
    { operations, blockedOperation, suspects }: InvalidPrefix<I, O>,
    budget: Budget,
  ) {
    this.#model = model;
    this.#budget = budget;
    this.#blockedOperation = blockedOperation;
    this.#suspects = suspects;
    this.#operations = operations;
  }

  get operations(): readonly Operation<I, O>[] {
    return this.#operations;
  }

  /**
   * Shrinks the invalid history by dropping operations and outcomes. Returns whether every trial search finished within
   * its budget.
   */
  run(): boolean {
    const isObserver = (operation: Operation<I, O>): boolean => isReadOnly(this.#model, operation);
    try {
      // Without effects, no operation is known to be unobserved, so only read-only ones can be dropped.
      if (!this.#model.effect) {
        this.#dropInBatches(isObserver);
        return false;
      }
      if (!this.#keepSuspects()) {
        this.#operations = keptOperations(compile(this.#model, this.#operations, this.#budget));
        this.#keepLatest();
      }
      this.#dropInBatches(isObserver);
      while (this.#dropInBatches((operation) => !isObserver(operation)));
      return this.#isComplete;
    } catch (error) {
      if (error instanceof OutOfBudget) return false;
      throw error;
    }
  }

  /**
   * Tries to reduce the history to the operations that the algorithm reported as showing the violation. Returns whether
   * that succeeded.
   */
  #keepSuspects(): boolean {
    if (this.#suspects.length === 0) return false;
    const keptIds = new Set([...this.#suspects, this.#blockedOperation.id]);
    const candidates = reducedHistory(this.#model, this.#operations, keptIds, this.#budget);
    if (!candidates) return false;
    const compiled = this.#compileIfInvalid(candidates);
    if (compiled) this.#operations = keptOperations(compiled);
    return compiled !== undefined;
  }

  /** Tries to keep only the latest 8, 16, 32, … operations, since most violations involve only a few. */
  #keepLatest(): void {
    const all = this.#removalCandidates();
    for (let keptCount = 8; keptCount < all.length; keptCount *= 2) {
      if (this.#omitOperations(all.slice(0, -keptCount))) return;
    }
  }

  /**
   * Tries to drop operations in ever smaller batches. Starts with the latest operations, because earlier operations are
   * kept to explain later ones. Returns whether any operation was dropped.
   */
  #dropInBatches(predicate: (operation: Operation<I, O>) => boolean): boolean {
    const before = this.#operations.length;
    for (
      let size = this.#removalCandidates().filter(predicate).length;
      size >= 1;
      size = Math.floor(size / 2)
    ) {
      const candidates = this.#removalCandidates().filter(predicate);
      for (let end = candidates.length; end > 0; end -= size)
        this.#omitOperations(candidates.slice(Math.max(0, end - size), end));
    }
    return this.#operations.length < before;
  }

  #removalCandidates(): Operation<I, O>[] {
    return this.#operations
      .filter((operation) => !isUnknown(operation) && operation !== this.#blockedOperation)
      .sort((a, b) => a.return - b.return);
  }

  /**
   * Makes the outcomes of `candidates` unknown and drops the operations that become irrelevant, provided that the history
   * stays invalid. Returns whether the history stayed invalid.
   */
  #omitOperations(candidates: readonly Operation<I, O>[]): boolean {
    let omittedIds = new Set(candidates.map(({ id }) => id));
    const candidate = (): Operation<I, O>[] =>
      this.#operations.flatMap((operation) =>
        omittedIds.has(operation.id) ? makeOutcomeUnknown(this.#model, operation) : [operation],
      );
    let compiled = this.#compileIfInvalid(candidate());
    if (!compiled) return false;
    // Restore the outcome of each remaining operation. If it then observes a dropped operation, keep that one too.
    for (;;) {
      const left = new Set(keptOperations(compiled).map(({ id }) => id));
      const stillOmittedIds = new Set([...omittedIds].filter((id) => !left.has(id)));
      if (stillOmittedIds.size === omittedIds.size) break;
      omittedIds = stillOmittedIds;
      compiled = compile(this.#model, candidate(), this.#budget);
    }
    this.#operations = keptOperations(compiled);
    return true;
  }

  /** Returns the compiled operations if they are invalid, or undefined if they are valid or the budget runs out. */
  #compileIfInvalid(operations: readonly Operation<I, O>[]): CompiledProblem<S, I, O> | undefined {
    const budget = this.#budget.subBudgetByWork(BASE_TICKS + TICKS_PER_OPERATION * operations.length);
    try {
      const compiled = compile(this.#model, operations, budget);
      return findUnsuppliedState(compiled) || !new Search(compiled, budget).run() ? compiled : undefined;
    } catch (error) {
      if (!(error instanceof OutOfBudget)) throw error;
      this.#budget.checkLimits();
      this.#isComplete = false;
      return undefined;
    }
  }
}
