/**
 * Records a history incrementally, so that it can be checked as soon as it is complete, and again later. Operations are
 * read, validated and partitioned as they arrive. Most states are numbered then too, unless there are thousands of
 * partitions (see `MAX_EAGER_PARTITIONS`). Each operation is stored as a numeric *row* of 32 bytes (`structures/rows.ts`). The operation object
 * is retained only if the caller does not store it.
 */
import { growInt32Array } from './structures/grow.ts';
import { OperationValidator } from './events.ts';
import { labelOfKey, withProvenHints } from './custom/members.ts';
import type { GivenOperation, Model, Operation, Operations, Partition } from './model.ts';
import { Replay } from './replay.ts';
import { createChunkViews, ROW_BYTES, Rows, MAX_EAGER_PARTITIONS, type Chunk } from './structures/rows.ts';
import { splitByIndex, type LazyPartition } from './split.ts';
import { stateHasher } from './structures/states.ts';

/** Initial and maximum number of rows per allocation. Most histories are short. */
const FIRST_SLAB_ROWS = 64;
const MAX_SLAB_ROWS = 1 << 16;
const FLOATS_PER_ROW = ROW_BYTES / Float64Array.BYTES_PER_ELEMENT;

export interface RecordingOptions<I = unknown, O = unknown> {
  /**
   * The caller's store of the added operations, in insertion order. The store may create operations on access, since
   * most are never accessed again. By default the recording stores the operations itself.
   */
  readonly operations?: Operations<I, O>;
  /** Number of partitions whose rows are written as operations arrive. Defaults to `MAX_EAGER_PARTITIONS`. */
  readonly written?: number;
  /**
   * Tries to linearize operations as they arrive (`replay.ts`), and writes rows only for partitions where that
   * fails. Ignored for a collection, whose steps are slow. Defaults to false.
   */
  readonly replay?: boolean;
}

interface RecordedPartitions<S, I, O> {
  /** Number of operations added at the time of reading. */
  readonly length: number;
  readonly partitions: readonly LazyPartition<I, O>[];
  /** By partition: its rows, if they were written in advance. */
  readonly rows: readonly (Rows<S, I, O> | undefined)[];
  readonly replay: Replay<S, I, O> | undefined;
}

/** Collects operations as they complete, in compact form, for `checkRecording`. */
export class Recording<S = unknown, I = unknown, O = unknown> {
  readonly model: Model<S, I, O>;
  readonly #operations: Operations<I, O>;
  readonly #ownOperations: Operation<I, O>[] | undefined;
  /** The number of further partitions whose rows may be written as operations arrive. */
  #remainingEagerPartitions: number;
  readonly #replay: Replay<S, I, O> | undefined;
  readonly #hashState: (state: S) => number;
  readonly #validator: OperationValidator;
  readonly #partitionNumbers = new Map<string, number>();
  readonly #labels: string[] = [];
  readonly #rows: (Rows<S, I, O> | undefined)[] = [];
  /**
   * Linked lists of the operations of each replayed partition. `#newestPositions` holds the position of each
   * partition's newest operation, and `#previousPositions` maps each position to the preceding one.
   */
  readonly #newestPositions: number[] = [];
  #previousPositions: Int32Array = new Int32Array(FIRST_SLAB_ROWS);
  #partitionOf: Int32Array = new Int32Array(FIRST_SLAB_ROWS);
  #length = 0;
  #recordedPartitions: RecordedPartitions<S, I, O> | undefined;
  #slab: Float64Array = new Float64Array();
  #slabRows = FIRST_SLAB_ROWS / 2;
  #slabUsed = 0;
  #lastLabel: string | undefined;
  #lastPartition = 0;

  constructor(
    givenModel: Model<S, I, O>,
    { operations, written = MAX_EAGER_PARTITIONS, replay }: RecordingOptions<I, O> = {},
  ) {
    const model = withProvenHints(givenModel);
    this.model = model;
    this.#hashState = stateHasher(model);
    this.#ownOperations = operations ? undefined : [];
    this.#remainingEagerPartitions = written;
    this.#operations = operations ?? this.#ownOperations!;
    this.#replay = replay && model.collection === undefined ? new Replay(model, this.#operations) : undefined;
    this.#validator = new OperationValidator(this.#operations);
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
  add(operation: GivenOperation<I, O>, label = this.#keyOf(operation)): void {
    const identified = operation.id === undefined ? { ...operation, id: this.#length } : operation;
    this.addTo(this.partitionNamed(label), identified as Operation<I, O>);
  }

  /** Returns the number of a partition, and creates the partition if it is new. The caller must then add an operation to it. */
  partitionNamed(label: string): number {
    return label === this.#lastLabel ? this.#lastPartition : this.#partitionNumber(label);
  }

  labelOf(partition: number): string {
    return this.#labels[partition]!;
  }

  /** Like `add`, for a caller that stores the numbers of partitions instead of their labels. */
  addTo(partition: number, operation: Operation<I, O>): void {
    this.#validator.validate(operation);
    this.#ownOperations?.push(operation);
    if (this.#length === this.#partitionOf.length) {
      this.#partitionOf = growInt32Array(this.#partitionOf);
      this.#previousPositions = growInt32Array(this.#previousPositions);
    }
    const position = this.#length++;
    this.#partitionOf[position] = partition;
    const rows = this.#rows[partition];
    if (rows !== undefined) rows.write(operation);
    else if (this.#replay?.add(partition, operation, position)) {
      this.#previousPositions[position] = this.#newestPositions[partition]!;
      this.#newestPositions[partition] = position;
    } else if (this.#remainingEagerPartitions > 0) this.#startRows(partition).write(operation);
  }

  /** The partitions, each of which collects its operations on first access. Throws `MalformedHistory`, like `read`. */
  get partitions(): readonly Partition<I, O>[] {
    return this.read().partitions;
  }

  /** Returns the data that `checkRecording` needs. Throws `MalformedHistory` if an id occurs twice. */
  read(): Readonly<RecordedPartitions<S, I, O>> {
    if (this.#recordedPartitions?.length === this.#length) return this.#recordedPartitions;
    this.#validator.finish();
    const partitionOf = this.#partitionOf.subarray(0, this.#length);
    const { partitions } = splitByIndex(this.#operations, this.#labels, partitionOf);
    return (this.#recordedPartitions = {
      length: this.#length,
      partitions,
      rows: this.#rows,
      replay: this.#replay,
    });
  }

  #keyOf({ input }: GivenOperation<I, O>): string {
    const { keyOf, partition, name } = this.model;
    if (keyOf) return labelOfKey(keyOf.call(this.model, input));
    if (partition) throw new TypeError(`the model ${name} has no keyOf: pass the partition explicitly`);
    return '';
  }

  #partitionNumber(label: string): number {
    let partition = this.#partitionNumbers.get(label);
    if (partition === undefined) {
      partition = this.#labels.push(label) - 1;
      this.#partitionNumbers.set(label, partition);
      this.#rows.push(undefined);
      this.#newestPositions.push(-1);
    }
    this.#lastLabel = label;
    this.#lastPartition = partition;
    return partition;
  }

  /** Creates the rows of a partition, and writes a row for each operation that was already replayed. */
  #startRows(partition: number): Rows<S, I, O> {
    this.#remainingEagerPartitions--;
    const rows = new Rows(this.model, { makeChunk: this.#makeChunk, hash: this.#hashState });
    const replayed: number[] = [];
    for (let at = this.#newestPositions[partition]!; at >= 0; at = this.#previousPositions[at]!)
      replayed.push(at);
    for (const at of replayed.reverse()) rows.write(this.#operations.at(at)!);
    return (this.#rows[partition] = rows);
  }

  /** Allocates a chunk from a shared slab. With thousands of keys, separate buffers would cost more than the rows. */
  readonly #makeChunk = (rows: number): Chunk => {
    const floats = FLOATS_PER_ROW * rows;
    if (this.#slabUsed + floats > this.#slab.length) {
      this.#slabRows = Math.max(Math.min(2 * this.#slabRows, MAX_SLAB_ROWS), rows);
      this.#slab = new Float64Array(FLOATS_PER_ROW * this.#slabRows);
      this.#slabUsed = 0;
    }
    const begin = this.#slabUsed;
    this.#slabUsed += floats;
    return createChunkViews(this.#slab.subarray(begin, begin + floats));
  };
}
