/**
 * Derives the dependencies between transactions on lists. The result is exact, because a read shows the order of all
 * earlier appends. Also collects reads that no order of transactions can explain.
 */
import {
  addWriteOrderEdges,
  addAntiDependencies,
  addRealTimeEdges,
  addSessionEdges,
  estimateEdgeCount,
  type VersionOrder,
  type ExternalRead,
} from './edges.ts';
import { Graph, WRITE_READ } from '../graph.ts';
import type { ReadAnomaly } from '../read-anomaly.ts';
import { FAILED, OK, type Recording, UNKNOWN } from '../recording.ts';

export interface Dependencies {
  readonly graph: Graph;
  readonly misreads: readonly ReadAnomaly[];
  readonly versionOrders: readonly VersionOrder[];
  readonly externalReads: readonly ExternalRead[];
  /** By element: its position in its key's append order, or -1. */
  readonly appendPositions: Int32Array;
}

/** With `unknownAs` FAILED, no transaction of unknown outcome has taken effect, even if its appends were read. */
export function dependenciesOf(recording: Recording, unknownAs?: typeof FAILED): Dependencies {
  const misreads: ReadAnomaly[] = [];
  const live = effectiveTransactions(recording, unknownAs !== FAILED);
  const lines = versionOrdersOf(recording, live, misreads);
  const places = new Int32Array(recording.values.length).fill(-1);
  for (const { elements } of lines) elements.forEach((element, place) => (places[element] = place));
  const graph = new Graph(recording.length, estimateEdgeCount(recording));
  const { externalReads } = new ReadAnalyzer(recording, lines, places, live, graph, misreads);
  addWriteOrderEdges(recording, lines, graph);
  addAntiDependencies(recording, lines, externalReads, graph, misreads);
  addRealTimeEdges(recording, live, graph);
  addSessionEdges(recording, live, graph);
  return {
    graph,
    misreads,
    versionOrders: lines,
    externalReads,
    appendPositions: places,
  };
}

/** Marks committed transactions, and those of unknown outcome with an append that a committed read returned. */
function effectiveTransactions(recording: Recording, countsUnknown: boolean): Uint8Array {
  const { writers, keys, irregularLists, outcomes } = recording;
  const live = new Uint8Array(recording.length);
  for (let one = 0; one < live.length; one++) if (outcomes.at(one) === OK) live[one] = 1;
  if (!countsUnknown) return live;
  const markObserved = (elements: readonly number[]): void => {
    for (const element of elements) {
      const writer = writers.at(element);
      if (writer >= 0 && outcomes.at(writer) === UNKNOWN) live[writer] = 1;
    }
  };
  for (const { longestElements } of keys) markObserved(longestElements);
  for (const elements of irregularLists) markObserved(elements);
  return live;
}

function versionOrdersOf(recording: Recording, live: Uint8Array, misreads: ReadAnomaly[]): VersionOrder[] {
  const { keys, writers, elementKeys } = recording;
  const hasFailed = (element: number): boolean => writers.at(element) >= 0 && live[writers.at(element)] === 0;
  const lines = keys.map(({ longestElements }) => ({
    elements: longestElements.some(hasFailed)
      ? longestElements.filter((element) => !hasFailed(element))
      : longestElements,
    unreadWriters: [] as number[],
  }));
  // Once the elements of failed transactions are removed, another read may extend the key's longest read. That read
  // then defines the order.
  for (const elements of recording.irregularLists) {
    const key = elementKeys.at(elements[0]!);
    const effectiveElements = elements.filter((element) => !hasFailed(element));
    const line = lines[key]!;
    if (
      effectiveElements.length > line.elements.length &&
      line.elements.every((element, at) => element === effectiveElements[at])
    ) {
      lines[key] = { ...line, elements: effectiveElements };
    }
  }
  const shown = new Uint8Array(recording.values.length);
  for (const [key, { elements }] of lines.entries()) {
    for (const element of elements) {
      if (writers.at(element) < 0)
        misreads.push({ name: 'garbage read', reader: -1, key, element, other: -1 });
      if (shown[element] === 1)
        misreads.push({ name: 'duplicate element', reader: -1, key, element, other: -1 });
      shown[element] = 1;
    }
  }
  for (let element = 0; element < shown.length; element++) {
    const writer = writers.at(element);
    const { unreadWriters } = lines[elementKeys.at(element)]!;
    if (shown[element] === 0 && writer >= 0 && live[writer] === 1 && unreadWriters.at(-1) !== writer)
      unreadWriters.push(writer);
  }
  return lines;
}

/** Up to this many steps are compared pairwise. */
const MAX_PAIRWISE_STEPS = 8;

/** Examines the reads of committed transactions: adds write-read edges and records impossible reads. */
class ReadAnalyzer {
  readonly externalReads: ExternalRead[] = [];
  readonly #recording: Recording;
  readonly #versionOrders: readonly VersionOrder[];
  readonly #live: Uint8Array;
  readonly #graph: Graph;
  readonly #misreads: ReadAnomaly[];
  /** By element: 1 where the same transaction appended more to the same key later. */
  readonly #isIntermediate: Uint8Array;

  constructor(
    recording: Recording,
    lines: readonly VersionOrder[],
    places: Int32Array,
    live: Uint8Array,
    graph: Graph,
    misreads: ReadAnomaly[],
  ) {
    this.#recording = recording;
    this.#versionOrders = lines;
    this.#live = live;
    this.#graph = graph;
    this.#misreads = misreads;
    this.#isIntermediate = new Uint8Array(recording.values.length);
    this.#checkOwnAppendOrder(places, live);
    for (let one = 0; one < recording.length; one++) {
      if (recording.outcomes.at(one) === OK) this.#analyzeTransaction(one);
    }
  }

  /** Checks that a transaction's appends to a key keep their order, and marks all but the last as intermediate. */
  #checkOwnAppendOrder(places: Int32Array, live: Uint8Array): void {
    const { firstSteps, stepKeys, stepValues, length } = this.#recording;
    for (let one = 0; one < length; one++) {
      if (live[one] !== 1 || !this.#mayRevisitKey(one)) continue;
      const last = new Map<number, number>();
      for (let step = firstSteps.at(one); stepKeys.at(step) >= 0; step++) {
        const key = stepKeys.at(step);
        const element = stepValues.at(step);
        if (element < 0) continue;
        const before = last.get(key);
        last.set(key, element);
        if (before === undefined) continue;
        this.#isIntermediate[before] = 1;
        const first = places[before]!;
        const second = places[element]!;
        if (second >= 0 && (first < 0 || first > second)) {
          this.#misreads.push({ name: 'incompatible order', reader: one, key, element, other: -1 });
        }
      }
    }
  }

  /** Whether a transaction may access a key twice. Always true for more than `MAX_PAIRWISE_STEPS` steps after the first. */
  #mayRevisitKey(one: number): boolean {
    const { firstSteps, stepKeys } = this.#recording;
    const first = firstSteps.at(one);
    for (let step = first + 1; stepKeys.at(step) >= 0; step++) {
      if (step - first > MAX_PAIRWISE_STEPS) return true;
      for (let before = first; before < step; before++) {
        if (stepKeys.at(before) === stepKeys.at(step)) return true;
      }
    }
    return false;
  }

  /** The common case: one step per key, and every list read is a prefix of the key's append order. */
  #isCommonCase(one: number): boolean {
    const { firstSteps, stepKeys, stepValues, reads, keys } = this.#recording;
    for (let step = firstSteps.at(one); stepKeys.at(step) >= 0; step++) {
      const key = stepKeys.at(step);
      const value = stepValues.at(step);
      if (
        value < 0 &&
        (reads.at(-1 - value) < 0 || this.#versionOrders[key]!.elements !== keys[key]!.longestElements)
      )
        return false;
    }
    return !this.#mayRevisitKey(one);
  }

  #analyzeTransaction(one: number): void {
    const { firstSteps, stepKeys, stepValues, reads } = this.#recording;
    if (this.#isCommonCase(one)) {
      for (let step = firstSteps.at(one); stepKeys.at(step) >= 0; step++) {
        if (stepValues.at(step) >= 0) continue;
        const key = stepKeys.at(step);
        const length = reads.at(-1 - stepValues.at(step));
        this.#addReadDependency(one, key, length);
        this.externalReads.push({ reader: one, key, length });
      }
      return;
    }
    const ownWrites = new Map<number, number[]>();
    const seen = new Map<number, readonly number[]>();
    for (let step = firstSteps.at(one); stepKeys.at(step) >= 0; step++) {
      const key = stepKeys.at(step);
      const value = stepValues.at(step);
      if (value >= 0) {
        ownWrites.getOrInsert(key, []).push(value);
        const before = seen.get(key);
        if (before !== undefined) seen.set(key, [...before, value]);
        continue;
      }
      const list = this.#elementsRead(key, -1 - value);
      const tail = ownWrites.get(key) ?? [];
      const length = list.length - tail.length;
      const commonFields = { reader: one, key, element: list.at(-1) ?? -1, other: -1 };
      if (!tail.every((element, at) => list[length + at] === element)) {
        this.#misreads.push({ ...commonFields, name: 'internal', element: tail.at(-1)! });
        this.#compatibleLength(one, key, list);
        continue;
      }
      const before = seen.get(key);
      if (before !== undefined && !areListsEqual(before, list))
        this.#misreads.push({ ...commonFields, name: 'internal' });
      seen.set(key, list);
      const compatibleLength = this.#compatibleLength(one, key, list);
      if (compatibleLength === undefined) continue;
      const base = compatibleLength - tail.length;
      this.#addReadDependency(one, key, base);
      if (before === undefined) this.externalReads.push({ reader: one, key, length: base });
    }
  }

  #elementsRead(key: number, read: number): readonly number[] {
    const { reads, irregularLists, keys } = this.#recording;
    const length = reads.at(read);
    return length < 0 ? irregularLists[-1 - length]! : keys[key]!.longestElements.slice(0, length);
  }

  /** Counts the list's non-failed elements. Returns undefined if they are not a prefix of the append order. */
  #compatibleLength(reader: number, key: number, list: readonly number[]): number | undefined {
    const { writers } = this.#recording;
    const { elements } = this.#versionOrders[key]!;
    let keptCount = 0;
    for (const element of list) {
      const other = writers.at(element);
      if (other >= 0 && this.#live[other] === 0) {
        this.#misreads.push({ name: 'aborted read', reader, key, element, other });
      } else if (elements[keptCount++] !== element) {
        const name = other < 0 ? 'garbage read' : 'incompatible order';
        this.#misreads.push({ name, reader, key, element, other });
        return undefined;
      }
    }
    return keptCount;
  }

  /** Adds the dependency on the writer of the last of the first `length` elements, or records a misread. */
  #addReadDependency(reader: number, key: number, length: number): void {
    if (length <= 0) return;
    const element = this.#versionOrders[key]!.elements[length - 1]!;
    const other = this.#recording.writers.at(element);
    if (other === reader) this.#misreads.push({ name: 'future read', reader, key, element, other });
    else if (this.#isIntermediate[element] === 1)
      this.#misreads.push({ name: 'intermediate read', reader, key, element, other });
    else if (other >= 0) this.#graph.add(other, reader, WRITE_READ, element);
  }
}

function areListsEqual(one: readonly number[], other: readonly number[]): boolean {
  return one.length === other.length && one.every((element, at) => element === other[at]);
}
