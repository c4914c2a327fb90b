/** A binary heap of integers, ordered by `ranks[item]`, lowest first. */
export class Heap {
  readonly #ranks: Int32Array;
  readonly #items: number[] = [];

  constructor(ranks: Int32Array) {
    this.#ranks = ranks;
  }

  push(item: number): void {
    const items = this.#items;
    const rank = this.#ranks[item]!;
    let at = items.length;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (this.#ranks[items[parent]!]! <= rank) break;
      items[at] = items[parent]!;
      at = parent;
    }
    items[at] = item;
  }

  peek(): number | undefined {
    return this.#items[0];
  }

  pop(): number | undefined {
    const items = this.#items;
    const top = items[0];
    const last = items.pop();
    if (last === undefined || items.length === 0) return top;
    const rank = this.#ranks[last]!;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= items.length) break;
      if (child + 1 < items.length && this.#ranks[items[child + 1]!]! < this.#ranks[items[child]!]!) child++;
      if (this.#ranks[items[child]!]! >= rank) break;
      items[at] = items[child]!;
      at = child;
    }
    items[at] = last;
    return top;
  }
}
