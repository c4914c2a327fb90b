/**
 * Sequential reference implementations of the objects in generated histories, using each workload's operation names.
 */
import { CAS_MISMATCH_ERROR, type Json } from '../../history/op.ts';

export interface ObjectResponse {
  readonly type: 'ok' | 'fail';
  readonly value?: Json;
  readonly error?: string;
}

const OK_ANSWER: ObjectResponse = { type: 'ok' };
const MISMATCH_ANSWER: ObjectResponse = { type: 'fail', error: CAS_MISMATCH_ERROR };

/** A stateful object. `value` is the operation's argument. */
export interface SimulatedObject {
  apply(f: string, value: Json | undefined): ObjectResponse;
}

/** Returns an object that supports these operations. */
export function createSimulatedObject(functions: readonly string[]): SimulatedObject {
  if (functions.includes('enqueue')) return new Queue();
  if (functions.includes('transfer')) return new Accounts();
  return functions.includes('add') ? new GrowingSet() : new SimulatedRegister();
}

/** A register, or equivalently one key of a store. */
class SimulatedRegister implements SimulatedObject {
  #value: Json = null;

  /** The argument of a cas is `[expected, next]`. */
  apply(f: string, value: Json | undefined): ObjectResponse {
    switch (f) {
      case 'read':
      case 'get':
        return { type: 'ok', value: this.#value };
      case 'write':
      case 'put':
        this.#value = value ?? null;
        return OK_ANSWER;
      case 'append':
        this.#value = `${this.#value === null ? '' : String(this.#value)}${String(value)}`;
        return OK_ANSWER;
      case 'cas': {
        const [expected, next] = Array.isArray(value) ? value : [];
        if (this.#value !== expected) return MISMATCH_ANSWER;
        this.#value = next;
        return OK_ANSWER;
      }
      default:
        throw new RangeError(`a cell has no ${f}`);
    }
  }
}

/** A FIFO queue. Dequeuing from an empty queue returns null. */
class Queue implements SimulatedObject {
  readonly #elements: Json[] = [];

  apply(f: string, value: Json | undefined): ObjectResponse {
    if (f === 'dequeue') return { type: 'ok', value: this.#elements.shift() ?? null };
    this.#elements.push(value ?? null);
    return OK_ANSWER;
  }
}

/** A grow-only set. A read returns all elements. */
class GrowingSet implements SimulatedObject {
  readonly #elements = new Set<Json>();

  apply(f: string, value: Json | undefined): ObjectResponse {
    if (f === 'read') return { type: 'ok', value: [...this.#elements] };
    this.#elements.add(value ?? null);
    return OK_ANSWER;
  }
}

export const ACCOUNT_COUNT = 4;

/** The digits of `transfer` in base `ACCOUNT_COUNT` give the source, the destination and the amount. */
export function applyTransfer(balances: readonly number[], transfer: number): readonly number[] {
  const from = transfer % ACCOUNT_COUNT;
  const to = Math.floor(transfer / ACCOUNT_COUNT) % ACCOUNT_COUNT;
  const amount = 1 + Math.floor(transfer / ACCOUNT_COUNT ** 2);
  return balances.map((balance, at) => balance + amount * (Number(at === to) - Number(at === from)));
}

/** Accounts that may be overdrawn. A read returns all balances. */
class Accounts implements SimulatedObject {
  #balances: readonly number[] = new Array<number>(ACCOUNT_COUNT).fill(0);

  apply(f: string, value: Json | undefined): ObjectResponse {
    if (f === 'read') return { type: 'ok', value: this.#balances };
    this.#balances = applyTransfer(this.#balances, Number(value));
    return OK_ANSWER;
  }
}
