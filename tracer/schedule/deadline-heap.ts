/** The parked threads that have a deadline, earliest first. */

/** An element of the heap. Its deadline must not change while it is in the heap. */
export interface HeapElement {
  readonly deadline: number;
  /** The element's position, which only the heap sets, or -1. */
  heapIndex: number;
}

export class DeadlineHeap<Item extends HeapElement> {
  readonly #items: Item[] = [];

  get first(): Item | undefined {
    return this.#items[0];
  }

  add(item: Item): void {
    this.#siftFrom(item, this.#items.length);
  }

  /** Does nothing if `item` is not in the heap. */
  remove(item: Item): void {
    const index = item.heapIndex;
    if (index < 0) return;
    item.heapIndex = -1;
    const last = this.#items.pop()!;
    if (last !== item) this.#siftFrom(last, index);
  }

  /** Stores `item`, starting from the free position `index`. */
  #siftFrom(item: Item, index: number): void {
    const items = this.#items;
    while (index > 0 && items[(index - 1) >> 1]!.deadline > item.deadline)
      index = this.#moveItem((index - 1) >> 1, index);
    for (let child = index * 2 + 1; child < items.length; child = index * 2 + 1) {
      if (child + 1 < items.length && items[child + 1]!.deadline < items[child]!.deadline) child++;
      if (items[child]!.deadline >= item.deadline) break;
      index = this.#moveItem(child, index);
    }
    items[index] = item;
    item.heapIndex = index;
  }

  /** Returns the position that became free. */
  #moveItem(from: number, to: number): number {
    const item = this.#items[from]!;
    this.#items[to] = item;
    item.heapIndex = to;
    return from;
  }
}
