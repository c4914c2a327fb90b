/**
 * Counts the marks (named states) that a node reports, and notifies the host the next time that a watched mark is
 * reached.
 */
import type { MarkWait } from '../../mark-waiters.ts';

export class Marks {
  readonly #counts = new Map<string, number>();
  readonly #watches = new Map<string, Set<number>>();
  readonly #onReached: (watches: readonly number[]) => void;

  constructor(onReached: (watches: readonly number[]) => void) {
    this.#onReached = onReached;
  }

  get counts(): { readonly [mark: string]: number } {
    return Object.fromEntries(this.#counts);
  }

  recordReached(mark: string): void {
    this.#counts.set(mark, (this.#counts.get(mark) ?? 0) + 1);
    const watches = this.#watches.get(mark);
    if (watches === undefined) return;
    this.#watches.delete(mark);
    this.#onReached([...watches]);
  }

  watch({ id, mark }: MarkWait): void {
    const watches = this.#watches.get(mark);
    if (watches === undefined) this.#watches.set(mark, new Set([id]));
    else watches.add(id);
  }

  unwatch({ id, mark }: MarkWait): void {
    const watches = this.#watches.get(mark);
    if (watches?.delete(id) && watches.size === 0) this.#watches.delete(mark);
  }
}
