/** A map keyed by process, used for every op. Most client ids are small numbers, for which an array beats a Map. */
import type { ProcessId } from './op.ts';

/** Process numbers below this limit use the array. No known history exceeds it. */
const MAX_ARRAY_PROCESS = 1 << 20;

export class ProcessMap<T> {
  readonly #byNumber: (T | undefined)[] = [];
  readonly #otherProcesses = new Map<ProcessId, T>();

  get(process: ProcessId): T | undefined {
    return isArrayIndex(process) ? this.#byNumber[process] : this.#otherProcesses.get(process);
  }

  /** Setting undefined deletes the entry. */
  set(process: ProcessId, value: T | undefined): void {
    if (isArrayIndex(process)) {
      // Fill gaps, because sparse arrays are slow.
      while (this.#byNumber.length < process) this.#byNumber.push(undefined);
      this.#byNumber[process] = value;
    } else if (value === undefined) this.#otherProcesses.delete(process);
    else this.#otherProcesses.set(process, value);
  }

  /** Yields the values of the array by process number, then the others in insertion order. */
  *values(): Generator<T> {
    for (const value of this.#byNumber) if (value !== undefined) yield value;
    yield* this.#otherProcesses.values();
  }
}

function isArrayIndex(process: ProcessId): process is number {
  return typeof process === 'number' && process >>> 0 === process && process < MAX_ARRAY_PROCESS;
}
