/** Binary heap for events in the more distant future. Adds and removes in O(log n). */
import type { SimEvent } from './event.ts';

/** Number of cancelled events that may always stay in the heap, because removing them would cost more. */
const MAX_IGNORED_CANCELLED_EVENTS = 32;
/**
 * The numbers stored per heap entry: the time, a sequence number for ties, the event's index in `#events` (its *slot*),
 * and one unused.
 */
const FIELDS_PER_ENTRY = 4;

export class EventHeap {
  /**
   * Min-heap: entry i is no later than entries 2i + 1 and 2i + 2. Holds only numbers, because moving object references
   * incurs the garbage collector's write barrier.
   */
  #heap = assignSlots(new Float64Array(FIELDS_PER_ENTRY * 64), 0);
  /** Offset just past the last entry. */
  #endOffset = 0;
  /** Events indexed by slot. The slots of entries past the end of the heap are free. */
  readonly #events: (SimEvent | undefined)[] = [];
  #frontSequenceNumber = 0;
  #nextSequenceNumber = 0;
  #cancelledCount = 0;

  /** Time of the first entry, which may be a cancelled event. Infinity if the heap is empty. */
  get earliestTime(): number {
    return this.#endOffset === 0 ? Infinity : this.#heap[0]!;
  }

  /** Adds an event after all others with the same time. */
  add(event: SimEvent): void {
    this.#siftUp(event, this.#nextSequenceNumber++);
  }

  /** Adds an event before all others with the same time. */
  addFirst(event: SimEvent): void {
    this.#siftUp(event, --this.#frontSequenceNumber);
  }

  /** Removes and returns the earliest event that is not cancelled. */
  takeEarliest(): SimEvent | undefined {
    while (this.#endOffset > 0) {
      const heap = this.#heap;
      const last = (this.#endOffset -= FIELDS_PER_ENTRY);
      const free = heap[2]!;
      const event = this.#events[free]!;
      this.#events[free] = undefined;
      if (last > 0) {
        const slot = heap[last + 2]!;
        heap[last + 2] = free;
        this.#siftDown(heap[last]!, heap[last + 1]!, slot, 0);
      }
      if (event.callback !== undefined) return event;
      this.#cancelledCount--;
    }
    return undefined;
  }

  /** Records that an event in the heap was cancelled. */
  onCancel(): void {
    this.#cancelledCount++;
    // Remove cancelled events once they make up half the heap. Most requests complete long before their timeout, and
    // thousands of cancelled timeouts would deepen the heap.
    if (
      this.#cancelledCount > MAX_IGNORED_CANCELLED_EVENTS &&
      2 * FIELDS_PER_ENTRY * this.#cancelledCount > this.#endOffset
    )
      this.#removeCancelled();
  }

  #siftUp(event: SimEvent, sequence: number): void {
    if (this.#endOffset === this.#heap.length) this.#grow();
    const heap = this.#heap;
    const { time } = event;
    let at = this.#endOffset;
    this.#endOffset += FIELDS_PER_ENTRY;
    const slot = heap[at + 2]!;
    this.#events[slot] = event;
    while (at > 0) {
      const parent = ((at - FIELDS_PER_ENTRY) >>> 3) << 2; // half the offset, aligned to an entry
      if (heap[parent]! < time || (heap[parent] === time && heap[parent + 1]! < sequence)) break;
      setHeapEntry(heap, at, heap[parent]!, heap[parent + 1]!, heap[parent + 2]!);
      at = parent;
    }
    setHeapEntry(heap, at, time, sequence, slot);
  }

  /** Sifts an entry down from offset `at` to its position. */
  #siftDown(time: number, sequence: number, slot: number, at: number): void {
    const heap = this.#heap;
    const end = this.#endOffset;
    for (;;) {
      let child = 2 * at + FIELDS_PER_ENTRY;
      if (child >= end) break;
      let earliest = heap[child]!;
      const other = child + FIELDS_PER_ENTRY;
      if (other < end) {
        const time = heap[other]!;
        if (time < earliest || (time === earliest && heap[other + 1]! < heap[child + 1]!)) {
          child = other;
          earliest = time;
        }
      }
      if (time < earliest || (time === earliest && sequence < heap[child + 1]!)) break;
      setHeapEntry(heap, at, earliest, heap[child + 1]!, heap[child + 2]!);
      at = child;
    }
    setHeapEntry(heap, at, time, sequence, slot);
  }

  /** Removes cancelled events. */
  #removeCancelled(): void {
    const heap = this.#heap;
    let end = 0;
    for (let at = 0; at < this.#endOffset; at += FIELDS_PER_ENTRY) {
      const slot = heap[at + 2]!;
      if (this.#events[slot]!.callback === undefined) continue;
      heap[at + 2] = heap[end + 2]!;
      setHeapEntry(heap, end, heap[at]!, heap[at + 1]!, slot);
      end += FIELDS_PER_ENTRY;
    }
    for (let at = end; at < this.#endOffset; at += FIELDS_PER_ENTRY) this.#events[heap[at + 2]!] = undefined;
    this.#endOffset = end;
    this.#cancelledCount = 0;
    for (let at = ((end >>> 3) << 2) - FIELDS_PER_ENTRY; at >= 0; at -= FIELDS_PER_ENTRY)
      this.#siftDown(heap[at]!, heap[at + 1]!, heap[at + 2]!, at);
  }

  #grow(): void {
    const larger = new Float64Array(2 * this.#heap.length);
    larger.set(this.#heap);
    this.#heap = assignSlots(larger, this.#heap.length);
  }
}

function setHeapEntry(heap: Float64Array, at: number, time: number, sequence: number, slot: number): void {
  heap[at] = time;
  heap[at + 1] = sequence;
  heap[at + 2] = slot;
}

/** Assigns a unique slot to each entry from offset `from` onwards. */
function assignSlots(heap: Float64Array, from: number): Float64Array {
  for (let at = from; at < heap.length; at += FIELDS_PER_ENTRY) heap[at + 2] = at / FIELDS_PER_ENTRY;
  return heap;
}
