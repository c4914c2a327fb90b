/**
 * Computes which states are needed later, and until when each state can still be produced.
 *
 * Suppose that an operation not yet called will read 1. If no operation that may still take effect leads to 1, then any
 * order that leaves state 1 now will fail, however distant the read is:
 *
 *     w(1) ok · w(2) |-------| ·········· r → 1       w(2) must be linearized before w(1)
 *
 * With updates such as appends, a read of a state also needs the state's *lineage*: the earlier states from which
 * updates derived it, back to the last write. An operation that leads to any state in the lineage may still produce the
 * state.
 */
import type { OperationClasses } from './classes.ts';
import { UNKNOWN_CAS, CAS, READ, WRITE } from '../structures/kinds.ts';
import type { ObservationHorizon, ObservedOperations } from './horizon.ts';

const NEVER_NEEDED = -1;
const UNSET = -2;
/** Sentinels for a state that no operation produces, and for a state that several operations produce. */
const NO_SUPPLIER = -1;
const SEVERAL_SUPPLIERS = -2;

export class StateDemand {
  /** For each state, the last call of a completed read or successful compare-and-set that found the state. */
  readonly #lastObservingCall: Int32Array;
  /** For each state, the last call of an operation that needs the state or a state derived from it by appends. */
  readonly #lastNeedingCall: Int32Array;
  /** For each state, the last return of an operation that can produce that state, directly or through later appends. */
  readonly #lastSupplyingReturn: Int32Array;
  /** For each state, the only operation that can produce that state, directly or through later appends. */
  readonly #supplier: Int32Array;
  readonly #horizon: Pick<ObservationHorizon<unknown, unknown, unknown>, 'parentOf'>;

  constructor(
    { kind, from, to }: Pick<OperationClasses<unknown, unknown, unknown>, 'kind' | 'from' | 'to'>,
    horizon: Pick<ObservationHorizon<unknown, unknown, unknown>, 'parentOf' | 'hasTraceableUpdates'>,
    states: number,
    operations: ObservedOperations,
    initial: number,
  ) {
    this.#horizon = horizon;
    this.#lastObservingCall = new Int32Array(states).fill(NEVER_NEEDED);
    this.#lastNeedingCall = new Int32Array(states).fill(NEVER_NEEDED);
    this.#lastSupplyingReturn = new Int32Array(states).fill(UNSET);
    this.#supplier = new Int32Array(states).fill(NO_SUPPLIER);
    const direct = new Int32Array(states).fill(NEVER_NEEDED);
    const source = new Uint8Array(states);
    source[initial] = 1;
    for (let i = 0; i < operations.count; i++) {
      const classNumber = operations.classOf[i]!;
      if (kind[classNumber] === READ || kind[classNumber] === CAS) {
        this.#lastObservingCall[from[classNumber]!] = Math.max(
          this.#lastObservingCall[from[classNumber]!]!,
          operations.calledAt[i]!,
        );
      }
      if (kind[classNumber] !== WRITE && kind[classNumber] !== CAS && kind[classNumber] !== UNKNOWN_CAS)
        continue;
      source[to[classNumber]!] = 1;
      // Skip writes of unknown outcome if the history has no append-like operations: `Foresight` counts those writes
      // itself.
      if (kind[classNumber] === WRITE && !horizon.hasTraceableUpdates && operations.slotOf[i]! < 0) continue;
      direct[to[classNumber]!] = Math.max(direct[to[classNumber]!]!, operations.returnedAt[i]!);
      this.#supplier[to[classNumber]!] = combineSuppliers(this.#supplier[to[classNumber]!]!, i);
    }
    for (let state = 0; state < states; state++) {
      this.#propagateDemand(state, source);
      this.#propagateSupply(state, direct);
    }
  }

  /** Returns the last call of an operation that needs the state, or a state derived from it by appends alone. */
  lastNeedingCall(state: number): number {
    return this.#lastNeedingCall[state] ?? NEVER_NEEDED;
  }

  /** Returns the last call of an operation that needs exactly this state. */
  lastObservingCall(state: number): number {
    return this.#lastObservingCall[state] ?? NEVER_NEEDED;
  }

  /**
   * Returns the only operation that stores the state or a state from which appends lead to it. Returns a negative
   * number if there is no such operation or more than one.
   */
  supplierOf(state: number): number {
    return this.#supplier[state] ?? NO_SUPPLIER;
  }

  /**
   * Returns whether all operations that store the state, or a state from which appends lead to it, returned at or
   * before `event`.
   */
  isExhausted(state: number, event: number): boolean {
    return (this.#lastSupplyingReturn[state] ?? NEVER_NEEDED) <= event;
  }

  #propagateDemand(state: number, source: Uint8Array): void {
    const called = this.#lastObservingCall[state]!;
    for (let at = state; at >= 0 && this.#lastNeedingCall[at]! < called;) {
      this.#lastNeedingCall[at] = called;
      at = source[at] === 1 ? NEVER_NEEDED : this.#horizon.parentOf(at);
    }
  }

  #propagateSupply(state: number, direct: Int32Array): void {
    const path: number[] = [];
    let at = state;
    for (; at >= 0 && this.#lastSupplyingReturn[at] === UNSET; at = this.#horizon.parentOf(at)) path.push(at);
    let supplied = at >= 0 ? this.#lastSupplyingReturn[at]! : NEVER_NEEDED;
    let supplier = at >= 0 ? this.#supplier[at]! : NO_SUPPLIER;
    for (const step of path.reverse()) {
      supplied = Math.max(supplied, direct[step]!);
      supplier = combineSuppliers(supplier, this.#supplier[step]!);
      this.#lastSupplyingReturn[step] = supplied;
      this.#supplier[step] = supplier;
    }
  }
}

function combineSuppliers(a: number, b: number): number {
  if (a === NO_SUPPLIER) return b;
  return b === NO_SUPPLIER ? a : SEVERAL_SUPPLIERS;
}
