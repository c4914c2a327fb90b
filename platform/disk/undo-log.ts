/**
 * Undo log of a file: the old contents of everything changed since its last sync. A power loss restores them.
 *
 * Written pages reach the disk one by one, and an append grows the file on the disk only as far as its pages have. A
 * resize or a punched hole is a change in the journal, so it is kept or undone as a whole. A sync covers the changes
 * made before it was requested, not those made while it is pending. A sync that fails marks its pages as clean, so a
 * later one saves only those that were written again.
 */
import { ftruncateSync, fstatSync, writeSync } from 'node:fs';
import type { Journal } from './journal.ts';
import {
  dataPages,
  eraseRange,
  PAGE_BYTES,
  pagesInRange,
  readPage,
  overlapsPage,
  WHOLE_FILE,
  ZERO_PAGE,
  type Pages,
  type Range,
} from './pages.ts';

/** Each pending change holds the data that it removed, so older ones are committed. */
const MAX_PENDING_CHANGES = 8;

/** Given the numbers of a file's unsynced pages in ascending order, returns those that reached the disk anyway. */
export type SelectSurvivingPages = (pages: readonly number[]) => readonly number[];

/** The resize or punched hole that began an epoch. */
interface SizeChange {
  readonly position: number;
  /** The data that it removed. */
  readonly removedPages: Pages;
}

/** The writes up to the next sync or change. */
interface WriteEpoch {
  readonly number: number;
  readonly sizeBefore: number;
  readonly change: SizeChange | undefined;
  /** The file's size if the epoch's changes are kept and its writes are undone. Undefined if none set the size. */
  newSize: number | undefined;
  /** The ranges that its changes removed, which also discards earlier writes to them. */
  erasedRanges: readonly Range[];
  /** The contents of the written pages if they are undone. */
  readonly pages: Pages;
  /** The size before the first append at each position of the journal. A new size follows all earlier changes. */
  appends: { readonly position: number; readonly size: number }[];
  /** Whether a sync was requested at its end. */
  isClosed: boolean;
}

export class UndoLog {
  /** The positions of the journal after the last change to a name or the size, and at the last write. */
  changedAt = 0;
  writtenAt = 0;
  readonly #journal: Journal;
  /** Oldest first. */
  #epochs: WriteEpoch[] = [];
  #nextEpoch = 0;
  /** What the disk has of the pages whose sync has failed, before and after a later sync has passed them over. */
  readonly #failedPages: Pages = new Map();
  readonly #droppedPages: Pages = new Map();

  constructor(journal: Journal) {
    this.#journal = journal;
  }

  /** Whether the whole file is durable. */
  get isEmpty(): boolean {
    return this.#epochs.length === 0 && this.#droppedPages.size === 0;
  }

  beforeWrite(file: number, range: Range): void {
    const { size } = fstatSync(file);
    const last = this.#epochs.at(-1);
    const epoch = last === undefined || last.isClosed ? this.#beginEpoch(size) : last;
    for (const page of pagesInRange(range)) {
      if (!epoch.pages.has(page))
        epoch.pages.set(
          page,
          this.#droppedPages.get(page) ?? (page * PAGE_BYTES < size ? readPage(file, page) : ZERO_PAGE),
        );
      this.#failedPages.delete(page);
      this.#droppedPages.delete(page);
    }
    const { nextPosition: position, committedPosition } = this.#journal;
    this.writtenAt = position;
    if (range.to > size) this.changedAt = position;
    if (range.to <= size || epoch.appends.at(-1)?.position === position) return;
    while (epoch.appends.length > 0 && epoch.appends[0]!.position <= committedPosition) epoch.appends.shift();
    epoch.appends.push({ position, size });
  }

  /** Call before the file is resized, and call the result if that succeeds. */
  beforeResize(file: number, size: number): () => void {
    if (size === fstatSync(file).size) return () => undefined;
    return this.#beforeChange(file, { from: size, to: Infinity }, size);
  }

  /** Call before a hole is punched, and call the result if that succeeds. */
  beforePunch(file: number, hole: Range): () => void {
    return this.#beforeChange(file, hole, undefined);
  }

  /** Call when a sync is requested, and call the result if the sync succeeds. */
  sync(): () => void {
    const limit = this.#closeEpoch();
    return () => {
      this.#epochs = this.#epochs.filter(({ number }) => number >= limit);
      this.#dropFailedPages(WHOLE_FILE);
    };
  }

  /** Call when a sync has failed. */
  failSync(range = WHOLE_FILE): void {
    const old: Pages = new Map();
    for (const { erasedRanges, pages } of this.#epochs) {
      for (const erased of erasedRanges) eraseRange(old, erased);
      for (const [page, bytes] of pages) if (!old.has(page)) old.set(page, bytes);
    }
    for (const [page, bytes] of old) if (overlapsPage(page, range)) this.#failedPages.set(page, bytes);
  }

  /** Makes the pages of failed syncs dirty again, unless a later sync has already passed them over. */
  forgetFailedSyncs(): void {
    this.#failedPages.clear();
  }

  /** Call when the file has gained or lost a name, or the folder an entry. */
  onNameChange(): void {
    this.changedAt = this.#journal.nextPosition;
  }

  /** Like `sync`, for the pages of one range, as `msync` and `O_DSYNC` sync them. */
  syncRange(file: number, range: Range): () => void {
    const limit = this.#closeEpoch();
    const { size } = fstatSync(file);
    return () => {
      this.#dropFailedPages(range);
      const epoch = mergeEpochs(this.#epochs.filter(({ number }) => number < limit));
      if (epoch === undefined) return;
      for (const page of epoch.pages.keys()) {
        if (!overlapsPage(page, range)) continue;
        epoch.pages.delete(page);
        epoch.newSize = Math.max(durableSize(epoch), Math.min(size, (page + 1) * PAGE_BYTES));
      }
      const later = this.#epochs.filter(({ number }) => number >= limit);
      this.#epochs = epoch.pages.size === 0 && durableSize(epoch) === size ? later : [epoch, ...later];
    };
  }

  /**
   * Undoes the changes from position `cut` of the journal on, and all unsynced pages except the survivors. Returns the
   * number of bytes that changed.
   */
  undo(file: number, cut: number, survivors: SelectSurvivingPages): number {
    const epochs = this.#epochs;
    const droppedPages = [...this.#droppedPages];
    this.clear();
    const firstLost = epochs.findIndex(({ change }) => change !== undefined && change.position >= cut);
    const lost = firstLost < 0 ? [] : epochs.splice(firstLost);
    const restoredPages: Pages = new Map(
      lost.toReversed().flatMap(({ pages, change }) => [...pages, ...(change?.removedPages ?? [])]),
    );
    for (const [page, bytes] of droppedPages) restoredPages.set(page, bytes);
    const sizeAtCut = lost[0]?.sizeBefore ?? fstatSync(file).size;
    const epoch = mergeEpochs(epochs);
    if (epoch === undefined) return restorePages(file, restoredPages, sizeAtCut);

    const firstLateAppend = epoch.appends.find(({ position }) => position > cut);
    const maxSize = Math.max(durableSize(epoch), firstLateAppend?.size ?? sizeAtCut);
    const written = [...epoch.pages.keys()]
      .filter((page) => page * PAGE_BYTES < maxSize)
      .sort((a, b) => a - b);
    const survivingPages = survivors(written);
    for (const page of survivingPages) epoch.pages.delete(page);
    for (const [page, bytes] of epoch.pages) restoredPages.set(page, bytes);
    const endOfKept = ((survivingPages.at(-1) ?? -1) + 1) * PAGE_BYTES;
    return restorePages(file, restoredPages, Math.max(durableSize(epoch), Math.min(maxSize, endOfKept)));
  }

  /** Makes the file's current contents durable. */
  clear(): void {
    this.#epochs = [];
    this.#failedPages.clear();
    this.#droppedPages.clear();
  }

  #dropFailedPages(range: Range): void {
    for (const [page, bytes] of this.#failedPages)
      if (overlapsPage(page, range) && this.#failedPages.delete(page)) this.#droppedPages.set(page, bytes);
  }

  #beforeChange(file: number, erasedRange: Range, size: number | undefined): () => void {
    const before = fstatSync(file).size;
    const removedPages = dataPages(file, { from: erasedRange.from, to: Math.min(erasedRange.to, before) });
    return () => {
      const epoch = this.#beginEpoch(before, { position: this.#journal.add(), removedPages });
      epoch.newSize = size;
      epoch.erasedRanges = [erasedRange];
      this.changedAt = this.#journal.nextPosition;
      for (const pages of [this.#failedPages, this.#droppedPages])
        for (const page of pages.keys()) if (overlapsPage(page, erasedRange)) pages.delete(page);
      this.#compact();
    };
  }

  /** Joins the epochs that only a committed change separates, so that the log stays near the size of the file. */
  #compact(): void {
    const journal = this.#journal;
    const oldest = this.#epochs.flatMap(({ change }) => change ?? []).at(-MAX_PENDING_CHANGES);
    if (oldest !== undefined) journal.commit(oldest.position);
    const epochs: WriteEpoch[] = [];
    for (const epoch of this.#epochs) {
      const previous = epochs.at(-1);
      const isCommitted = epoch.change !== undefined && epoch.change.position < journal.committedPosition;
      if (isCommitted) epoch.change.removedPages.clear();
      if (isCommitted && previous?.isClosed === false) mergeEpochs([previous, epoch]);
      else epochs.push(epoch);
    }
    this.#epochs = epochs;
    epochs[0]!.erasedRanges = [];
  }

  #beginEpoch(size: number, change?: SizeChange): WriteEpoch {
    const epoch: WriteEpoch = {
      number: this.#nextEpoch++,
      sizeBefore: size,
      change,
      newSize: undefined,
      erasedRanges: [],
      pages: new Map(),
      appends: [],
      isClosed: false,
    };
    this.#epochs.push(epoch);
    return epoch;
  }

  /** Returns the number of the next epoch. */
  #closeEpoch(): number {
    const last = this.#epochs.at(-1);
    if (last !== undefined) last.isClosed = true;
    return this.#nextEpoch;
  }
}

const durableSize = ({ newSize, sizeBefore }: WriteEpoch): number => newSize ?? sizeBefore;

/** Joins epochs into the first one. All their changes count as durable. */
function mergeEpochs([first, ...rest]: readonly WriteEpoch[]): WriteEpoch | undefined {
  if (first === undefined) return undefined;
  for (const { newSize, erasedRanges, pages, appends, isClosed } of rest) {
    for (const range of erasedRanges) eraseRange(first.pages, range);
    first.erasedRanges = [...first.erasedRanges, ...erasedRanges];
    first.newSize = newSize ?? first.newSize;
    for (const [page, bytes] of pages) if (!first.pages.has(page)) first.pages.set(page, bytes);
    first.appends = erasedRanges.length === 0 ? [...first.appends, ...appends] : appends;
    first.isClosed = isClosed;
  }
  return first;
}

/** Gives the file a size and writes pages back. Returns the number of bytes that changed. */
function restorePages(file: number, pages: Pages, size: number): number {
  const before = fstatSync(file).size;
  let changed = Math.abs(before - size);
  ftruncateSync(file, size);
  for (const [page, bytes] of pages) {
    const start = page * PAGE_BYTES;
    if (start >= size) continue;
    const current = readPage(file, page);
    if (current.equals(bytes)) continue;
    for (let at = Math.min(PAGE_BYTES, size - start, before - start) - 1; at >= 0; at--)
      if (bytes[at] !== current[at]) changed++;
    writeSync(file, bytes, 0, Math.min(PAGE_BYTES, size - start), start);
  }
  return changed;
}
