/**
 * Finds a minimal set of operations that shows a violation regardless of which other operations took effect. Also
 * selects a few context operations that explain the set once one member is removed, such as the write of a value that
 * was read after being overwritten.
 *
 * The *blocked* operation is the first that cannot be linearized, and the *kept* operations are the current candidate
 * set. Keeping more operations preserves a violation. So an operation that cannot be removed now cannot be removed
 * later, and testing each operation once is enough.
 */
import { OutOfBudget, type Budget } from '../budget.ts';
import { checkGrowOnlySet } from '../distinct/grow-only.ts';
import { helperOperationsFor, withoutEarlyElements } from './elements.ts';
import { rejectedOperationsAmong } from './rejects.ts';
import { fewestExplainingOperations } from './search.ts';
import { compile, isUnknown, type CompiledProblem } from '../jit/compile.ts';
import { findUnsuppliedState } from '../jit/supply.ts';
import { stateComparer } from '../structures/states.ts';
import type { Collection, CollectionEvent, ElementKey, Model, Operation } from '../model.ts';
import { reducedHistory } from './observed.ts';
import { LONG_HISTORY, type InvalidPrefix } from './prefix.ts';
import { WORK_OF_REDUCER, type Draft } from './confirm.ts';

/** Work budget of one trial search: an amount per operation plus a fixed amount. */
const TICKS_PER_OPERATION = 20;
const BASE_TICKS = 50_000;
/** Limit on the operations examined by all trial searches together. A large history therefore gets few trials. */
const MAX_EXAMINED_OPERATIONS = 2_000_000;
/** Maximum number of context operations. More would not help a reader. */
const MAX_CONTEXT_OPERATIONS = 8;
/** The number of recent state changes with which a failed cas is first tried. */
const RECENT_CHANGE_COUNT = 8;
/** In a long history of a model without hints, the number of latest operations with which the candidates are first tried. */
const RECENT_OPERATION_COUNT = 64;

/** Returns undefined if no small subset was found within the budget. */
export function minimalDraft<S, I, O>(
  model: Model<S, I, O>,
  violation: InvalidPrefix<I, O>,
  budget: Budget,
  extraWork: number,
): Draft<I, O> | undefined {
  const found = new MinimalSearch(
    model,
    violation,
    budget.subBudgetByWork(WORK_OF_REDUCER + extraWork),
  ).run();
  return found && { ...found, model, extraWork };
}

class MinimalSearch<S, I, O> {
  readonly #model: Model<S, I, O>;
  readonly #violation: InvalidPrefix<I, O>;
  readonly #budget: Budget;
  /** Operations of known outcome, latest first, because most violations involve the latest operations. */
  readonly #knownOperations: readonly Operation<I, O>[];
  #remainingWork = MAX_EXAMINED_OPERATIONS;
  #isComplete = true;
  #compiled: CompiledProblem<S, I, O> | undefined;

  constructor(model: Model<S, I, O>, violation: InvalidPrefix<I, O>, budget: Budget) {
    this.#model = model;
    this.#violation = violation;
    this.#budget = budget;
    const { operations, blockedOperation, candidates } = violation;
    this.#knownOperations = operations
      .filter((operation) => !isUnknown(operation) && operation.id !== blockedOperation.id)
      .filter(({ id }) => candidates?.has(id) !== false)
      .sort((a, b) => b.return - a.return);
    if (model.collection) this.#knownOperations = groupByElement(model.collection, this.#knownOperations);
  }

  run(): Omit<Draft<I, O>, 'model' | 'extraWork'> | undefined {
    const candidates = this.#start();
    if (candidates === undefined) return undefined;
    let needed = candidates;
    for (let size = needed.length; size >= 1; size = Math.floor(size / 2)) {
      for (let end = needed.length; end > 0; end -= size) {
        if (this.#remainingWork < 0) break;
        const rest = [...needed.slice(0, Math.max(0, end - size)), ...needed.slice(end)];
        if (this.#showsViolation(rest)) needed = rest;
      }
    }
    const all = [...needed, this.#violation.blockedOperation];
    return {
      operations: [...all, ...this.#contextOperations(all)],
      needed: new Set(all),
      minimal: this.#isComplete,
    };
  }

  /**
   * Returns a first set of operations that shows the violation: those that the algorithm reported, or the latest 0, 1,
   * 2, 4, … operations.
   */
  #start(): readonly Operation<I, O>[] | undefined {
    const suspects = new Set(this.#violation.suspects);
    const suspected = this.#knownOperations.filter(({ id }) => suspects.has(id));
    if (suspected.length > 0 && this.#showsViolation(suspected)) return suspected;
    for (let count = 0; count < this.#knownOperations.length; count = count === 0 ? 1 : 2 * count) {
      const latest = this.#knownOperations.slice(0, count);
      if (this.#showsViolation(latest)) return latest;
      if (!this.#isComplete) return undefined;
    }
    const isWhole = this.#violation.candidates === undefined;
    return isWhole || this.#showsViolation(this.#knownOperations) ? this.#knownOperations : undefined;
  }

  /**
   * Returns whether `candidates`, plus the first operation that cannot be linearized, show a violation whichever other
   * operations took effect. Returns false if the budget runs out.
   */
  #showsViolation(candidates: readonly Operation<I, O>[]): boolean {
    return this.#findExplainingOperations([...candidates, this.#violation.blockedOperation]) === undefined;
  }

  /**
   * Returns other operations of the history that make `some` linearizable, undefined if none can, or null if the budget
   * runs out.
   */
  #findExplainingOperations(
    candidates: readonly Operation<I, O>[],
  ): readonly Operation<I, O>[] | null | undefined {
    const keptIds = new Set(candidates.map(({ id }) => id));
    const { operations } = this.#violation;
    const budget = this.#budget.subBudgetByWork(BASE_TICKS + TICKS_PER_OPERATION * operations.length);
    try {
      if (operations.length > LONG_HISTORY && !this.#model.effect && !this.#model.collection) {
        const others = this.#knownOperations
          .slice(0, RECENT_OPERATION_COUNT)
          .filter(({ id }) => !keptIds.has(id));
        const recent = fewestExplainingOperations(this.#model, [...others, ...candidates], keptIds, budget);
        if (recent) return recent;
      }
      this.#remainingWork -= operations.length;
      if (this.#remainingWork < 0) throw new OutOfBudget('timeout', 'too many checks');
      // With few values, nearly every operation is relevant to every other, and the searches below would not finish.
      const { reason } = this.#violation;
      if (reason.is === 'no supplier' || reason.is === 'window') {
        const compiled = (this.#compiled ??= compile(this.#model, operations, budget));
        if (findUnsuppliedState(compiled, (at) => keptIds.has(operations[compiled.positions[at]!]!.id)))
          return undefined;
        const few = new Set([...candidates, ...candidates.flatMap((one) => this.#latestWriteFor(one) ?? [])]);
        const writes = fewestExplainingOperations(this.#model, [...few], keptIds, budget);
        if (writes) return writes;
      }
      const { collection } = this.#model;
      const helpers = collection && helperOperationsFor(collection, operations, keptIds);
      if (helpers?.areInsertionsNeeded) {
        const insertions = helpers.operations.filter(
          ({ id, input, output }) => !keptIds.has(id) && collection!.event(input, output)?.kind === 'insert',
        );
        const core = withoutEarlyElements(collection!, candidates, insertions, helpers.assumedIds);
        const { kind } = checkGrowOnlySet(core.collection, core.operations, budget);
        if (kind !== 'undecided') return kind === 'valid' ? insertions : undefined;
      }
      if (helpers)
        return fewestExplainingOperations(
          this.#model,
          helpers.operations,
          keptIds,
          budget,
          helpers.assumedIds,
        );
      const { failedCasOperations, changes } = rejectedOperationsAmong(this.#model, operations, keptIds);
      const explainedBy = (some: readonly Operation<I, O>[]): readonly Operation<I, O>[] | undefined =>
        fewestExplainingOperations(
          this.#model,
          this.#keepRelevant(keptIds, failedCasOperations, some, budget),
          keptIds,
          budget,
        );
      // Search with only the most recent state changes first. If those make the candidate counterexample legal, so does
      // the full set, which is much slower to search.
      const quick =
        changes.length > RECENT_CHANGE_COUNT ? explainedBy(changes.slice(0, RECENT_CHANGE_COUNT)) : undefined;
      return quick ?? explainedBy(changes);
    } catch (error) {
      if (!(error instanceof OutOfBudget)) throw error;
      if (this.#budget.isSpent) this.#remainingWork = -1;
      this.#isComplete = false;
      return null;
    }
  }

  /** Returns the last write of the state that `observer` found, of those called before it returned. */
  #latestWriteFor(observer: Operation<I, O>): Operation<I, O> | undefined {
    const observed = this.#model.effect?.(observer.input, observer.output);
    if (observed?.kind !== 'read' && observed?.kind !== 'cas') return undefined;
    const state = 'from' in observed ? observed.from : observed.state;
    const equal = stateComparer(this.#model);
    return this.#violation.operations.findLast(({ input, output, call }) => {
      const effect = this.#model.effect!(input, output);
      return call <= observer.return && effect?.kind === 'write' && equal(effect.state, state);
    });
  }

  /**
   * Drops operations that cannot lead to a state observed in the candidate counterexample, if the model's hints allow.
   * `rejects` are the candidate's failed cas operations. The state changes that may have caused those failures,
   * `changes`, are never dropped.
   */
  #keepRelevant(
    keptIds: ReadonlySet<number>,
    rejects: readonly Operation<I, O>[],
    changes: readonly Operation<I, O>[],
    budget: Budget,
  ): readonly Operation<I, O>[] {
    const { operations } = this.#violation;
    const observers = new Set([...keptIds, ...changes.map(({ id }) => id)]);
    for (const { id } of rejects) observers.delete(id);
    const relevantOperations = reducedHistory(this.#model, operations, observers, budget);
    if (relevantOperations === undefined) return operations;
    const ids = new Set([...relevantOperations, ...rejects].map(({ id }) => id));
    return operations.filter(({ id }) => ids.has(id));
  }

  /**
   * Returns the operations to show as context: those that make `neededOperations` legal when any one member is removed, plus
   * those that make everything legal except the operation at which the check failed. That operation is then the only
   * illegal one among the displayed operations.
   */
  #contextOperations(neededOperations: readonly Operation<I, O>[]): readonly Operation<I, O>[] {
    if (neededOperations.length < 2 || neededOperations.length > MAX_CONTEXT_OPERATIONS) return [];
    // A read of a large collection gets no context, because the context would have to include the insertion of every element.
    const events = neededOperations.map(({ input, output }) => this.#model.collection?.event(input, output));
    const isLong = (event: CollectionEvent | undefined): boolean =>
      event?.kind === 'whole' && event.elements.length > 2 * MAX_CONTEXT_OPERATIONS;
    if (events.some(isLong)) return [];

    const { blockedOperation } = this.#violation;
    const others = new Set<Operation<I, O>>();
    const explain = (candidates: readonly Operation<I, O>[]): void => {
      for (const other of this.#findExplainingOperations(candidates) ?? []) others.add(other);
    };
    for (const one of neededOperations)
      if (one !== blockedOperation) explain(neededOperations.filter((operation) => operation !== one));
    explain([...neededOperations.filter((operation) => operation !== blockedOperation), ...others]);
    // By itself, a failed cas fits the initial state. Only the write of its expected value calls for a rival.
    if (this.#model.effect?.(blockedOperation.input, blockedOperation.output)?.kind === 'reject')
      for (const one of neededOperations)
        if (one !== blockedOperation)
          explain([...neededOperations.filter((operation) => operation !== one), ...others]);
    return others.size > MAX_CONTEXT_OPERATIONS ? [] : [...others];
  }
}

/** Groups operations by element, so that operations on one element are removed together. */
function groupByElement<I, O>(
  { event }: Collection<I, O>,
  operations: readonly Operation<I, O>[],
): readonly Operation<I, O>[] {
  const groups = new Map<ElementKey | undefined, Operation<I, O>[]>();
  for (const operation of operations) {
    const operationEvent = event(operation.input, operation.output);
    const element = operationEvent && 'element' in operationEvent ? operationEvent.element : undefined;
    const group = groups.get(element);
    if (group) group.push(operation);
    else groups.set(element, [operation]);
  }
  return [...groups.values()].flat();
}
