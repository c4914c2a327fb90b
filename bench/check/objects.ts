/**
 * Sequential reference implementations of the objects in generated histories, using each workload's operation names.
 */
import { MISMATCH, type Json } from '../../history/op.ts';

export interface Answer {
  readonly type: 'ok' | 'fail';
  readonly value?: Json;
  readonly error?: string;
}

const DONE: Answer = { type: 'ok' };
const REFUSED: Answer = { type: 'fail', error: MISMATCH };

/** A stateful object. `value` is the operation's argument. */
export interface Simulated {
  apply(f: string, value: Json | undefined): Answer;
}

/** Returns an object that supports these operations. */
export function objectWith(functions: readonly string[]): Simulated {
  if (functions.includes('enqueue')) return new Queue();
  return functions.includes('add') ? new GrowingSet() : new Cell();
}

/** A register, or equivalently one key of a store. */
class Cell implements Simulated {
  #held: Json = null;

  /** The argument of a cas is `[expected, next]`. */
  apply(f: string, value: Json | undefined): Answer {
    switch (f) {
      case 'read':
      case 'get':
        return { type: 'ok', value: this.#held };
      case 'write':
      case 'put':
        this.#held = value ?? null;
        return DONE;
      case 'append':
        this.#held = `${this.#held === null ? '' : String(this.#held)}${String(value)}`;
        return DONE;
      case 'cas': {
        const [expected, next] = Array.isArray(value) ? value : [];
        if (this.#held !== expected) return REFUSED;
        this.#held = next;
        return DONE;
      }
      default:
        throw new RangeError(`a cell has no ${f}`);
    }
  }
}

/** A FIFO queue. Dequeuing from an empty queue returns null. */
class Queue implements Simulated {
  readonly #elements: Json[] = [];

  apply(f: string, value: Json | undefined): Answer {
    if (f === 'dequeue') return { type: 'ok', value: this.#elements.shift() ?? null };
    this.#elements.push(value ?? null);
    return DONE;
  }
}

/** A grow-only set. A read returns all elements. */
class GrowingSet implements Simulated {
  readonly #elements = new Set<Json>();

  apply(f: string, value: Json | undefined): Answer {
    if (f === 'read') return { type: 'ok', value: [...this.#elements] };
    this.#elements.add(value ?? null);
    return DONE;
  }
}
