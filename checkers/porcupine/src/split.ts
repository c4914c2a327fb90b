/**
 * A partitioned history, together with the memory order of its operations, which is the recording order. Full passes
 * use memory order, because iterating partition by partition misses the cache on every operation and takes three times
 * as long. Operations may be created on access, so they are not retained.
 */
import { validateOperations, OperationValidator } from './events.ts';
import type { Model, Operation, Operations, Partition } from './model.ts';
import { partitionByKey, keyOf } from './models/observe.ts';

export interface PartitionedHistory<I, O> {
  readonly partitions: readonly LazyPartition<I, O>[];
  /** The operations of all partitions in memory order, which preserves the order within each partition. */
  readonly operations: Operations<I, O>;
  /** Partition index of each operation, by position in `operations`. */
  readonly partitionOf: Int32Array;
  /** The first pass over the operations must call these validators. Absent if the history is already validated. */
  readonly validators?: Validators;
}

/** Collects the operations of the partition with the given index. */
type CollectOperations<I, O> = (partition: number) => readonly Operation<I, O>[];

/** A partition that collects its operations on first access. `zones` usually never accesses them. */
export class LazyPartition<I, O> implements Partition<I, O> {
  readonly label: string;
  /** Number of operations. */
  readonly length: number;
  readonly #position: number;
  readonly #collectOperations: CollectOperations<I, O>;
  readonly #viewOf: (partition: number) => Operations<I, O>;
  #operations: readonly Operation<I, O>[] | undefined;

  constructor(
    label: string,
    length: number,
    position: number,
    collectOperations: CollectOperations<I, O>,
    viewOf: (partition: number) => Operations<I, O> = collectOperations,
  ) {
    this.#viewOf = viewOf;
    this.label = label;
    this.length = length;
    this.#position = position;
    this.#collectOperations = collectOperations;
  }

  get operations(): readonly Operation<I, O>[] {
    return (this.#operations ??= this.#collectOperations(this.#position));
  }

  /** The operations, without collecting those that are created on access. */
  get view(): Operations<I, O> {
    return this.#operations ?? this.#viewOf(this.#position);
  }

  /** Returns the operations without caching them, for a single pass over up to a million partitions. */
  readUncached(): readonly Operation<I, O>[] {
    return this.#operations ?? this.#collectOperations(this.#position);
  }
}

/** One validator per partition, or a single validator for all partitions. */
class Validators {
  readonly #validators: readonly OperationValidator[];

  constructor(partitions: readonly Operations[]) {
    this.#validators = partitions.map((operations) => new OperationValidator(operations));
  }

  /** Throws `MalformedHistory`, as does `finish`. */
  validate(operation: Operation, partition: number): void {
    this.#validators[this.#validators.length === 1 ? 0 : partition]!.validate(operation);
  }

  /** Checks for duplicate ids. Call after the last `validate`. */
  finish(): void {
    for (const validator of this.#validators) validator.finish();
  }
}

/** Partitions a history as the model specifies. Throws `MalformedHistory`. */
export function partitionHistory<S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
): PartitionedHistory<I, O> {
  if ((model.partition as unknown) === partitionByKey)
    return splitByKey(operations as Operations<{ readonly key?: string } & I, O>);
  if (!model.partition) {
    const singleSplit = splitByIndex(operations, [''], new Int32Array(operations.length));
    return { ...singleSplit, validators: new Validators([operations]) };
  }
  validateOperations(operations);
  return interleavedSplit(model.partition(operationsToArray(operations)));
}

/** Wraps a history that is already partitioned. */
export function splitFromPartitions<I, O>(partitions: readonly Partition<I, O>[]): PartitionedHistory<I, O> {
  const validators = new Validators(partitions.map(({ operations }) => operations));
  return { ...interleavedSplit(partitions), validators };
}

/** Combines `partitionByKey` and `validateOperations` in one pass. */
function splitByKey<I extends { readonly key?: string }, O>(
  operations: Operations<I, O>,
): PartitionedHistory<I, O> {
  const partitionOf = new Int32Array(operations.length);
  const labels = new Map<string, number>();
  validateOperations(operations, ({ input }, i) => {
    const label = keyOf(input);
    const partition = labels.getOrInsert(label, labels.size);
    partitionOf[i] = partition;
  });
  return splitByIndex(operations, [...labels.keys()], partitionOf);
}

/** Builds a `PartitionedHistory`. `partitionOf` maps each operation's position to an index into `labels`. */
export function splitByIndex<I, O>(
  operations: Operations<I, O>,
  labels: readonly string[],
  partitionOf: Int32Array,
): PartitionedHistory<I, O> {
  const counts = labels.map(() => 0);
  for (let i = 0; i < partitionOf.length; i++) counts[partitionOf[i]!]!++;
  const first = startOffsets(counts);
  let brought: readonly (readonly Operation<I, O>[])[] | undefined;
  let positions: Int32Array | undefined;
  const viewOf = (partition: number): Operations<I, O> => {
    if (labels.length === 1) return operations;
    // For an array, collect all partitions in one pass in memory order.
    if (Array.isArray(operations))
      return (brought ??= collectAllPartitions(operations, partitionOf, counts))[partition]!;
    const own = (positions ??= groupPositionsByPartition(partitionOf, first)).subarray(first[partition]!);
    return { length: counts[partition]!, at: (position) => operations.at(own[position]!) };
  };
  const bring = (partition: number): readonly Operation<I, O>[] => operationsToArray(viewOf(partition));
  const partitions = labels.map((label, i) => new LazyPartition(label, counts[i]!, i, bring, viewOf));
  return { partitions, operations, partitionOf };
}

function collectAllPartitions<I, O>(
  operations: readonly Operation<I, O>[],
  partitionOf: Int32Array,
  counts: readonly number[],
): readonly (readonly Operation<I, O>[])[] {
  const all = counts.map((count) => new Array<Operation<I, O>>(count));
  const next = new Int32Array(counts.length);
  for (let i = 0; i < operations.length; i++) {
    const partition = partitionOf[i]!;
    all[partition]![next[partition]!++] = operations[i]!;
  }
  return all;
}

/** Operations per batch, over all partitions: small enough for the cache, large enough for a thousand partitions. */
const BATCH_SIZE = 32_768;

/** Builds a `PartitionedHistory` if the memory order is unknown, assuming that all partitions grew at a steady rate. */
function interleavedSplit<I, O>(givenPartitions: readonly Partition<I, O>[]): PartitionedHistory<I, O> {
  const counts = givenPartitions.map(({ operations }) => operations.length);
  const bring = (partition: number): readonly Operation<I, O>[] => givenPartitions[partition]!.operations;
  const partitions = givenPartitions.map(({ label }, i) => new LazyPartition(label, counts[i]!, i, bring));
  const all = counts.reduce((sum, count) => sum + count, 0);
  const partitionOf = new Int32Array(all);
  if (givenPartitions.length === 1)
    return { partitions, operations: givenPartitions[0]!.operations, partitionOf };
  const inOrder: Operation<I, O>[] = [];
  const stretches = Math.ceil(all / BATCH_SIZE);
  for (let stretch = 0; stretch < stretches; stretch++) {
    givenPartitions.forEach(({ operations }, partition) => {
      const begin = Math.floor((operations.length * stretch) / stretches);
      const end = Math.floor((operations.length * (stretch + 1)) / stretches);
      partitionOf.fill(partition, inOrder.length, inOrder.length + end - begin);
      for (let i = begin; i < end; i++) inOrder.push(operations[i]!);
    });
  }
  return { partitions, operations: inOrder, partitionOf };
}

function startOffsets(counts: readonly number[]): Int32Array {
  const first = new Int32Array(counts.length);
  for (let i = 1; i < first.length; i++) first[i] = first[i - 1]! + counts[i - 1]!;
  return first;
}

/** Returns the positions of the operations, grouped by partition. */
function groupPositionsByPartition(partitionOf: Int32Array, first: Int32Array): Int32Array {
  const positions = new Int32Array(partitionOf.length);
  const next = first.slice();
  for (let i = 0; i < partitionOf.length; i++) positions[next[partitionOf[i]!]!++] = i;
  return positions;
}

/** Calls `visit` for each operation and its partition index, in memory order. */
export function visitInMemoryOrder<I, O>(
  { operations, partitionOf }: PartitionedHistory<I, O>,
  visit: (operation: Operation<I, O>, partition: number) => void,
): void {
  for (let i = 0; i < partitionOf.length; i++) visit(operations.at(i)!, partitionOf[i]!);
}

export function operationsToArray<I, O>(operations: Operations<I, O>): readonly Operation<I, O>[] {
  return Array.isArray(operations)
    ? (operations as readonly Operation<I, O>[])
    : Array.from({ length: operations.length }, (_, i) => operations.at(i)!);
}
