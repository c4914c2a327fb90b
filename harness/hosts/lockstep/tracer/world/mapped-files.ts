/**
 * Lets a power loss undo stores to shared mappings, which make no system call. Keeps a copy of each mapped file as it
 * was at its last sync, and finds the changed pages by comparison.
 */
import { fstatSync, readSync, writeSync } from 'node:fs';
import type { Files } from '../../../program/disk/files.ts';
import { sys } from '../kernel/libc.ts';

const PAGE = 4096;
const [SEEK_DATA, SEEK_HOLE] = [3, 4];
/** Stores to a file with more data count as written back at once, which the kernel may do at any time. */
const MAX_COPY = 16 * 1024 * 1024;
const ZEROS = Buffer.alloc(PAGE);

interface Mapped {
  readonly handle: number;
  /** The pages that hold data, by offset. Undefined if the file is too large. */
  pages: ReadonlyMap<number, Buffer> | undefined;
}

export class MappedFiles {
  readonly #files: Files;
  /** By inode id. */
  readonly #mapped = new Map<number, Mapped>();

  constructor(files: Files) {
    this.#files = files;
  }

  /** Call when a file is mapped for writing. */
  add(id: number): void {
    if (this.#mapped.has(id)) return;
    const handle = this.#files.open(id, true);
    this.#mapped.set(id, { handle, pages: pagesOf(handle) });
  }

  /** Call after a sync of one file, or of all. */
  synced(id?: number): void {
    for (const [each, mapped] of this.#mapped)
      if ((id ?? each) === each) mapped.pages = pagesOf(mapped.handle);
  }

  /** Enters the unsynced stores into the files' undo logs. Call at a power loss, which ends all mappings. */
  recordChanges(): void {
    for (const { handle, pages } of this.#mapped.values()) {
      for (const [offset, current] of (pages && pagesOf(handle)) ?? []) {
        const old = pages?.get(offset) ?? ZEROS;
        const length = Math.min(old.length, current.length);
        if (old.compare(current, 0, length, 0, length) === 0) continue;
        writeSync(handle, old, 0, length, offset);
        this.#files.write(handle, offset, current);
      }
      this.#files.close(handle);
    }
    this.#mapped.clear();
  }
}

function pagesOf(handle: number): Map<number, Buffer> | undefined {
  if (fstatSync(handle).blocks * 512 > MAX_COPY) return undefined;
  const pages = new Map<number, Buffer>();
  for (let from = sys.lseek(handle, 0, SEEK_DATA); from >= 0;) {
    const to = sys.lseek(handle, from, SEEK_HOLE);
    const data = Buffer.allocUnsafe(to - from);
    readSync(handle, data, 0, data.length, from);
    for (let at = 0; at < data.length; at += PAGE) pages.set(from + at, data.subarray(at, at + PAGE));
    from = sys.lseek(handle, to, SEEK_DATA);
  }
  return pages;
}
