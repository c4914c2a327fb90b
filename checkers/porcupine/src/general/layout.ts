/**
 * Numeric representation of a partition. Known operations (those that return) are numbered in call order and also
 * listed in return order. Operations of unknown outcome are stored separately, because they never have to take effect.
 *
 * Operations with equal inputs and outputs share a *class*.
 *
 * A search that has linearized everything up to some return may next linearize any operation called before the first
 * remaining return. `callCounts` identifies those operations.
 */
import type { Budget } from '../budget.ts';
import type { Operation } from '../model.ts';
import type { TransitionCache } from './steps.ts';

/**
 * Maximum number of substitutes recorded per operation. Omitting one causes repeated work, never a wrong
 * verdict.
 */
const MAX_SUBSTITUTES = 8;

export interface Layout {
  readonly count: number;
  /** Id, class and slot of each operation. A slot is a number that no concurrent operation shares. */
  readonly ids: readonly number[];
  readonly classOf: Int32Array;
  readonly slotOf: Int32Array;
  readonly slots: number;
  /**
   * For each operation, its substitutes: concurrent operations of the same class that return earlier. The search tries
   * only the earliest.
   */
  readonly substitutes: readonly (readonly number[])[];
  /** The completed operations in return order and, for each return, the number of those called before it. */
  readonly returns: Int32Array;
  readonly callCounts: Int32Array;
  /** Operations of unknown outcome, in call order. */
  readonly unknownOperations: readonly UnknownOperation[];
  /** Operations of unknown outcome grouped by class, in order of each group's first call. */
  readonly groups: readonly UnknownGroup[];
}

/** An operation of unknown outcome. */
export interface UnknownOperation {
  readonly id: number;
  /** Index in `returns` of the first return at or after this operation's call. */
  readonly firstReturnIndex: number;
}

/** Operations of unknown outcome of one class. They are interchangeable, so the earliest is used first. */
export interface UnknownGroup {
  readonly classNumber: number;
  /** Indices into `unknownOperations`. */
  readonly members: readonly number[];
}

export function buildSearchLayout<S, I, O>(
  operations: readonly Operation<I, O>[],
  steps: TransitionCache<S, I, O>,
  budget: Budget,
): Layout {
  const byCall = [...operations].sort((a, b) => a.call - b.call);
  const knownOperations = byCall.filter((operation) => operation.return !== Infinity);
  const count = knownOperations.length;
  const returns = Int32Array.from(knownOperations.keys()).sort(
    (a, b) => knownOperations[a]!.return - knownOperations[b]!.return || a - b,
  );
  const classOf = new Int32Array(count);
  const slotOf = new Int32Array(count);
  const called = new Int32Array(count);
  const openOperations = new PendingOperations(knownOperations);
  const rivals = knownOperations.map((): number[] => []);
  const free: number[] = [];
  let slots = 0;
  let next = 0;
  returns.forEach((returningOperation, k) => {
    // Intervals are closed: at equal times, a call comes before a return.
    for (
      ;
      next < count && knownOperations[next]!.call <= knownOperations[returningOperation]!.return;
      next++
    ) {
      budget.tick();
      classOf[next] = steps.classOf(knownOperations[next]!);
      slotOf[next] = free.pop() ?? slots++;
      openOperations.add(next, classOf[next]!, rivals);
    }
    called[k] = next;
    openOperations.delete(returningOperation, classOf[returningOperation]!);
    free.push(slotOf[returningOperation]!);
  });
  const ids = knownOperations.map(({ id }) => id);
  const unknown = unknownOperationsOf(byCall, knownOperations, returns, steps, budget);
  return { count, ids, classOf, slotOf, slots, substitutes: rivals, returns, callCounts: called, ...unknown };
}

/** The pending operations of known outcome, grouped by class (equal input and output). */
class PendingOperations {
  readonly #knownOperations: readonly Operation[];
  readonly #byClass = new Map<number, number[]>();

  constructor(knownOperations: readonly Operation[]) {
    this.#knownOperations = knownOperations;
  }

  /**
   * Marks an operation as pending. Updates `rivals`, which lists for each operation the concurrent operations with the
   * same input and output that return earlier.
   */
  add(operation: number, classNumber: number, rivals: readonly number[][]): void {
    const others = this.#byClass.get(classNumber);
    if (!others) {
      this.#byClass.set(classNumber, [operation]);
      return;
    }
    const end = this.#knownOperations[operation]!.return;
    for (const other of others) {
      const [first, second] =
        this.#knownOperations[other]!.return <= end ? [other, operation] : [operation, other];
      if (rivals[second]!.length < MAX_SUBSTITUTES) rivals[second]!.push(first);
    }
    others.push(operation);
  }

  delete(operation: number, classNumber: number): void {
    const others = this.#byClass.get(classNumber)!;
    others.splice(others.indexOf(operation), 1);
  }
}

function unknownOperationsOf<S, I, O>(
  byCall: readonly Operation<I, O>[],
  operations: readonly Operation<I, O>[],
  returns: Int32Array,
  steps: TransitionCache<S, I, O>,
  budget: Budget,
): Pick<Layout, 'unknownOperations' | 'groups'> {
  const lost: UnknownOperation[] = [];
  const groups = new Map<number, { classNumber: number; members: number[] }>();
  let since = 0;
  for (const operation of byCall) {
    if (operation.return !== Infinity) continue;
    budget.tick();
    while (since < returns.length && operations[returns[since]!]!.return < operation.call) since++;
    // An operation that was called after the last return cannot affect any result.
    if (since === returns.length) break;
    const classNumber = steps.classOf(operation);
    const group = groups.getOrInsertComputed(classNumber, () => ({ classNumber, members: [] }));
    group.members.push(lost.push({ id: operation.id, firstReturnIndex: since }) - 1);
  }
  return { unknownOperations: lost, groups: [...groups.values()] };
}
