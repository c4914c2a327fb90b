/**
 * Stores the effect and times of each operation of a partition as one fixed-size row, written when the operation is
 * first read. The `zones` algorithm needs only these rows. Byte offsets in a row:
 *
 * - 0: call time
 * - 8: return time
 * - 16 and 20: numbers of the source and target states
 * - 24: operation kind
 *
 * Each row is contiguous in memory. Writing separate columns for a thousand partitions at once would touch more
 * locations than the CPU cache holds.
 *
 * For each row, the model's declared `effect` is checked against its `step`, in the source state and in one previously
 * seen state. So a linearization of the rows is a linearization of the operations (see `checkers/porcupine/src/verify-rows.ts`).
 */
import {
  UNKNOWN_CAS,
  CAS,
  MODEL_ERROR,
  CONTRADICTORY,
  NONE,
  NOOP,
  OPAQUE,
  OTHER,
  READ,
  FAILED_CAS,
  UPDATE,
  WRITE,
} from './kinds.ts';
import { ILLEGAL, type Effect, type Model, type Operation } from '../model.ts';
import { stateComparer, stateHasher, StateTable } from './states.ts';
import type { ScratchArena } from './scratch.ts';

export const ROW_BYTES = 32;
const FLOATS_PER_ROW = 4;
const INTS_PER_ROW = 8;
const FROM_COLUMN = 4;
const TO_COLUMN = 5;
const KIND_COLUMN = 6;

/**
 * Maximum number of partitions whose rows are written in advance. Further partitions get their rows when they are
 * checked, one at a time in the same buffer, because each partition's rows take kilobytes and a separate memory region
 * even for a few operations.
 */
export const MAX_EAGER_PARTITIONS = 4096;

/** A contiguous block of rows. */
export interface Chunk {
  readonly floats: Float64Array;
  readonly ints: Int32Array;
}

/** Allocates a chunk for the given number of rows. */
export type MakeChunk = (rows: number) => Chunk;

export function createChunkViews(floats: Float64Array): Chunk {
  return { floats, ints: new Int32Array(floats.buffer, floats.byteOffset, 2 * floats.length) };
}

/** Initial and maximum number of rows per chunk, if the total is not known in advance. */
const FIRST_CHUNK_ROWS = 8;
const MAX_CHUNK_ROWS = 1024;

/** The rows as one numeric array per field. */
export interface Columns {
  readonly kindOf: Uint8Array;
  /** For each operation, the state that a read returned or a compare-and-set expects. */
  readonly from: Int32Array;
  /** For each operation, the state that a write or a compare-and-set stores. */
  readonly to: Int32Array;
  readonly call: Float64Array;
  /** The return time of each operation, or Infinity if its outcome is unknown. */
  readonly return: Float64Array;
}

/** Creates an empty `Rows` with capacity for `count` rows. */
export function allocateRows<S, I, O>(
  count: number,
  model: Model<S, I, O>,
  scratch: ScratchArena,
): Rows<S, I, O> {
  return new Rows(model, {
    count,
    makeChunk: (rows) => createChunkViews(scratch.float64(FLOATS_PER_ROW * rows)),
    scratch,
  });
}

/** Creates the rows of `operations`, in the given order. */
export function encodeOperationRows<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  scratch: ScratchArena,
): Rows<S, I, O> {
  const rows = allocateRows(operations.length, model, scratch);
  // Stop at the first operation that `zones` cannot handle.
  operations.every((operation) => rows.write(operation));
  return rows;
}

export interface RowsOptions<S = unknown> {
  /** Expected number of rows, if known. */
  readonly count?: number;
  readonly makeChunk: MakeChunk;
  /** Memory for the state table, if the table need not outlive the rows. */
  readonly scratch?: ScratchArena;
  /** A result of `stateHasher`, passed in so that thousands of partitions can share one function. */
  readonly hash?: (state: S) => number;
}

/** An empty map that all partitions without appends share, because there may be a million tiny partitions. */
const NO_APPENDS: ReadonlyMap<number, string> = new Map();
const NO_FLOATS = new Float64Array();
const NO_INTS = new Int32Array();

export class Rows<S, I, O> {
  readonly states: StateTable<S>;
  readonly initial: number;
  /** True if no operation in the rows precedes an operation that returned before its call. */
  inOrder = true;
  /** Kind of the operation that `zones` cannot handle, or `NONE`. That operation is `unsupportedOperation` and has the last row. */
  unsupportedKind: number = NONE;
  unsupportedOperation: Operation<I, O> | undefined;
  readonly #model: Model<S, I, O>;
  readonly #equal: (a: S, b: S) => boolean;
  readonly #hashState: (state: S) => number;
  readonly #makeChunk: MakeChunk;
  readonly #chunks: Chunk[] = [];
  #appends: Map<number, string> | undefined;
  #floatColumns: Float64Array = NO_FLOATS;
  #intColumns: Int32Array = NO_INTS;
  /** Rows in the last chunk, and how many of them hold state numbers. The remaining rows still hold state hashes. */
  #rowsInLastChunk = 0;
  #numberedCount = 0;
  /** States of the rows that are not yet numbered, in row order. */
  #states: S[] = [];
  #chunkCapacity: number;
  #length = 0;
  #lastCall = -Infinity;
  /** A previously seen state, used to spot-check declared effects. */
  #sampleState: S;

  constructor(
    model: Model<S, I, O>,
    { count, makeChunk, scratch, hash = stateHasher(model) }: RowsOptions<S>,
  ) {
    this.#model = model;
    this.#equal = stateComparer(model);
    this.#hashState = hash;
    this.#makeChunk = makeChunk;
    // Size the state table for half the row count: about half of all operations produce a new state.
    this.states = new StateTable<S>(model, (count ?? 0) / 2, this.#hashState, scratch);
    let initial = NONE;
    try {
      initial = this.states.intern(model.init());
    } catch {
      // Ignore the model's error here. The next algorithm calls the model again and reports the error.
      this.unsupportedKind = MODEL_ERROR;
    }
    this.initial = initial;
    this.#sampleState = this.states.get(initial);
    this.#chunkCapacity = count ?? FIRST_CHUNK_ROWS / 2;
    if (count !== undefined) this.#startChunk(count);
  }

  get length(): number {
    return this.#length;
  }

  /** The appended string of each append operation, by row. */
  get appends(): ReadonlyMap<number, string> {
    return this.#appends ?? NO_APPENDS;
  }

  /**
   * Writes the row of an operation. Call once per operation. An error from the model is recorded as the kind `MODEL_ERROR`.
   * Returns false if `zones` cannot decide a history with this operation, so no more rows are needed.
   */
  write(operation: Operation<I, O>): boolean {
    if (this.unsupportedKind !== NONE) return false;
    if (FLOATS_PER_ROW * this.#rowsInLastChunk === this.#floatColumns.length)
      this.#startChunk(Math.min(2 * this.#chunkCapacity, MAX_CHUNK_ROWS));
    const { call, return: end } = operation;
    const float = FLOATS_PER_ROW * this.#rowsInLastChunk;
    this.#floatColumns[float] = call;
    this.#floatColumns[float + 1] = end;
    if (end < this.#lastCall) this.inOrder = false;
    if (call > this.#lastCall) this.#lastCall = call;
    const kind = this.#kindOf(operation, INTS_PER_ROW * this.#rowsInLastChunk);
    this.#intColumns[INTS_PER_ROW * this.#rowsInLastChunk + KIND_COLUMN] = kind;
    this.#rowsInLastChunk++;
    this.#length++;
    if (kind < OTHER) return true;
    this.unsupportedKind = kind;
    this.unsupportedOperation = operation;
    return false;
  }

  columns(scratch: ScratchArena): Columns {
    this.#numberStates();
    const count = this.#length;
    const columns = {
      kindOf: scratch.rawUint8(count),
      from: scratch.rawInt32(count),
      to: scratch.rawInt32(count),
      call: scratch.rawFloat64(count),
      return: scratch.rawFloat64(count),
    };
    let at = 0;
    for (const chunk of this.#chunks) {
      copyToColumns(chunk, columns, at, Math.min(count, at + chunk.floats.length / FLOATS_PER_ROW));
      at += chunk.floats.length / FLOATS_PER_ROW;
    }
    return columns;
  }

  #startChunk(rows: number): void {
    this.#numberStates();
    const chunk = this.#makeChunk(rows);
    this.#chunks.push(chunk);
    this.#floatColumns = chunk.floats;
    this.#intColumns = chunk.ints;
    this.#chunkCapacity = rows;
    this.#rowsInLastChunk = 0;
    this.#numberedCount = 0;
  }

  #kindOf({ input, output }: Operation<I, O>, int: number): number {
    try {
      const effect = this.#model.effect?.(input, output);
      if (effect === undefined) return OPAQUE;
      if (effect.kind === 'update') return this.#append(effect);
      return this.#agreesWithStep(effect, input, output) ? this.#encodeEffect(effect, int) : CONTRADICTORY;
    } catch {
      // Ignore the model's error here. Another algorithm may not need this call, and reports the error if it does.
      return MODEL_ERROR;
    }
  }

  #append({ appends }: Extract<Effect<S>, { kind: 'update' }>): number {
    if (appends === undefined || appends === '' || !this.#model.text) return OTHER;
    (this.#appends ??= new Map()).set(this.#length, appends);
    return UPDATE;
  }

  #encodeEffect(effect: NonUpdateEffect<S>, int: number): number {
    switch (effect.kind) {
      case 'noop':
        return NOOP;
      case 'read':
        this.#setSourceState(effect.state, int);
        return READ;
      case 'reject':
        this.#setSourceState(effect.state, int);
        return FAILED_CAS;
      case 'write':
        this.#setTargetState(effect.state, int);
        return WRITE;
      case 'cas':
      case 'attempt':
        this.#setSourceState(effect.from, int);
        this.#setTargetState(effect.to, int);
        return effect.kind === 'cas' ? CAS : UNKNOWN_CAS;
    }
  }

  #setSourceState(state: S, int: number): void {
    this.#intColumns[int + FROM_COLUMN] = this.#hashState(state);
    this.#states.push(state);
  }

  #setTargetState(state: S, int: number): void {
    this.#intColumns[int + TO_COLUMN] = this.#hashState(state);
    this.#states.push(state);
  }

  /** Replaces state hashes with state numbers. Batched, so that lookups of different partitions do not interleave. */
  #numberStates(): void {
    const ints = this.#intColumns;
    const states = this.#states;
    let next = 0;
    for (let row = this.#numberedCount; row < this.#rowsInLastChunk; row++) {
      const int = INTS_PER_ROW * row;
      const kind = ints[int + KIND_COLUMN]!;
      const hasFrom = kind === READ || kind === FAILED_CAS || kind === CAS || kind === UNKNOWN_CAS;
      const hasTo = kind === WRITE || kind === CAS || kind === UNKNOWN_CAS;
      ints[int + FROM_COLUMN] = hasFrom
        ? this.states.intern(states[next++]!, ints[int + FROM_COLUMN]!)
        : NONE;
      ints[int + TO_COLUMN] = hasTo ? this.states.intern(states[next++]!, ints[int + TO_COLUMN]!) : NONE;
    }
    this.#numberedCount = this.#rowsInLastChunk;
    this.#states = [];
  }

  /** Returns whether `step` agrees with the effect. Appends are checked later, when their linearization is verified. */
  #agreesWithStep(effect: NonUpdateEffect<S>, input: I, output: O | undefined): boolean {
    const sampleState = this.#sampleState;
    switch (effect.kind) {
      case 'noop':
        return this.#isLegalTransition(sampleState, input, output, sampleState);
      case 'read':
        this.#sampleState = effect.state;
        return this.#isLegalTransition(effect.state, input, output, effect.state);
      case 'reject':
        if (this.#model.step(effect.state, input, output) !== ILLEGAL) return false;
        return (
          this.#equal(sampleState, effect.state) ||
          this.#isLegalTransition(sampleState, input, output, sampleState)
        );
      case 'write':
        this.#sampleState = effect.state;
        return this.#isLegalTransition(sampleState, input, output, effect.state);
      case 'cas':
        this.#sampleState = effect.to;
        return this.#isLegalTransition(effect.from, input, output, effect.to);
      case 'attempt':
        this.#sampleState = effect.to;
        if (!this.#isLegalTransition(effect.from, input, output, effect.to)) return false;
        return (
          this.#equal(sampleState, effect.from) ||
          this.#isLegalTransition(sampleState, input, output, sampleState)
        );
    }
  }

  #isLegalTransition(from: S, input: I, output: O | undefined, to: S): boolean {
    const next = this.#model.step(from, input, output);
    return next === to || (next !== ILLEGAL && this.#equal(next, to));
  }
}

type NonUpdateEffect<S> = Exclude<Effect<S>, { kind: 'update' }>;

function copyToColumns({ floats, ints }: Chunk, columns: Columns, begin: number, end: number): void {
  const { kindOf, from, to, call, return: returned } = columns;
  for (let i = begin, float = 0, int = 0; i < end; i++, float += FLOATS_PER_ROW, int += INTS_PER_ROW) {
    call[i] = floats[float]!;
    returned[i] = floats[float + 1]!;
    const kind = ints[int + KIND_COLUMN]!;
    from[i] = ints[int + FROM_COLUMN]!;
    to[i] = ints[int + TO_COLUMN]!;
    // A compare-and-set that stores the state that it expects is read-only.
    const looks = (kind === CAS || kind === UNKNOWN_CAS) && from[i] === to[i];
    kindOf[i] = looks ? (kind === CAS ? READ : NOOP) : kind;
  }
}
