/**
 * Event queue for virtual time: a binary heap ordered by (time, insertion order), so that simultaneous events have a
 * deterministic order.
 */
interface EventQueueEntry<T> {
  readonly at: number;
  readonly order: number;
  readonly item: T;
}

export class EventQueue<T> {
  readonly #heap: EventQueueEntry<T>[] = [];
  #scheduledCount = 0;

  add(at: number, item: T): void {
    const entry = { at, order: this.#scheduledCount++, item };
    let hole = this.#heap.push(entry) - 1;
    while (hole > 0) {
      const parent = (hole - 1) >> 1;
      if (!isBefore(entry, this.#heap[parent]!)) break;
      this.#heap[hole] = this.#heap[parent]!;
      hole = parent;
    }
    this.#heap[hole] = entry;
  }

  /** Removes and returns the earliest event, or undefined if the queue is empty. */
  takeEarliest(): EventQueueEntry<T> | undefined {
    const first = this.#heap[0];
    const last = this.#heap.pop();
    if (last === undefined || last === first) return first;
    let hole = 0;
    for (;;) {
      let child = 2 * hole + 1;
      if (child >= this.#heap.length) break;
      if (child + 1 < this.#heap.length && isBefore(this.#heap[child + 1]!, this.#heap[child]!)) child++;
      if (!isBefore(this.#heap[child]!, last)) break;
      this.#heap[hole] = this.#heap[child]!;
      hole = child;
    }
    this.#heap[hole] = last;
    return first;
  }
}

function isBefore<T>(a: EventQueueEntry<T>, b: EventQueueEntry<T>): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order);
}
