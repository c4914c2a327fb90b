/**
 * Lookahead that determines which states a remaining operation can still distinguish.
 *
 * An *observer* of a state is an operation whose behavior depends on that state: a read of the state, a cas from the
 * state, or a failed cas that expected the state. A state whose observers have all returned is *dead*. Any two dead
 * states allow the same futures: each remaining operation is legal in both or in neither, and leads from both to the
 * same state or to dead states. So the search may treat all dead states as one.
 *
 *     w(1) ok · w(2) ok · w(3) ok · r → 3      after w(2), it is irrelevant whether w(1) or w(2) came last
 *
 * A state is also observed through the states that it can become. A read of `ab` observes `a`, because an append of `b`
 * may come in between. `Model.lineage` lists such earlier states. Likewise, a cas from 1 to 2 of unknown outcome makes
 * a read of 2 an observer of 1.
 */
import type { Budget } from '../budget.ts';
import type { OperationClasses } from './classes.ts';
import { UNKNOWN_CAS, CAS, READ, FAILED_CAS, UPDATE } from '../structures/kinds.ts';
import type { Model } from '../model.ts';
import type { StateTable } from '../structures/states.ts';

const NEVER_OBSERVED = -1;
const NO_PARENT = -1;

/** An operation's class, and the positions of its call and return among the events. */
export interface ObservedOperations {
  readonly count: number;
  readonly classOf: Int32Array;
  /** The slot of each operation; negative for an operation of unknown outcome. */
  readonly slotOf: Int32Array;
  readonly calledAt: Int32Array;
  readonly returnedAt: Int32Array;
}

export class ObservationHorizon<S, I, O> {
  /** For each state, the first call and the last return among the operations that observe the state. */
  readonly firstCallByState: number[] = [];
  readonly lastReturnByState: number[] = [];
  /** For each state, the last return of a failed cas that expected the state. */
  readonly lastFailedCasByState: number[] = [];
  /** The maximum of `lastFailedCasByState` over all states. */
  latestFailedCas = NEVER_OBSERVED;
  /** True if the history has operations such as append and the model lists a state's predecessors (`lineage`). */
  readonly hasTraceableUpdates: boolean;
  readonly #parent: number[] = [];
  #leaves: readonly number[] | undefined;
  readonly #states: StateTable<S>;
  readonly #lineage: ((state: S) => Iterable<S>) | undefined;
  readonly #budget: Budget;

  constructor(
    model: Model<S, I, O>,
    states: StateTable<S>,
    classes: OperationClasses<S, I, O>,
    operations: ObservedOperations,
    budget: Budget,
  ) {
    this.#states = states;
    this.#budget = budget;
    this.#lineage = classes.kind.includes(UPDATE) ? model.lineage?.bind(model) : undefined;
    this.hasTraceableUpdates = this.#lineage !== undefined;
    for (let i = 0; i < operations.count; i++) {
      const classNumber = operations.classOf[i]!;
      const kind = classes.kind[classNumber];
      if (kind !== READ && kind !== FAILED_CAS && kind !== CAS) continue;
      const state = classes.from[classNumber]!;
      const returned = operations.returnedAt[i]!;
      this.#recordObservation(state, operations.calledAt[i]!, returned);
      if (kind === FAILED_CAS) this.#recordFailedCas(state, returned);
    }
    this.#propagateThroughUnknownCas(classes);
  }

  /** Returns the event position of the last return of an operation that observes the state, or -1. */
  lastObservingReturnOf(state: number): number {
    return this.lastReturnByState[state] ?? NEVER_OBSERVED;
  }

  firstObservingCallOf(state: number): number {
    return this.firstCallByState[state] ?? Infinity;
  }

  lastFailedCasForState(state: number): number {
    return this.lastFailedCasByState[state] ?? NEVER_OBSERVED;
  }

  /** Returns the state from which one append-like operation leads to `state`, or -1 if none is known. */
  parentOf(state: number): number {
    return this.#parent[state] ?? NO_PARENT;
  }

  /** Returns the first call and last return among observers of states matching `predicate`. `last` is -1 if there are none. */
  observationRange(predicate: (state: S) => boolean): { first: number; last: number } {
    const window = { first: Infinity, last: NEVER_OBSERVED };
    for (const state of this.#maximalStates()) {
      if (!predicate(this.#states.get(state))) continue;
      // An observer of a state also observes the state's ancestors, so the earliest matching ancestor is observed for
      // longest.
      let earliest = state;
      for (let at = this.parentOf(state); at >= 0 && predicate(this.#states.get(at)); at = this.parentOf(at))
        earliest = at;
      window.first = Math.min(window.first, this.firstObservingCallOf(earliest));
      window.last = Math.max(window.last, this.lastObservingReturnOf(earliest));
      this.#budget.tick();
    }
    return window;
  }

  /** Returns the observed states from which no other observed state is derived by operations such as append. */
  #maximalStates(): readonly number[] {
    if (this.#leaves === undefined) {
      const hasChild = new Set(this.#parent);
      this.#leaves = [...this.lastReturnByState.keys()].filter(
        (state) => this.lastObservingReturnOf(state) !== NEVER_OBSERVED && !hasChild.has(state),
      );
    }
    return this.#leaves;
  }

  #recordObservation(state: number, called: number, returned: number): void {
    this.#grow();
    if (this.#lineage && this.#parent[state] === undefined) this.#numberAncestors(state);
    for (let at = state; at !== NO_PARENT; at = this.#parent[at] ?? NO_PARENT) {
      // An observer of a state also observes the state's ancestors. If this state's interval already covers the
      // observer, so do theirs.
      if (this.firstObservingCallOf(at) <= called && this.lastObservingReturnOf(at) >= returned) return;
      this.firstCallByState[at] = Math.min(this.firstObservingCallOf(at), called);
      this.lastReturnByState[at] = Math.max(this.lastObservingReturnOf(at), returned);
      this.#budget.tick();
    }
  }

  /**
   * Numbers the earlier states from which appends derived `state`, and links each to its predecessor. Stops at the
   * first state seen before.
   */
  #numberAncestors(state: number): void {
    let child = NO_PARENT;
    for (const ancestor of this.#lineage!(this.#states.get(state))) {
      this.#budget.tick();
      const id = this.#states.intern(ancestor);
      if (child !== NO_PARENT) this.#parent[child] = id;
      if (this.#parent[id] !== undefined) return;
      child = id;
    }
    if (child !== NO_PARENT) this.#parent[child] = NO_PARENT;
    this.#grow();
  }

  #grow(): void {
    while (this.lastReturnByState.length < this.#states.size) {
      this.firstCallByState.push(Infinity);
      this.lastReturnByState.push(NEVER_OBSERVED);
      this.lastFailedCasByState.push(NEVER_OBSERVED);
    }
  }

  #recordFailedCas(state: number, returned: number): void {
    this.lastFailedCasByState[state] = Math.max(this.lastFailedCasForState(state), returned);
    this.latestFailedCas = Math.max(this.latestFailedCas, returned);
  }

  #propagateThroughUnknownCas(classes: OperationClasses<S, I, O>): void {
    const attempts = [...classes.kind.keys()].filter(
      (classNumber) => classes.kind[classNumber] === UNKNOWN_CAS,
    );
    for (let hasChanged = true; hasChanged;) {
      hasChanged = false;
      for (const classNumber of attempts) {
        const from = classes.from[classNumber]!;
        const to = classes.to[classNumber]!;
        if (this.lastObservingReturnOf(to) === NEVER_OBSERVED) continue;
        if (
          this.firstObservingCallOf(from) <= this.firstObservingCallOf(to) &&
          this.lastObservingReturnOf(from) >= this.lastObservingReturnOf(to)
        )
          continue;
        this.#recordObservation(from, this.firstObservingCallOf(to), this.lastObservingReturnOf(to));
        hasChanged = true;
      }
    }
  }
}
