/**
 * Records a history incrementally, so that it can be checked as soon as it is complete, and again later. Operations are
 * read, validated and partitioned as they arrive. Most states are numbered then too, unless there are thousands of
 * partitions (see `WRITTEN`). Each operation's row takes 32 bytes. The operation object is retained only if the caller
 * does not store it.
 */
import { Validator } from './events.ts';
import type { Model, Operation, Operations, Partition } from './model.ts';
import { chunkOf, ROW_BYTES, Rows, WRITTEN, type Chunk } from './rows.ts';
import { partsOf, type Part } from './split.ts';
import { hashing } from './states.ts';

/** Initial and maximum number of rows per allocation. Most histories are short. */
const FIRST_SLAB = 64;
const LARGEST_SLAB = 1 << 16;
const FLOATS = ROW_BYTES / Float64Array.BYTES_PER_ELEMENT;

export interface RecordingOptions<I = unknown, O = unknown> {
  /**
   * The caller's store of the added operations, in insertion order. The store may create operations on access, since
   * most are never accessed again. By default the recording stores the operations itself.
   */
  readonly operations?: Operations<I, O>;
  /** Number of partitions whose rows are written as operations arrive. Defaults to `WRITTEN`. */
  readonly written?: number;
}

interface Reading<S, I, O> {
  /** Number of operations added at the time of reading. */
  readonly length: number;
  readonly partitions: readonly Part<I, O>[];
  /** Rows of the first partitions. */
  readonly rows: readonly Rows<S, I, O>[];
}

export class Recording<S = unknown, I = unknown, O = unknown> {
  readonly model: Model<S, I, O>;
  readonly #operations: Operations<I, O>;
  readonly #own: Operation<I, O>[] | undefined;
  readonly #written: number;
  readonly #hash: (state: S) => number;
  readonly #validator: Validator;
  readonly #numbers = new Map<string, number>();
  readonly #labels: string[] = [];
  readonly #rows: Rows<S, I, O>[] = [];
  #partitionOf = new Int32Array(FIRST_SLAB);
  #length = 0;
  #read: Reading<S, I, O> | undefined;
  #slab: Float64Array = new Float64Array();
  #slabRows = FIRST_SLAB / 2;
  #slabUsed = 0;
  #lastLabel: string | undefined;
  #last = 0;

  constructor(model: Model<S, I, O>, { operations, written = WRITTEN }: RecordingOptions<I, O> = {}) {
    this.model = model;
    this.#hash = hashing(model);
    this.#own = operations ? undefined : [];
    this.#written = written;
    this.#operations = operations ?? this.#own!;
    this.#validator = new Validator(this.#operations);
  }

  /** Number of operations added. */
  get length(): number {
    return this.#length;
  }

  /**
   * Adds an operation whose outcome is known or will never be known. Operations may arrive in call order or return
   * order. `label` names the partition and defaults to the model's `keyOf`. Throws `MalformedHistory` for invalid
   * times, and `TypeError` if the label is required but the model has no `keyOf`. The recording is unusable after an
   * error.
   */
  add(operation: Operation<I, O>, label = this.#labelOf(operation)): void {
    this.#validator.look(operation);
    const partition = label === this.#lastLabel ? this.#last : this.#partition(label);
    this.#own?.push(operation);
    if (this.#length === this.#partitionOf.length) this.#grow();
    this.#partitionOf[this.#length++] = partition;
    if (partition < this.#rows.length) this.#rows[partition]!.write(operation);
  }

  /** The partitions, each of which collects its operations on first access. Throws `MalformedHistory`, like `read`. */
  get partitions(): readonly Partition<I, O>[] {
    return this.read().partitions;
  }

  /** Returns the data that `checkRecording` needs. Throws `MalformedHistory` if an id occurs twice. */
  read(): Readonly<Reading<S, I, O>> {
    if (this.#read?.length === this.#length) return this.#read;
    this.#validator.finish();
    const partitionOf = this.#partitionOf.subarray(0, this.#length);
    const { partitions } = partsOf(this.#operations, this.#labels, partitionOf);
    return (this.#read = { length: this.#length, partitions, rows: this.#rows });
  }

  #labelOf({ input }: Operation<I, O>): string {
    const { keyOf, partition, name } = this.model;
    if (keyOf) return keyOf.call(this.model, input);
    if (partition) throw new TypeError(`the model ${name} has no keyOf: pass the partition explicitly`);
    return '';
  }

  #partition(label: string): number {
    let partition = this.#numbers.get(label);
    if (partition === undefined) {
      partition = this.#labels.push(label) - 1;
      this.#numbers.set(label, partition);
      if (partition < this.#written)
        this.#rows.push(new Rows(this.model, { makeChunk: this.#makeChunk, hash: this.#hash }));
    }
    this.#lastLabel = label;
    this.#last = partition;
    return partition;
  }

  /** Allocates a chunk from a shared slab. With thousands of keys, separate buffers would cost more than the rows. */
  readonly #makeChunk = (rows: number): Chunk => {
    const floats = FLOATS * rows;
    if (this.#slabUsed + floats > this.#slab.length) {
      this.#slabRows = Math.max(Math.min(2 * this.#slabRows, LARGEST_SLAB), rows);
      this.#slab = new Float64Array(FLOATS * this.#slabRows);
      this.#slabUsed = 0;
    }
    const begin = this.#slabUsed;
    this.#slabUsed += floats;
    return chunkOf(this.#slab.subarray(begin, begin + floats));
  };

  #grow(): void {
    const before = this.#partitionOf;
    this.#partitionOf = new Int32Array(2 * before.length);
    this.#partitionOf.set(before);
  }
}
