/**
 * Undo log of a file: the old contents of everything changed since its last sync. A power loss restores them.
 *
 * Each page is saved at most once between two syncs, so the log never outgrows the file. A sync covers the changes made
 * before it was requested, not those made while it is pending.
 */
import { ftruncateSync, fstatSync, readSync, writeSync } from 'node:fs';

const PAGE = 4096;

/** Given the numbers of a file's unsynced pages in ascending order, returns those that reached the disk anyway. */
export type Survivors = (pages: readonly number[]) => readonly number[];

/** The changes between two syncs. */
interface Epoch {
  /** The file's size when the epoch began. */
  readonly size: number;
  /** The smallest size that the file had during the epoch. */
  shortest: number;
  /** The contents of changed pages when the epoch began, by page number. */
  readonly pages: Map<number, Buffer>;
}

export class UndoLog {
  /** The unsynced changes, oldest first. The last epoch takes new changes, unless a sync has closed it. */
  readonly #epochs: Epoch[] = [];
  #closed = false;

  /** Whether the whole file is durable. */
  get isEmpty(): boolean {
    return this.#epochs.length === 0;
  }

  /** Call before the bytes in [from, to) are written. */
  beforeWrite(file: number, from: number, to: number): void {
    const { size, pages } = this.#current(file);
    if (from >= size) return;
    const end = Math.min(to, size);
    for (let page = Math.floor(from / PAGE); page * PAGE < end; page++) {
      if (!pages.has(page)) pages.set(page, readPage(file, page));
    }
  }

  beforeResize(file: number, size: number): void {
    this.beforeWrite(file, size, fstatSync(file).size);
    const epoch = this.#current(file);
    epoch.shortest = Math.min(epoch.shortest, size);
  }

  /** Call when a sync is requested, and call the result if the sync succeeds. */
  sync(): () => void {
    const last = this.#epochs.at(-1);
    this.#closed = true;
    return () => {
      if (last !== undefined) this.#epochs.splice(0, this.#epochs.indexOf(last) + 1);
    };
  }

  /** Restores all unsynced pages except the survivors. Returns the number of bytes that changed. */
  undo(file: number, survivors: Survivors = () => []): number {
    const [first] = this.#epochs;
    if (first === undefined) return 0;
    const { size } = fstatSync(file);
    const shortest = Math.min(...this.#epochs.map((epoch) => epoch.shortest));
    const old = new Map(this.#epochs.toReversed().flatMap(({ pages }) => [...pages]));
    const changed = new Set(old.keys());
    if (size > shortest)
      for (let page = Math.floor(shortest / PAGE); page * PAGE < size; page++) changed.add(page);
    const pages = [...changed].sort((a, b) => a - b);
    const kept = survivors(pages.filter((page) => page * PAGE < size));
    // Data that was written after a truncation cannot reach the disk before the truncation does.
    const oldSize = kept.length === 0 ? first.size : shortest;
    const newSize = Math.max(oldSize, Math.min(size, ((kept.at(-1) ?? -1) + 1) * PAGE));
    const isKept = new Set(kept);
    let undone = Math.abs(size - newSize);
    for (const page of pages.filter((page) => !isKept.has(page) && page * PAGE < newSize)) {
      const start = page * PAGE;
      const current = readPage(file, page);
      const restored = Buffer.alloc(Math.min(PAGE, newSize - start));
      (old.get(page) ?? current).copy(restored, 0, 0, Math.max(0, oldSize - start));
      undone += countDifferences(restored, current, size - start);
      writeSync(file, restored, 0, restored.length, start);
    }
    ftruncateSync(file, newSize);
    this.clear();
    return undone;
  }

  /** Makes the file's current contents durable. */
  clear(): void {
    this.#epochs.length = 0;
  }

  #current(file: number): Epoch {
    const last = this.#epochs.at(-1);
    if (last !== undefined && !this.#closed) return last;
    const { size } = fstatSync(file);
    const epoch = { size, shortest: size, pages: new Map<number, Buffer>() };
    this.#epochs.push(epoch);
    this.#closed = false;
    return epoch;
  }
}

/** Bytes beyond the end of the file read as zeros. */
function readPage(file: number, page: number): Buffer {
  const bytes = Buffer.alloc(PAGE);
  readSync(file, bytes, 0, PAGE, page * PAGE);
  return bytes;
}

function countDifferences(a: Buffer, b: Buffer, limit: number): number {
  let count = 0;
  for (let at = Math.min(a.length, limit) - 1; at >= 0; at--) if (a[at] !== b[at]) count++;
  return count;
}
