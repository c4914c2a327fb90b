/**
 * The definition of a job (Dean & Ghemawat §2). `map` turns an input line into key-value pairs, and `reduce` turns all
 * values of one key into output lines.
 *
 * Both functions must be deterministic and stateless. Tasks may be rerun or run on two workers at once, and the output
 * must still equal that of a sequential run (§3.3).
 */
import type { Json } from '../../contract.ts';

export type Emit = (key: string, value: Json) => void;

export interface Job {
  readonly name: string;
  /** Called for each line in order, with the text, the split number and the zero-based line number in the split. */
  map(line: string, split: number, number: number, emit: Emit): void;
  /**
   * Merges two values of one key on the map side, to reduce storage and traffic (§4.3). Must be associative and
   * commutative, and must not change the result of `reduce`.
   */
  readonly combine?: ((one: Json, other: Json) => Json) | undefined;
  /** `values` are ordered by split, and within a split in the order emitted. */
  reduce(key: string, values: readonly Json[], emit: (text: string) => void): void;
}

/** The counters of a job. They match the sequential run only if each task was counted once. */
export type Counters = {
  /** Lines read and pairs emitted by maps. */
  readonly lines: number;
  readonly pairs: number;
  /** Keys reduced and lines of output. */
  readonly keys: number;
  readonly out: number;
};
