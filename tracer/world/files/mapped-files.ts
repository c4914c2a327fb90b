/**
 * Lets a power loss undo stores to shared mappings, which make no system call. Keeps a copy of each mapped file as it
 * was at its last sync, and finds the changed pages by comparison.
 */
import { fstatSync, writeSync } from 'node:fs';
import type { Files } from '../../../platform/disk/files.ts';
import {
  dataPages,
  PAGE_BYTES,
  WHOLE_FILE,
  overlapsPage,
  ZERO_PAGE,
  type Pages,
  type Range,
} from '../../../platform/disk/pages.ts';

/** Stores to a file with more data count as written back at once, which the kernel may do at any time. */
const MAX_COPY_BYTES = 16 * 1024 * 1024;

interface MappedFile {
  readonly handle: number;
  /** Undefined if the file is too large. */
  pages: Pages | undefined;
}

export class MappedFiles {
  readonly #files: Files;
  /** By inode id. */
  readonly #filesByInode = new Map<number, MappedFile>();

  constructor(files: Files) {
    this.#files = files;
  }

  /** Call when a file is mapped for writing. */
  add(id: number): void {
    if (this.#filesByInode.has(id)) return;
    const handle = this.#files.open(id, true);
    this.#filesByInode.set(id, { handle, pages: snapshotPages(handle, WHOLE_FILE) });
  }

  /** Call after a sync of one file or a part of it, or of all files. */
  onSync(id?: number, range = WHOLE_FILE): void {
    for (const [each, mapped] of this.#filesByInode) if ((id ?? each) === each) refreshPages(mapped, range);
  }

  /** Runs `change`, which removes a range of a file, after the stores that came before it are in the undo log. */
  eraseRange(id: number, range: Range, change: () => void): void {
    const mapped = this.#filesByInode.get(id);
    if (mapped !== undefined) this.#recordStores(mapped, range);
    change();
    if (mapped !== undefined) refreshPages(mapped, range);
  }

  /** Enters all unsynced stores into the undo logs. Call at a power loss, which ends all mappings. */
  recordChanges(): void {
    for (const mapped of this.#filesByInode.values()) {
      this.#recordStores(mapped, WHOLE_FILE);
      this.#files.close(mapped.handle);
    }
    this.#filesByInode.clear();
  }

  #recordStores({ handle, pages }: MappedFile, range: Range): void {
    const now = pages && snapshotPages(handle, range);
    if (pages === undefined || now === undefined) return;
    const { size } = fstatSync(handle);
    for (const page of new Set([...now.keys(), ...pages.keys()])) {
      const old = pages.get(page) ?? ZERO_PAGE;
      const current = now.get(page) ?? ZERO_PAGE;
      const length = Math.min(PAGE_BYTES, size - page * PAGE_BYTES);
      if (!overlapsPage(page, range) || length <= 0 || old.equals(current)) continue;
      writeSync(handle, old, 0, length, page * PAGE_BYTES);
      this.#files.write(handle, page * PAGE_BYTES, current.subarray(0, length));
    }
  }
}

function refreshPages(mapped: MappedFile, range: Range): void {
  const { handle, pages } = mapped;
  const fresh = snapshotPages(handle, pages === undefined ? WHOLE_FILE : range);
  if (fresh !== undefined)
    for (const [page, bytes] of pages ?? []) if (!overlapsPage(page, range)) fresh.set(page, bytes);
  mapped.pages = fresh;
}

function snapshotPages(handle: number, { from, to }: Range): Pages | undefined {
  const { blocks, size } = fstatSync(handle);
  // A range that starts beyond the end of the file may still overlap its last page.
  const range = { from: from - (from % PAGE_BYTES), to: Math.min(to, size) };
  return blocks * 512 > MAX_COPY_BYTES ? undefined : dataPages(handle, range);
}
