/**
 * Builds a linearization of each partition while its operations are recorded. An operation is appended if its step is
 * legal. Otherwise the last few operations are reordered (`reorder.ts`), or the operation waits for a write that has not
 * returned yet. That succeeds if few operations overlap on one key, and the partition then needs neither rows nor a
 * search. A failure proves nothing.
 *
 * Every operation enters a linearization through `#append`, which checks it against the model and against real time.
 */
import { ILLEGAL, type Illegal, type Model, type Operation, type Operations } from './model.ts';
import { reorder, type StepBudget } from './reorder.ts';
import { LinearizationTails, TAIL_STATUS } from './structures/tails.ts';

/** The maximum number of operations that wait for a place in the linearization. */
const MAX_WAITING_OPERATIONS = 6;
/** Reordering may call the model this often per operation, plus an initial allowance. */
const STEP_BUDGET_PER_OPERATION = 4;
const INITIAL_STEP_BUDGET = 2000;

export class Replay<S, I, O> {
  readonly #model: Model<S, I, O>;
  readonly #operations: Operations<I, O>;
  readonly #tails = new LinearizationTails<S>();
  /** By partition: the positions of operations that have no place in the linearization yet. */
  readonly #unplacedPositions = new Map<number, readonly number[]>();
  readonly #stepBudget: StepBudget = { remainingSteps: INITIAL_STEP_BUDGET };

  constructor(model: Model<S, I, O>, operations: Operations<I, O>) {
    this.#model = model;
    this.#operations = operations;
  }

  /** Whether the partition's operations so far have a linearization. */
  isLinearized(partition: number): boolean {
    return this.#tails.statusOf(partition) === TAIL_STATUS.complete;
  }

  /** Partitions must first appear in the order of their numbers. Returns false once the partition has failed. */
  add(partition: number, operation: Operation<I, O>, position: number): boolean {
    const tails = this.#tails;
    try {
      if (partition === tails.length) tails.create(this.#model);
      if (tails.statusOf(partition) === TAIL_STATUS.failed) return false;
      if (this.#add(partition, operation, position)) return true;
    } catch {
      // Ignore the model's error here: the full search calls the model again and reports the error.
    }
    tails.setStatus(partition, TAIL_STATUS.failed);
    this.#unplacedPositions.delete(partition);
    return false;
  }

  #add(partition: number, operation: Operation<I, O>, position: number): boolean {
    this.#stepBudget.remainingSteps += STEP_BUDGET_PER_OPERATION;
    // Give up unless real-time order allows the operation to follow all operations that were added before it.
    if (operation.return < this.#tails.addCall(partition, operation.call)) return false;
    if (this.isLinearized(partition) && this.#append(partition, operation, position, -Infinity)) return true;
    const waiting = [...(this.#unplacedPositions.get(partition) ?? []), position];
    this.#unplacedPositions.set(partition, waiting);
    this.#tails.setStatus(partition, TAIL_STATUS.waiting);
    return waiting.length <= MAX_WAITING_OPERATIONS && this.#insertWaiting(partition, waiting);
  }

  /**
   * Tries to insert the waiting operations by reordering a growing suffix of the linearization. Returns false to give
   * up.
   */
  #insertWaiting(partition: number, waiting: readonly number[]): boolean {
    const tails = this.#tails;
    const depth = tails.depthOf(partition);
    const positions = [...waiting];
    const operations = positions.map((position) => this.#operations.at(position)!);
    for (let distance = 0; distance <= depth && this.#stepBudget.remainingSteps > 0; distance++) {
      if (distance > 0) {
        positions.unshift(tails.positionAt(partition, distance));
        operations.unshift(this.#operations.at(positions[0]!)!);
      }
      // Reordering a suffix also covers all shorter suffixes, so only a few lengths are worth trying.
      if (distance > 2 && distance < depth) continue;
      const state = tails.stateAt(partition, distance);
      const order = reorder(this.#model, state, operations, this.#stepBudget);
      if (order === undefined) continue;
      tails.removeLast(partition, distance);
      tails.setStatus(partition, TAIL_STATUS.complete);
      this.#unplacedPositions.delete(partition);
      return this.#appendAll(partition, operations, positions, order);
    }
    return this.#stepBudget.remainingSteps > 0;
  }

  /** Verifies `order`, independently of the search that found it. */
  #appendAll(
    partition: number,
    operations: readonly Operation<I, O>[],
    positions: readonly number[],
    order: readonly number[],
  ): boolean {
    let lastCall = -Infinity;
    let placedMask = 0;
    for (const at of order) {
      if (
        (placedMask & (1 << at)) !== 0 ||
        !this.#append(partition, operations[at]!, positions[at]!, lastCall)
      )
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
  #append(partition: number, operation: Operation<I, O>, position: number, lastCall: number): boolean {
    const after: S | Illegal = this.#model.step(
      this.#tails.stateAt(partition, 0),
      operation.input,
      operation.output,
    );
    if (after === ILLEGAL || operation.return < lastCall) return false;
    this.#tails.append(partition, position, after);
    return true;
  }
}
