/**
 * Speeds up counterexample minimization. Given a history in which only a few operations keep their outputs, selects
 * those operations, plus each operation of unknown outcome that may have led to a state that a selected operation
 * observes. `checkers/porcupine/src/jit/compile.ts` would keep the same operations, but has to number all states first.
 *
 * Dropping the other operations is sound only if no cas fails, because a failed cas may have encountered a state that
 * is never observed.
 */
import type { Budget } from '../budget.ts';
import type { Effect, Model, Operation } from '../model.ts';
import { makeOutcomeUnknown } from './prefix.ts';
import { StateTable } from '../structures/states.ts';

interface OperationWithEffect<S, I, O> {
  readonly operation: Operation<I, O>;
  readonly effect: Effect<S>;
}

/**
 * Returns the reduced history, in which only operations with an id in `keptIds` keep their outputs. Returns undefined if
 * the model's hints do not determine which states are observed. Throws `OutOfBudget`.
 */
export function reducedHistory<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  keptIds: ReadonlySet<number>,
  budget: Budget,
): readonly Operation<I, O>[] | undefined {
  const left = new Set<Operation<I, O>>();
  const observedStates = new ObservedStates(model);
  const byState = new StateTable<S>(model);
  const makers: OperationWithEffect<S, I, O>[][] = [];
  const updates: OperationWithEffect<S, I, O>[] = [];
  /** True if any operation, selected or not, derives the next state from the current one, as an append does. */
  let grows = false;
  for (const operation of operations) {
    budget.tick();
    const isKept = keptIds.has(operation.id);
    const [weak] = isKept ? [operation] : makeOutcomeUnknown(model, operation);
    if (!weak) continue;
    const effect = model.effect?.(weak.input, weak.output);
    if (!effect || effect.kind === 'reject') return undefined;
    grows ||= effect.kind === 'update';
    if (isKept) {
      left.add(weak);
      observedStates.addObservedBy(effect);
    } else if (effect.kind === 'update') updates.push({ operation: weak, effect });
    else if ('to' in effect || effect.kind === 'write') {
      const state = byState.intern('to' in effect ? effect.to : effect.state);
      // With its result, a swap observes the state that it replaces, and the caller may use that result.
      const recorded = model.effect!(operation.input, operation.output);
      (makers[state] ??= []).push({ operation: weak, effect: recorded?.kind === 'cas' ? recorded : effect });
    }
  }
  if (grows && !model.lineage) return undefined;
  for (let state = observedStates.next(); state !== undefined; state = observedStates.next()) {
    for (const before of grows ? model.lineage!(state) : [state]) {
      for (const { operation, effect } of makers[byState.find(before)] ?? []) {
        if (left.has(operation)) continue;
        left.add(operation);
        observedStates.addObservedBy(effect);
      }
    }
    for (const { operation, effect } of updates) {
      budget.tick();
      if (left.has(operation) || effect.kind !== 'update') continue;
      if (effect.shows?.(state) !== false) left.add(operation);
    }
  }
  return [...left];
}

/** Worklist that yields each observed state once. */
class ObservedStates<S> {
  readonly #table: StateTable<S>;
  #yieldedCount = 0;

  constructor(model: Model<S>) {
    this.#table = new StateTable<S>(model);
  }

  addObservedBy(effect: Effect<S>): void {
    if (effect.kind === 'read') this.#table.intern(effect.state);
    else if ('from' in effect) this.#table.intern(effect.from);
  }

  next(): S | undefined {
    return this.#yieldedCount < this.#table.size ? this.#table.get(this.#yieldedCount++) : undefined;
  }
}
