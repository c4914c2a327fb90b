/**
 * Searches for one order of operations that respects each process's order and every object's model. The search is exact
 * and depth-first, over process positions and object states. The problem is NP-complete (Gibbons & Korach, "Testing
 * shared memories", 1997), so the search gives up at a limit.
 *
 * Optimizations, and why they miss no order:
 * - A legal read-only operation is taken immediately, since it can be moved to the front of any remaining order.
 * - A write is taken immediately if no operation needs its value or the value it overwrites, since no remaining
 *   operation can notice. This is disabled while an operation remains that depends on more than one state, such as
 *   a failed cas or an append.
 * - A state is not left while an operation still needs it and no remaining operation can restore it.
 * - Visited configurations are cached and compared exactly.
 * - Updates are tried in completion order, which is usually close to correct.
 *
 * An operation of unknown outcome is the last of its process and may be omitted.
 */
import { ILLEGAL, type Effect, type Model, type Operation } from 'porcupine-ts';
import { StateInterner } from './sequential-states.ts';

export interface ObjectOperation extends Operation {
  /** The 0-based index of the object. */
  readonly object: number;
}

export interface SearchLimits {
  /** The deadline, as a `performance.now()` value. */
  readonly deadline: number;
  /** The maximum number of cached configurations. */
  readonly configurations: number;
}

export type SearchResult = { readonly configurations: number } & (
  | { readonly kind: 'explained'; readonly order: readonly ObjectOperation[] }
  | ({ readonly kind: 'inexplicable' } & FurthestPoint)
  | ({ readonly kind: 'undecided'; readonly reason: string } & FurthestPoint)
);

/** The furthest point that the search reached. */
export interface FurthestPoint {
  /** An operation that needs a state that no operation produces, so that no search was necessary. */
  readonly impossibleOperation?: ObjectOperation;
  readonly longestOrder: readonly ObjectOperation[];
  /** The next operation of each process. */
  readonly blockedOperations: readonly ObjectOperation[];
  /** The state of each object after `longestOrder`. */
  readonly states: readonly unknown[];
}

interface SearchOperation {
  readonly operation: ObjectOperation;
  readonly process: number;
  readonly isKnown: boolean;
  /** Whether the operation is read-only. */
  readonly isPure: boolean;
  /** The number of the required state, or -1 if there is no single such state. */
  readonly requiredState: number;
  /** The number of the resulting state, -1 if the state is unchanged, or `ANY_STATE` if unknown. */
  readonly producedState: number;
  readonly kind: Effect<unknown>['kind'] | undefined;
}

/** A search node. Its positions and states are never modified. */
interface Configuration {
  readonly positions: readonly number[];
  readonly states: readonly number[];
  /** Length of the order that led here. */
  readonly orderLength: number;
  readonly candidates: readonly SearchOperation[];
  triedCount: number;
}

const NO_INDEX = -1;
const ANY_STATE = -2;
const STEPS_PER_CLOCK_READ = 256;

export function findOrder(
  model: Model,
  processes: readonly (readonly ObjectOperation[])[],
  objects: number,
  limits: SearchLimits,
): SearchResult {
  return new Search(model, processes, objects, limits).run();
}

class Search {
  readonly #model: Model;
  readonly #limits: SearchLimits;
  readonly #states: StateInterner;
  readonly #initialState: number;
  readonly #processes: readonly (readonly SearchOperation[])[];
  readonly #objects: readonly StateDemand[];
  readonly #visitedConfigurations = new Set<string>();
  readonly #order: SearchOperation[] = [];
  #knownCount: number;
  #longestOrder: readonly SearchOperation[] = [];
  #currentConfiguration: Pick<Configuration, 'positions' | 'states'>;

  constructor(
    model: Model,
    processes: readonly (readonly ObjectOperation[])[],
    objects: number,
    limits: SearchLimits,
  ) {
    this.#model = model;
    this.#limits = limits;
    this.#states = new StateInterner(model);
    this.#initialState = this.#states.intern(model.init());
    this.#processes = processes.map((operations, process) =>
      operations.map((operation) => this.#toSearchOperation(operation, process)),
    );
    this.#objects = Array.from({ length: objects }, () => new StateDemand());
    for (const step of this.#processes.flat()) this.#objects[step.operation.object]!.add(step);
    this.#knownCount = this.#processes.flat().filter(({ isKnown }) => isKnown).length;
    this.#currentConfiguration = {
      positions: this.#processes.map(() => 0),
      states: Array.from({ length: objects }, () => this.#initialState),
    };
  }

  run(): SearchResult {
    const impossibleOperation = this.#impossibleOperation();
    if (impossibleOperation) return { ...this.#furthestPoint('inexplicable'), impossibleOperation };
    const stack: Configuration[] = [];
    const { positions, states } = this.#currentConfiguration;
    let entered = this.#takeForcedSteps(positions, states);
    for (let steps = 0; ; steps++) {
      if (entered !== undefined) {
        if (this.#knownCount === 0) {
          const order = this.#order.map(({ operation }) => operation);
          return { kind: 'explained', order, configurations: this.#visitedConfigurations.size };
        }
        stack.push(entered);
        entered = undefined;
      }
      const reason = this.#exceededLimit(steps);
      if (reason !== undefined) return { ...this.#furthestPoint('undecided'), kind: 'undecided', reason };
      const top = stack.at(-1);
      if (top === undefined) return this.#furthestPoint('inexplicable');
      const step = top.candidates[top.triedCount++];
      if (step === undefined) {
        stack.pop();
        this.#undoSteps(stack.at(-1)?.orderLength ?? 0);
        continue;
      }
      entered = this.#tryStep(top, step);
      if (entered === undefined) this.#undoSteps(top.orderLength);
    }
  }

  #impossibleOperation(): ObjectOperation | undefined {
    const steps = this.#processes
      .flat()
      .filter(({ isKnown, requiredState }) => isKnown && requiredState !== this.#initialState);
    return steps.find(({ operation, requiredState }) =>
      this.#objects[operation.object]!.isUnsatisfiable(requiredState),
    )?.operation;
  }

  #tryStep(from: Configuration, step: SearchOperation): Configuration | undefined {
    const { object } = step.operation;
    const before = from.states[object]!;
    const after = this.#stateAfter(before, step);
    if (after === NO_INDEX || (after === before && !step.isKnown)) return undefined;
    this.#applyStep(step);
    if (after !== before && this.#objects[object]!.isUnsatisfiable(before)) return undefined;
    const positions = from.positions.with(step.process, from.positions[step.process]! + 1);
    return this.#takeForcedSteps(positions, from.states.with(object, after));
  }

  /** Takes all steps that need no choice. Returns undefined if the resulting configuration was already visited. */
  #takeForcedSteps(from: readonly number[], before: readonly number[]): Configuration | undefined {
    const positions = [...from];
    const states = [...before];
    for (let progress = true; progress;) {
      progress = false;
      for (const [process, steps] of this.#processes.entries()) {
        let step = steps[positions[process]!];
        while (step && this.#canRunNow(step, states[step.operation.object]!)) {
          const { object } = step.operation;
          states[object] = this.#stateAfter(states[object]!, step);
          this.#applyStep(step);
          positions[process]!++;
          step = steps[positions[process]!];
          progress = true;
        }
      }
    }
    const heads = this.#processes.map((steps, process) => steps[positions[process]!]);
    const candidates = heads.filter((step): step is SearchOperation => step !== undefined && !step.isPure);
    const name = `${positions.join()};${states.join()}`;
    if (this.#visitedConfigurations.has(name)) return undefined;
    this.#visitedConfigurations.add(name);
    if (this.#order.length > this.#longestOrder.length) {
      this.#longestOrder = [...this.#order];
      this.#currentConfiguration = { positions, states };
    }
    candidates.sort((a, b) => returnTimeOf(a) - returnTimeOf(b) || a.operation.call - b.operation.call);
    return { positions, states, orderLength: this.#order.length, candidates, triedCount: 0 };
  }

  #canRunNow(step: SearchOperation, state: number): boolean {
    if (step.isPure) return this.#stateAfter(state, step) !== NO_INDEX;
    return (
      step.kind === 'write' &&
      step.isKnown &&
      this.#objects[step.operation.object]!.areIndistinguishable(state, step.producedState)
    );
  }

  #applyStep(step: SearchOperation): void {
    this.#order.push(step);
    this.#objects[step.operation.object]!.remove(step);
    if (step.isKnown) this.#knownCount--;
  }

  #undoSteps(length: number): void {
    while (this.#order.length > length) {
      const step = this.#order.pop()!;
      this.#objects[step.operation.object]!.add(step);
      if (step.isKnown) this.#knownCount++;
    }
  }

  #stateAfter(state: number, { operation }: SearchOperation): number {
    const after = this.#model.step(this.#states.getState(state), operation.input, operation.output);
    return after === ILLEGAL ? NO_INDEX : this.#states.intern(after);
  }

  #toSearchOperation(operation: ObjectOperation, process: number): SearchOperation {
    const { input, output } = operation;
    const effect = this.#model.effect?.(input, output);
    const isPure = changesNothing(this.#model, operation);
    return {
      operation,
      process,
      isKnown: operation.return !== Infinity,
      isPure,
      requiredState: this.#requiredState(effect),
      producedState: isPure ? NO_INDEX : this.#producedState(effect),
      kind: effect?.kind,
    };
  }

  #requiredState(effect: Effect<unknown> | undefined): number {
    if (effect?.kind === 'read') return this.#states.intern(effect.state);
    return effect?.kind === 'cas' ? this.#states.intern(effect.from) : NO_INDEX;
  }

  #producedState(effect: Effect<unknown> | undefined): number {
    if (effect?.kind === 'write') return this.#states.intern(effect.state);
    return effect?.kind === 'cas' || effect?.kind === 'attempt' ? this.#states.intern(effect.to) : ANY_STATE;
  }

  #exceededLimit(steps: number): string | undefined {
    const { deadline, configurations } = this.#limits;
    if (this.#visitedConfigurations.size > configurations)
      return `the search stopped after ${configurations} configurations`;
    if (steps % STEPS_PER_CLOCK_READ === 0 && performance.now() > deadline) return 'the search timed out';
    return undefined;
  }

  #furthestPoint<Kind extends 'inexplicable' | 'undecided'>(
    kind: Kind,
  ): FurthestPoint & { kind: Kind; configurations: number } {
    const { positions, states } = this.#currentConfiguration;
    const heads = this.#processes.map((steps, process) => steps[positions[process]!]);
    return {
      kind,
      longestOrder: this.#longestOrder.map(({ operation }) => operation),
      blockedOperations: heads.filter((step) => step?.isKnown).map((step) => step!.operation),
      states: states.map((state) => this.#states.getState(state)),
      configurations: this.#visitedConfigurations.size,
    };
  }
}

/** Counts, for one object, the remaining operations that need or produce each state. */
class StateDemand {
  readonly #neededCounts = new Map<number, number>();
  readonly #producerCounts = new Map<number, number>();
  /** The number of operations that depend on more than one state. */
  #multiStateCount = 0;

  add(step: SearchOperation): void {
    this.#adjustDemand(step, 1);
  }

  remove(step: SearchOperation): void {
    this.#adjustDemand(step, -1);
  }

  /** Whether an operation still needs this state although no remaining operation produces it. */
  isUnsatisfiable(state: number): boolean {
    const makers = (this.#producerCounts.get(state) ?? 0) + (this.#producerCounts.get(ANY_STATE) ?? 0);
    return (this.#neededCounts.get(state) ?? 0) > 0 && makers === 0;
  }

  /** Whether no remaining operation can distinguish the two states. */
  areIndistinguishable(a: number, b: number): boolean {
    return this.#multiStateCount === 0 && !this.#neededCounts.get(a) && !this.#neededCounts.get(b);
  }

  #adjustDemand({ isKnown, requiredState, producedState, kind }: SearchOperation, delta: 1 | -1): void {
    if (!hasSingleTransition(kind)) this.#multiStateCount += delta;
    if (requiredState !== NO_INDEX && isKnown)
      this.#neededCounts.set(requiredState, (this.#neededCounts.get(requiredState) ?? 0) + delta);
    if (producedState !== NO_INDEX)
      this.#producerCounts.set(producedState, (this.#producerCounts.get(producedState) ?? 0) + delta);
  }
}

/** Whether an operation needs at most one state and produces at most one. */
function hasSingleTransition(kind: SearchOperation['kind']): boolean {
  return kind === 'noop' || kind === 'read' || kind === 'write' || kind === 'cas';
}

/** Whether the operation leaves every state unchanged in which it is legal. */
export function changesNothing(
  model: Model,
  { input, output }: Pick<ObjectOperation, 'input' | 'output'>,
): boolean {
  const kind = model.effect?.(input, output)?.kind;
  return kind === 'noop' || kind === 'read' || kind === 'reject' || model.pure?.(input, output) === true;
}

function returnTimeOf({ operation }: SearchOperation): number {
  return operation.return;
}
