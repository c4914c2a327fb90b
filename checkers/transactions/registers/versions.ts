/**
 * Indexes a register history by version: who wrote each value, and who read it. Reads that no order of transactions can
 * explain are collected as misreads.
 */
import type { ReadAnomaly } from '../read-anomaly.ts';
import { FAILED, OK, type Recording, UNKNOWN } from '../recording.ts';

/** The initial value of a register, or the last value that one transaction wrote to it. */
export interface Version {
  readonly key: number;
  /** -1 for null. */
  readonly element: number;
  /** -1 for the initial version. */
  readonly writer: number;
  /** Committed transactions that read the version and did not write the key. */
  readonly readers: readonly number[];
  /** Committed transactions that read the version and wrote the key. More than one is a lost update. */
  readonly updaters: readonly number[];
}

/** Two versions of one register. */
export type VersionPair = readonly [one: number, other: number];

/** A read of a value that several versions have. */
export interface AmbiguousRead {
  readonly reader: number;
  readonly key: number;
  /** The versions with that value. The list is shared between reads, so it can include the reader's own version. */
  readonly candidates: readonly number[];
}

export interface Versions {
  /** The initial version of key `k` is `allVersions[k]`. */
  readonly allVersions: readonly Version[];
  /** By key, without the initial version. */
  readonly byKey: readonly (readonly number[])[];
  /** By transaction: 1 if it committed, or if its outcome is unknown and a read may have returned one of its writes. */
  readonly tookEffect: Uint8Array;
  /** By transaction: the versions that it read from other transactions, and the versions that it wrote. */
  readonly read: readonly (readonly number[])[];
  readonly writtenVersions: readonly (readonly number[])[];
  readonly misreads: readonly ReadAnomaly[];
  /** These reads are missing from `read`, `readers` and `updaters`. */
  readonly ambiguousReads: readonly AmbiguousRead[];
  /** The transactions whose reads were left out by `withoutReadsOf`. */
  readonly ignoredReaders?: ReadonlySet<number>;
}

interface MutableVersion extends Version {
  element: number;
  readers: number[];
  updaters: number[];
}

/** Shared by millions of versions to save memory; never modified. */
const EMPTY_LIST: number[] = [];

/** `sources` assigns a version to each ambiguous read, in the order of `ambiguousReads`. */
export function indexVersions(recording: Recording, sources?: readonly number[]): Versions {
  return new VersionIndexer(recording, sources).index();
}

/** Returns the index as if the transactions had read nothing. Shares all that does not change with `versions`. */
export function withoutReadsOf(versions: Versions, ignoredReaders: ReadonlySet<number>): Versions {
  const allVersions = versions.allVersions.slice();
  const read = versions.read.slice();
  const isKept = (reader: number): boolean => !ignoredReaders.has(reader);
  for (const version of new Set([...ignoredReaders].flatMap((reader) => read[reader]!))) {
    const { key, element, writer, readers, updaters } = allVersions[version]!;
    allVersions[version] = {
      key,
      element,
      writer,
      readers: readers.filter(isKept),
      updaters: updaters.filter(isKept),
    };
  }
  for (const reader of ignoredReaders) read[reader] = EMPTY_LIST;
  return { ...versions, allVersions, read, ignoredReaders };
}

class VersionIndexer {
  readonly #recording: Recording;
  readonly #sources: Iterator<number, undefined> | undefined;
  readonly #isEffective: Uint8Array;
  readonly #allVersions: MutableVersion[];
  readonly #versionsByKey: number[][];
  /** By element; -1 if its transaction overwrote it or is not live. */
  readonly #versionOf: Int32Array;
  /** For each value that was written more than once: the versions that have the value. */
  readonly #candidates = new Map<number, readonly number[]>();
  readonly #misreads: ReadAnomaly[] = [];
  readonly #ambiguousReads: AmbiguousRead[] = [];

  constructor(recording: Recording, sources: readonly number[] | undefined) {
    this.#recording = recording;
    this.#sources = sources?.values();
    this.#isEffective = effectiveTransactions(recording);
    this.#allVersions = recording.keys.map(({ initial }, key) => ({
      key,
      element: initial,
      writer: -1,
      readers: EMPTY_LIST,
      updaters: EMPTY_LIST,
    }));
    this.#versionsByKey = recording.keys.map(() => []);
    this.#versionOf = new Int32Array(recording.values.length).fill(-1);
  }

  index(): Versions {
    const writtenVersions = this.#indexWrites();
    const read = this.#indexReads(writtenVersions);
    const allVersions = this.#allVersions;
    const misreads = this.#misreads;
    for (const { key, element, updaters } of allVersions) {
      if (updaters.length < 2) continue;
      misreads.push({ name: 'lost update', reader: updaters[1]!, key, element, other: updaters[0]! });
    }
    return {
      allVersions,
      byKey: this.#versionsByKey,
      tookEffect: this.#isEffective,
      read,
      writtenVersions,
      misreads,
      ambiguousReads: this.#ambiguousReads,
    };
  }

  #indexWrites(): (readonly number[])[] {
    const { length, keys, firstSteps, stepKeys, stepValues } = this.#recording;
    const all = this.#allVersions;
    const latest = Int32Array.from(keys, (_, key) => key);
    const written: (readonly number[])[] = [];
    const writtenVersions: number[] = [];
    for (let writer = 0; writer < length; writer++) {
      let count = 0;
      for (
        let step = firstSteps.at(writer);
        this.#isEffective[writer] === 1 && stepKeys.at(step) >= 0;
        step++
      ) {
        const element = stepValues.at(step);
        if (element < 0) continue;
        const key = stepKeys.at(step);
        const previous = all[latest[key]!]!;
        if (previous.writer === writer) {
          this.#versionOf[previous.element] = -1;
          previous.element = element;
        } else {
          writtenVersions[count++] = latest[key] = all.length;
          this.#versionsByKey[key]!.push(all.length);
          all.push({ key, element, writer, readers: EMPTY_LIST, updaters: EMPTY_LIST });
        }
        this.#versionOf[element] = latest[key]!;
      }
      written.push(count === 0 ? EMPTY_LIST : writtenVersions.slice(0, count));
    }
    return written;
  }

  #indexReads(written: readonly (readonly number[])[]): (readonly number[])[] {
    const recording = this.#recording;
    const { length, keys, outcomes, reads, firstSteps, stepKeys, stepValues } = recording;
    const read: (readonly number[])[] = [];
    // By key: the last transaction that accessed the key, the value that it should see there, and the last writer.
    const accessedBy = new Int32Array(keys.length).fill(-1);
    const expected = new Int32Array(keys.length);
    const writtenBy = new Int32Array(keys.length).fill(-1);
    const readVersions: number[] = [];
    for (let reader = 0; reader < length; reader++) {
      let count = 0;
      for (const version of written[reader]!) writtenBy[this.#allVersions[version]!.key] = reader;
      for (let step = firstSteps.at(reader); outcomes.at(reader) === OK && stepKeys.at(step) >= 0; step++) {
        const key = stepKeys.at(step);
        const value = stepValues.at(step);
        const element = value >= 0 ? recording.canonicalElement(value) : reads.at(-1 - value) - 1;
        const isFirst = accessedBy[key] !== reader;
        accessedBy[key] = reader;
        if (value >= 0 || isFirst) expected[key] = element;
        if (value >= 0 || (!isFirst && expected[key] === element)) continue;
        if (!isFirst) this.#recordMisread('internal', reader, key, expected[key]!, element);
        const source = this.#sourceOf(reader, key, element, isFirst);
        if (source < 0) continue;
        readVersions[count++] = source;
        const version = this.#allVersions[source]!;
        if (writtenBy[key] !== reader) version.readers = appendItem(version.readers, reader);
        else if (version.updaters.at(-1) !== reader) version.updaters = appendItem(version.updaters, reader);
      }
      read.push(count === 0 ? EMPTY_LIST : readVersions.slice(0, count));
    }
    return read;
  }

  /** Returns the version that a read returned, or -1 after recording why there is no single such version. */
  #sourceOf(reader: number, key: number, element: number, isFirst: boolean): number {
    const { keys, writers, repeatedWrites } = this.#recording;
    const isInitial = element === keys[key]!.initial;
    const writer = element < 0 ? -1 : writers.at(element);
    if (isInitial && writer < 0) return key;
    if (isInitial || (repeatedWrites.size > 0 && repeatedWrites.has(element)))
      return this.#sourceOfRepeated(reader, key, element, isFirst);
    if (writer !== reader && this.#versionOf[element]! >= 0) return this.#versionOf[element]!;
    return this.#recordUnreadable(reader, key, element, isFirst);
  }

  #sourceOfRepeated(reader: number, key: number, element: number, isFirst: boolean): number {
    const { keys, writers, outcomes, repeatedWrites } = this.#recording;
    const writes = repeatedWrites.get(element) ?? [element];
    let candidates = this.#candidates.get(element);
    if (candidates === undefined) {
      const versions = writes.map((write) => this.#versionOf[write]!).filter((version) => version >= 0);
      candidates = element === keys[key]!.initial ? [key, ...versions] : versions;
      this.#candidates.set(element, candidates);
    }
    // A repeated read of the key may have returned the transaction's own write, so it has no external source.
    if (!isFirst && writes.some((write) => writers.at(write) === reader)) return -1;
    // At most one candidate write is the reader's own, so three candidates are enough to tell whether there are zero,
    // one or several others.
    const others = candidates.slice(0, 3).filter((version) => this.#allVersions[version]!.writer !== reader);
    if (others.length === 1) return others[0]!;
    if (others.length === 0) {
      const write = writes.find((one) => outcomes.at(writers.at(one)) !== FAILED) ?? element;
      return this.#recordUnreadable(reader, key, write, isFirst);
    }
    if (this.#sources !== undefined) return this.#sources.next().value!;
    this.#ambiguousReads.push({ reader, key, candidates });
    return -1;
  }

  #recordUnreadable(reader: number, key: number, element: number, isFirst: boolean): -1 {
    const { writers, outcomes } = this.#recording;
    const writer = writers.at(element);
    if (writer < 0) this.#recordMisread('garbage read', reader, key, element);
    else if (outcomes.at(writer) === FAILED) this.#recordMisread('aborted read', reader, key, element);
    else if (writer !== reader) this.#recordMisread('intermediate read', reader, key, element);
    else if (isFirst) this.#recordMisread('future read', reader, key, element);
    return -1;
  }

  #recordMisread(
    name: ReadAnomaly['name'],
    reader: number,
    key: number,
    element: number,
    returned = element,
  ): void {
    const other = returned < 0 ? -1 : this.#recording.writers.at(returned);
    this.#misreads.push({ name, reader, key, element, other });
  }
}

function appendItem(list: number[], item: number): number[] {
  if (list === EMPTY_LIST) return [item];
  list.push(item);
  return list;
}

/**
 * Including a transaction of unknown outcome never breaks a level by itself: it has no reads and no end, so it can be
 * ordered last.
 */
function effectiveTransactions({
  length,
  outcomes,
  writers,
  reads,
  repeatedWrites,
  values,
}: Recording): Uint8Array {
  const live = new Uint8Array(length);
  for (let one = 0; one < length; one++) if (outcomes.at(one) === OK) live[one] = 1;
  const wasRead = new Uint8Array(values.length);
  for (let read = 0; read < reads.length; read++) if (reads.at(read) > 0) wasRead[reads.at(read) - 1] = 1;
  for (const [element, writes] of repeatedWrites)
    for (const write of writes) wasRead[write] = wasRead[element]!;
  for (let element = 0; element < values.length; element++) {
    const writer = writers.at(element);
    if (wasRead[element] === 1 && writer >= 0 && outcomes.at(writer) === UNKNOWN) live[writer] = 1;
  }
  return live;
}
