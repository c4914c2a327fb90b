/**
 * Computes the configurations that are possible just after an operation returns, from one configuration just before. A
 * configuration is a state of the object plus a record of which pending operations are already linearized.
 *
 * Operations are linearized just in time (Lowe, "Testing for linearizability", 2017): only at a return, in a batch that
 * ends with the returning operation. Nothing is assumed about future results. Within a batch:
 *
 * - A read-only operation is linearized as soon as it is legal. Any other operation that leaves the current state
 *   unchanged is marked `MAYBE_LINEARIZED`: it may later count as linearized or as still pending.
 * - An operation that is legal in every state is not tried if its effect would be overwritten unobserved. It can be
 *   placed just before the overwriting write instead, or omitted if its outcome is unknown.
 * - Other operations are tried if they lead toward a state that a pending read returned or a pending compare-and-set
 *   (cas) expects. The path may include appends (`Model.lineage`) and cas operations of unknown outcome.
 * - Every operation is tried if the returning operation depends on the state in another way, as a failed cas or an
 *   append does, or if the model declares no effect for some operation.
 */
import { UNKNOWN_CAS, CAS, OPAQUE, PURE, READ, FAILED_CAS, UPDATE, WRITE } from '../structures/kinds.ts';
import type { Model } from '../model.ts';
import type { Action } from './action.ts';
import {
  Configuration,
  countClassUses,
  LINEARIZED,
  MAYBE_LINEARIZED,
  padWithPending,
  PENDING,
  addUsedUnknownClass,
} from './configuration.ts';
import { coversConfiguration, type ComparisonContext, type OpenOperations } from './frontier.ts';
import type { OnlineOperation } from './operation.ts';
import type { State, StatePool } from './state-pool.ts';
import type { UnknownClass, UnknownOperations } from './unknown.ts';

/** Callback that receives a configuration and returns true to stop the expansion. */
export type ConfigurationVisitor<S> = (configuration: Configuration<S>) => boolean;

/** For the search's work limit, 2 ** COMPARED_PER_STEP comparisons between configurations count as one step. */
export const LOG2_COMPARISONS_PER_STEP = 4;

export class Expansion<S, I> {
  readonly #model: Pick<Model<S>, 'lineage'>;
  readonly #states: StatePool<S>;
  readonly #openOperations: OpenOperations<S, I>;
  readonly #unknownOperations: UnknownOperations<S>;
  #deadline!: OnlineOperation<S, I>;
  #comparisonContext!: ComparisonContext<S, I>;
  #isExact = false;
  #visit!: ConfigurationVisitor<S>;
  #enteredConfigurations: Configuration<S>[] = [];
  #remainingSteps = 0;
  /**
   * The states that the search tries to reach, because they can make a pending read or compare-and-set legal. If `#isAnyStateUseful`
   * is set, the search tries all other states too.
   */
  #targetStates = new Set<State<S>>();
  #predecessorStateBuckets: ReadonlySet<unknown> | undefined;
  #isAnyStateUseful = false;
  #isAnyLiveStateUseful = false;

  constructor(
    model: Pick<Model<S>, 'lineage'>,
    states: StatePool<S>,
    openOperations: OpenOperations<S, I>,
    unknownOperations: UnknownOperations<S>,
  ) {
    this.#model = model;
    this.#states = states;
    this.#openOperations = openOperations;
    this.#unknownOperations = unknownOperations;
  }

  /**
   * Calls `take` with each configuration that can follow `from` once the operation `deadline` has returned, most
   * promising first. Some of these configurations may be redundant. Returns false if the search needed more than
   * `steps` steps. Unless `isExact` is set, configurations that are expensive to find may be skipped.
   */
  run(
    from: Configuration<S>,
    deadline: OnlineOperation<S, I>,
    moment: ComparisonContext<S, I>,
    { steps, isExact }: { readonly steps: number; readonly isExact: boolean },
    take: ConfigurationVisitor<S>,
  ): boolean {
    this.#deadline = deadline;
    this.#comparisonContext = moment;
    this.#isExact = isExact;
    this.#visit = take;
    this.#remainingSteps = steps;
    this.#enteredConfigurations = [];
    this.#searchFrom(from);
    return this.#remainingSteps >= 0;
  }

  /** The number of search steps that the last `run` left unused. */
  get unusedSteps(): number {
    return Math.max(0, this.#remainingSteps);
  }

  /**
   * Searches depth-first from `from` for ways to linearize the returning operation. Returns true if the callback or the
   * step limit stopped the search.
   */
  #searchFrom(from: Configuration<S>): boolean {
    const { slot, action } = this.#deadline;
    const mark = from.slots[slot] ?? PENDING;
    if (mark === LINEARIZED) return this.#visit(from.copyWithSlotStatus(slot, PENDING));
    const next = action!.isPure ? undefined : action!.nextState(from.state);
    if (next) {
      const successor = this.#linearize(from, action!, next, slot, undefined);
      if (this.#visit(successor.copyWithSlotStatus(slot, PENDING))) return true;
    }
    if (mark === MAYBE_LINEARIZED && (action!.kind !== WRITE || next !== from.state)) {
      if (this.#visit(from.copyWithSlotStatus(slot, PENDING))) return true;
    }
    this.#findTargetStates(from);
    if (!this.#isAnyStateUseful && !this.#isAnyLiveStateUseful && this.#targetStates.size === 0) return false;
    if (
      this.#enteredConfigurations.some((other) => coversConfiguration(this.#comparisonContext, other, from))
    )
      return false;
    this.#remainingSteps -= 1 + (this.#enteredConfigurations.length >> LOG2_COMPARISONS_PER_STEP);
    if (this.#remainingSteps < 0) return true;
    this.#enteredConfigurations.push(from);
    // The candidates are linearized before the returning operation, so that operation can no longer count as already
    // linearized.
    const before = mark === MAYBE_LINEARIZED ? from.copyWithSlotStatus(slot, PENDING) : from;
    return this.#successors(before).some((candidate) => this.#searchFrom(candidate));
  }

  #successors(from: Configuration<S>): Configuration<S>[] {
    const configurations: Configuration<S>[] = [];
    this.#openOperations.forEach((operation, slot) => {
      if (!operation?.action || operation.action.isPure || operation === this.#deadline) return;
      if (from.slots[slot] === LINEARIZED) return;
      const next = operation.action.nextState(from.state);
      if (!next || !this.#isUsefulStep(from, operation.action, next, slot)) return;
      configurations.push(this.#linearize(from, operation.action, next, slot, undefined));
    });
    for (const one of this.#unknownCandidates()) {
      if (configurations.length > this.#remainingSteps) {
        // An exhaustive search must not skip candidates, so report that the step limit was exceeded.
        if (this.#isExact) this.#remainingSteps = -1;
        break;
      }
      this.#tryUnknown(from, one, configurations);
    }
    return configurations;
  }

  *#unknownCandidates(): Iterable<UnknownClass<S>> {
    const unknown = this.#unknownOperations;
    if (this.#isAnyStateUseful) yield* unknown.allClasses();
    else if (this.#isAnyLiveStateUseful || this.#predecessorStateBuckets) {
      yield* unknown.writeClasses();
      yield* unknown.casClasses();
      const contributingUnknowns = new Set<UnknownClass<S>>();
      for (const state of this.#targetStates)
        for (const one of unknown.groupsContributingTo(state)) contributingUnknowns.add(one);
      if (this.#isAnyLiveStateUseful)
        for (const one of this.#comparisonContext.lookahead!.contributingUnknowns())
          contributingUnknowns.add(one);
      yield* contributingUnknowns;
    } else {
      for (const state of this.#targetStates) {
        const writer = unknown.writeClassForState(state);
        if (writer) yield writer;
        yield* unknown.casClassesForNewState(state);
      }
    }
  }

  #tryUnknown(from: Configuration<S>, one: UnknownClass<S>, configurations: Configuration<S>[]): void {
    const next = one.action.nextState(from.state);
    if (!next || !this.#isUsefulStep(from, one.action, next, -1)) return;
    if (countClassUses(from.usedUnknowns, one) >= one.calledCount) return;
    configurations.push(this.#linearize(from, one.action, next, -1, one));
  }

  #isUsefulStep(from: Configuration<S>, { kind }: Action<S>, next: State<S>, slot: number): boolean {
    // An operation that leaves the state unchanged can already count as linearized. Applying it helps only if it is a
    // write, because other pending operations can then be placed just before the write and be overwritten.
    if (next === from.state && (kind !== WRITE || !this.#wouldOverwritePending(from, slot))) return false;
    if (this.#isAnyStateUseful || kind === CAS || this.#targetStates.has(next)) return true;
    if (this.#isAnyLiveStateUseful && !this.#isDead(next, from.slots)) return true;
    return this.#predecessorStateBuckets?.has(this.#states.bucketOf(next.value)) === true;
  }

  #wouldOverwritePending({ slots }: Configuration<S>, slot: number): boolean {
    return this.#openOperations.some((operation, other) => {
      if (!operation?.action || other === slot || operation === this.#deadline) return false;
      return (
        (slots[other] ?? PENDING) === PENDING && this.#canLinearizeBeforeWrite(operation, operation.action)
      );
    });
  }

  #linearize(
    from: Configuration<S>,
    action: Action<S>,
    state: State<S>,
    slot: number,
    unknownClass: UnknownClass<S> | undefined,
  ): Configuration<S> {
    const slots = padWithPending(from.slots, this.#openOperations.length);
    if (slot >= 0) slots[slot] = LINEARIZED;
    const hides = action.kind === WRITE;
    for (let other = 0; other < slots.length; other++) {
      if (slots[other] !== PENDING) continue;
      const operation = this.#openOperations[other];
      const waiting = operation?.action;
      if (!waiting) continue;
      if (waiting.isPure) {
        if (waiting.nextState(state)) slots[other] = LINEARIZED;
      } else if (hides && operation !== this.#deadline && this.#canLinearizeBeforeWrite(operation, waiting)) {
        slots[other] = MAYBE_LINEARIZED;
      } else if (waiting.nextState(state) === state) slots[other] = MAYBE_LINEARIZED;
    }
    const { at } = this.#comparisonContext;
    const path = state === from.state ? from.path : { state, at, previous: from.path };
    const usedUnknowns = unknownClass
      ? addUsedUnknownClass(from.usedUnknowns, unknownClass)
      : from.usedUnknowns;
    return new Configuration(slots, usedUnknowns, path, this.#isDead(state, slots));
  }

  #isDead(state: State<S>, slots: readonly number[]): boolean {
    const { lookahead, at } = this.#comparisonContext;
    return lookahead?.isDead(state, slots, at, at) === true;
  }

  /**
   * Returns whether a pending operation can be linearized just before a write, which overwrites its effect. The
   * operation must be legal in every state. A compare-and-set that is still running does not qualify, because its
   * result may reveal the state that it found.
   */
  #canLinearizeBeforeWrite({ status }: OnlineOperation<S, I>, action: Action<S>): boolean {
    return action.isAlwaysLegal && (action.kind !== UNKNOWN_CAS || status !== 'open');
  }

  #findTargetStates({ slots, state }: Configuration<S>): void {
    const targetStates = this.#targetStates;
    targetStates.clear();
    this.#isAnyStateUseful = false;
    this.#isAnyLiveStateUseful = false;
    let updates = this.#unknownOperations.hasOtherClasses;
    for (let slot = 0; slot < this.#openOperations.length; slot++) {
      const operation = this.#openOperations[slot];
      const action = operation?.action;
      if (!action || (slots[slot] ?? PENDING) === LINEARIZED) continue;
      const isDeadline = operation === this.#deadline;
      switch (action.kind) {
        case READ:
        case CAS:
          // Try to reach the required state even if the operation is legal now, because a path that leaves the state
          // and comes back may linearize more operations.
          targetStates.add(action.from!);
          break;
        case FAILED_CAS:
          // A failed compare-and-set is legal in every state but the one it expected, so any state change may help. No
          // extra change is needed if the returning operation itself changes the state.
          if (isDeadline || this.#deadline.action!.nextState(state) === state) this.#isAnyStateUseful = true;
          break;
        case PURE:
        case OPAQUE:
          this.#isAnyStateUseful = true;
          break;
        case UPDATE:
          updates = true;
          if (isDeadline) this.#addUpdateTargets(state, action);
          break;
        case UNKNOWN_CAS:
          if (isDeadline) this.#isAnyStateUseful = true;
          break;
      }
    }
    this.#predecessorStateBuckets = undefined;
    if (this.#isAnyStateUseful || (targetStates.size === 0 && !this.#isAnyLiveStateUseful)) return;
    for (const { action } of this.#unknownOperations.otherGroups())
      if (action.kind === OPAQUE) this.#isAnyStateUseful = true;
    if (!updates) this.#extendTargets();
    else if (this.#model.lineage) this.#extendTargetsByLineage(this.#model.lineage.bind(this.#model));
    else this.#isAnyStateUseful = true;
  }

  /**
   * Widens an exhaustive search when the returning operation derives its new state from the previous state, as an
   * append does. The search then tries every previous state or, if lookahead shows that this is enough, only the states
   * that some operation will observe.
   */
  #addUpdateTargets(state: State<S>, action: Action<S>): void {
    if (!this.#isExact) return;
    const { lookahead, at } = this.#comparisonContext;
    const next = action.nextState(state);
    if (next && lookahead?.subsumesDeadState(next, at)) this.#isAnyLiveStateUseful = true;
    else this.#isAnyStateUseful = true;
  }

  /**
   * Extends the set of states that the search tries to reach (`#targetStates`). If a compare-and-set of unknown outcome would
   * write a state in the set, the state that it expects is added too.
   */
  #extendTargets(): void {
    const targetStates = this.#targetStates;
    // Set iteration also visits the entries that are added during the loop.
    for (const state of targetStates) {
      for (const { action } of this.#unknownOperations.casClassesForNewState(state))
        targetStates.add(action.from!);
      for (const operation of this.#openOperations) {
        const action = operation?.action;
        if (action?.kind === UNKNOWN_CAS && action.to === state) targetStates.add(action.from!);
      }
    }
  }

  /**
   * Extends the set of states that the search tries to reach, for histories with operations such as append. Records in
   * `#predecessorStateBuckets` the earlier states from which appends can lead to a state in `#targetStates`. If a
   * compare-and-set of unknown outcome would write such an earlier state, the state that it expects is added to
   * `#targetStates`.
   */
  #extendTargetsByLineage(lineage: (state: S) => Iterable<S>): void {
    const targetStates = this.#targetStates;
    const origins = new Set<unknown>();
    const attempts = [...this.#unknownOperations.casClasses()].map(({ action }) => action);
    for (const operation of this.#openOperations)
      if (operation?.action?.kind === UNKNOWN_CAS) attempts.push(operation.action);
    // Set iteration also visits the entries that are added during the loop.
    for (const state of targetStates) {
      for (const origin of lineage(state.value)) origins.add(this.#states.bucketOf(origin));
      for (const { from, to } of attempts)
        if (origins.has(this.#states.bucketOf(to!.value))) targetStates.add(from!);
    }
    this.#predecessorStateBuckets = origins;
  }
}
