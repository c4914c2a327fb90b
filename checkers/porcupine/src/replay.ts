/**
 * Builds a linearization of each partition while its operations are recorded. An operation is appended if its step is
 * legal. Otherwise the last few operations are reordered (`counterexample/reorder.ts`), or the operation waits for a write that has not
 * returned yet. That succeeds if few operations overlap on one key, and the partition then needs neither rows nor a
 * search. A failure proves nothing.
 *
 * Every operation enters a linearization through `#append`, which checks it against the model and against real time.
 */
import { ILLEGAL, type Illegal, type Model, type Operation, type Operations } from './model.ts';
import { reorder, type StepBudget } from './counterexample/reorder.ts';

/**
 * `REORDER_WINDOW` is the maximum number of operations that are reordered, and must be a power of two. `MAX_WAITING_OPERATIONS` is the
 * maximum number of operations that wait for a place in the linearization.
 */
const REORDER_WINDOW = 8;
const MAX_WAITING_OPERATIONS = 6;
/** Reordering may call the model this often per operation, plus an initial allowance. */
const STEP_BUDGET_PER_OPERATION = 4;
const INITIAL_STEP_BUDGET = 2000;

/** The end of one partition's linearization. */
class LinearizationTail<S> {
  state: S;
  /** Ring buffers of the last `depth` operations: their positions, and the states before them. `next` is the free slot. */
  readonly positions = new Array<number>(REORDER_WINDOW);
  readonly statesBefore = new Array<S>(REORDER_WINDOW);
  next = 0;
  depth = 0;
  /** The latest call time among the operations added so far. */
  lastCall = -Infinity;
  /** The positions of operations that have no place in the linearization yet. */
  unplacedPositions: readonly number[] | undefined = undefined;

  constructor(state: S) {
    this.state = state;
  }
}

export class Replay<S, I, O> {
  readonly #model: Model<S, I, O>;
  readonly #operations: Operations<I, O>;
  /** The tail of each partition's linearization. Undefined once the replay of the partition has failed. */
  readonly #tails: (LinearizationTail<S> | undefined)[] = [];
  readonly #stepBudget: StepBudget = { remainingSteps: INITIAL_STEP_BUDGET };

  constructor(model: Model<S, I, O>, operations: Operations<I, O>) {
    this.#model = model;
    this.#operations = operations;
  }

  /** Whether the partition's operations so far have a linearization. */
  isLinearized(partition: number): boolean {
    const tail = this.#tails[partition];
    return tail !== undefined && tail.unplacedPositions === undefined;
  }

  /** Partitions must first appear in the order of their numbers. Returns false once the partition has failed. */
  add(partition: number, operation: Operation<I, O>, position: number): boolean {
    try {
      if (partition === this.#tails.length) this.#tails.push(new LinearizationTail(this.#model.init()));
      const tail = this.#tails[partition];
      if (tail === undefined || this.#add(tail, operation, position)) return tail !== undefined;
    } catch {
      // Ignore the model's error here: the full search calls the model again and reports the error.
    }
    this.#tails[partition] = undefined;
    return false;
  }

  #add(tail: LinearizationTail<S>, operation: Operation<I, O>, position: number): boolean {
    this.#stepBudget.remainingSteps += STEP_BUDGET_PER_OPERATION;
    // Give up unless real-time order allows the operation to follow all operations that were added before it.
    if (operation.return < tail.lastCall) return false;
    if (operation.call > tail.lastCall) tail.lastCall = operation.call;
    if (tail.unplacedPositions === undefined && this.#append(tail, operation, position, -Infinity))
      return true;
    const waiting = [...(tail.unplacedPositions ?? []), position];
    tail.unplacedPositions = waiting;
    return waiting.length <= MAX_WAITING_OPERATIONS && this.#insertWaiting(tail, waiting);
  }

  /**
   * Tries to insert the waiting operations by reordering a growing suffix of the linearization. Returns false to give
   * up.
   */
  #insertWaiting(tail: LinearizationTail<S>, waiting: readonly number[]): boolean {
    const positions = [...waiting];
    const operations = positions.map((position) => this.#operations.at(position)!);
    for (let distance = 0; distance <= tail.depth && this.#stepBudget.remainingSteps > 0; distance++) {
      const slot = (tail.next - distance) & (REORDER_WINDOW - 1);
      if (distance > 0) {
        positions.unshift(tail.positions[slot]!);
        operations.unshift(this.#operations.at(positions[0]!)!);
      }
      // Reordering a suffix also covers all shorter suffixes, so only a few lengths are worth trying.
      if (distance > 2 && distance < tail.depth) continue;
      const state = distance === 0 ? tail.state : tail.statesBefore[slot]!;
      const order = reorder(this.#model, state, operations, this.#stepBudget);
      if (order === undefined) continue;
      tail.state = state;
      tail.next = slot;
      tail.depth -= distance;
      tail.unplacedPositions = undefined;
      return this.#appendAll(tail, operations, positions, order);
    }
    return this.#stepBudget.remainingSteps > 0;
  }

  /** Verifies `order`, independently of the search that found it. */
  #appendAll(
    tail: LinearizationTail<S>,
    operations: readonly Operation<I, O>[],
    positions: readonly number[],
    order: readonly number[],
  ): boolean {
    let lastCall = -Infinity;
    let placedMask = 0;
    for (const at of order) {
      if ((placedMask & (1 << at)) !== 0 || !this.#append(tail, operations[at]!, positions[at]!, lastCall))
        return false;
      placedMask |= 1 << at;
      lastCall = Math.max(lastCall, operations[at]!.call);
    }
    return operations.every(
      (operation, at) => (placedMask & (1 << at)) !== 0 || operation.return === Infinity,
    );
  }

  /**
   * Appends an operation if the model and real-time order allow it. `lastCall` is the latest call time among the
   * operations that were added after `operation` but precede it in the linearization.
   */
  #append(
    tail: LinearizationTail<S>,
    operation: Operation<I, O>,
    position: number,
    lastCall: number,
  ): boolean {
    const after: S | Illegal = this.#model.step(tail.state, operation.input, operation.output);
    if (after === ILLEGAL || operation.return < lastCall) return false;
    const { next } = tail;
    tail.positions[next] = position;
    tail.statesBefore[next] = tail.state;
    tail.state = after;
    tail.next = (next + 1) & (REORDER_WINDOW - 1);
    if (tail.depth < REORDER_WINDOW) tail.depth++;
    return true;
  }
}
