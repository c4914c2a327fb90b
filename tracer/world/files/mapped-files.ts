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
  pagesInRange,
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

  /** Runs `change`, which writes or removes a range of a file, after the stores that came before it are in the log. */
  changeRange<Result>(id: number, range: Range, change: () => Result): Result {
    const mapped = this.#filesByInode.get(id);
    if (mapped === undefined) return change();
    this.#recordStores(mapped, range);
    const result = change();
    refreshPages(mapped, range);
    return result;
  }

  /** Enters all unsynced stores into the log. Call at a power loss, which ends all mappings. */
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
    for (const page of new Set([...now.keys(), ...pagesToVisit(pages, range)])) {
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
  if (pages === undefined || fresh === undefined) {
    mapped.pages = fresh;
    return;
  }
  for (const page of pagesToVisit(pages, range)) pages.delete(page);
  for (const [page, bytes] of fresh) pages.set(page, bytes);
}

/** Returns the pages of a range, or only those that are in `pages` if that is quicker. */
function pagesToVisit(pages: Pages, range: Range): readonly number[] {
  return range.to - range.from < pages.size * PAGE_BYTES
    ? [...pagesInRange(range)]
    : [...pages.keys()].filter((page) => overlapsPage(page, range));
}

function snapshotPages(handle: number, { from, to }: Range): Pages | undefined {
  const { blocks, size } = fstatSync(handle);
  // A range that starts beyond the end of the file may still overlap its last page.
  const range = { from: from - (from % PAGE_BYTES), to: Math.min(to, size) };
  return blocks * 512 > MAX_COPY_BYTES ? undefined : dataPages(handle, range);
}
