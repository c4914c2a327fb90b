/**
 * The log of a disk that stays in use. It records the recent operations, and has no rules of its own: the model in
 * `../log` tells what they have made durable, and what a power loss leaves.
 */
import { fstatSync } from 'node:fs';
import type { Inode } from '../inodes.ts';
import type { Sync } from '../log/operations.ts';
import {
  dataPages,
  PAGE_BYTES,
  pagesInRange,
  readPage,
  ZERO_PAGE,
  type Pages,
  type Range,
} from '../pages.ts';
import {
  readEntries,
  type DataChange,
  type Entry,
  type LiveHistory,
  type LoggedFile,
  type NameChange,
  type SyncEntry,
} from './entries.ts';
import { shortenEntries } from './shorten.ts';

/** A change is committed once this many entries follow it. A file system may commit at any time. */
const DEFAULT_LENGTH = 4096;
/** It is also committed once it and the later entries hold this many pages, on average, for each of those. */
const PAGES_PER_ENTRY = 16;

/** Call it when the sync has succeeded. It makes durable what was written before the sync started. */
export type SyncCommitCallback = () => void;

const pageCount = (entry: Entry): number => ('replaced' in entry ? entry.replaced.size : 0);

export class LiveLog {
  readonly #length: number;
  #entries: Entry[] = [];
  #files = new WeakMap<Inode, LoggedFile>();
  #nextPosition = 0;
  #committedPosition = 0;
  /** How many entries and pages may be added before the log is shortened. */
  #room: number;

  constructor(length = DEFAULT_LENGTH) {
    this.#length = length;
    this.#room = length;
  }

  get nextPosition(): number {
    return this.#nextPosition;
  }

  /** `perform` writes the range or a prefix of it, and returns the number of bytes, or a negative error code. */
  write(inode: Inode, descriptor: number, range: Range, perform: () => number): number {
    const sizeBefore = fstatSync(descriptor).size;
    const pageAt = (page: number): Buffer =>
      page * PAGE_BYTES < sizeBefore ? readPage(descriptor, page) : ZERO_PAGE;
    const replaced: Pages = new Map([...pagesInRange(range)].map((page) => [page, pageAt(page)]));
    const count = perform();
    if (count <= 0) return count;
    const { from } = range;
    const to = from + count;
    for (const page of replaced.keys()) if (page * PAGE_BYTES >= to) replaced.delete(page);
    const file = this.#fileOfSize(inode, sizeBefore);
    this.#addData(
      { kind: 'write', file, sizeBefore, replaced, range: { from, to } },
      Math.max(sizeBefore, to),
    );
    return count;
  }

  /** If `perform` throws, nothing is logged. */
  resize(inode: Inode, descriptor: number, size: number, perform: () => void): void {
    const sizeBefore = fstatSync(descriptor).size;
    const replaced = size < sizeBefore ? pagesToErase(descriptor, { from: size, to: sizeBefore }) : new Map();
    perform();
    if (size !== sizeBefore)
      this.#addData(
        { kind: 'resize', file: this.#fileOfSize(inode, sizeBefore), sizeBefore, replaced, size },
        size,
      );
  }

  /** If `perform` throws, nothing is logged. */
  punchHole(inode: Inode, descriptor: number, range: Range, perform: () => void): void {
    const { size } = fstatSync(descriptor);
    const replaced = pagesToErase(descriptor, { from: range.from, to: Math.min(range.to, size) });
    perform();
    this.#addData(
      { kind: 'hole', file: this.#fileOfSize(inode, size), sizeBefore: size, replaced, range },
      size,
    );
  }

  /** Returns the position of the change. */
  changeName({ kind, file, folder, toFolder, replacedFile }: NameChange<Inode>): number {
    return this.#add({
      kind,
      file: this.#fileOf(file),
      folder: this.#fileOf(folder),
      toFolder: toFolder && this.#fileOf(toFolder),
      replacedFile: replacedFile && this.#fileOf(replacedFile),
    });
  }

  /** Call when a sync of a file, or of everything, is requested. */
  sync(inode?: Inode, options: Pick<Sync, 'range' | 'isDataOnly'> = {}): SyncCommitCallback {
    const entry = {
      kind: 'sync',
      file: inode && this.#fileOf(inode),
      covers: this.#nextPosition,
      ...options,
    } as const;
    return () => void this.#add(entry);
  }

  syncFolder(folder: Inode): SyncCommitCallback {
    this.#fileOf(folder).isFolder = true;
    return this.sync(folder);
  }

  failSync(inode: Inode, range: Range | undefined): void {
    this.#add({ kind: 'sync', file: this.#fileOf(inode), covers: this.#nextPosition, range, error: 'EIO' });
  }

  /** Makes the pages of failed syncs dirty again, unless a later sync has already passed them over. */
  forgetFailedSyncs(): void {
    const synced = new Set<LoggedFile | undefined>();
    const isKept = (entry: Entry): boolean => {
      if (entry.kind !== 'sync') return true;
      if (entry.error === undefined) synced.add(entry.file);
      return synced.has(entry.file) || synced.has(undefined);
    };
    this.#entries = this.#entries.toReversed().filter(isKept).reverse();
  }

  /** Commits the changes to names and sizes before `position`, as a file system may do at any time. */
  commit(position = this.#nextPosition): void {
    this.#committedPosition = Math.max(this.#committedPosition, position);
  }

  /** Keeps every power loss from undoing the changes to a file's data so far. */
  discard(inode: Inode): void {
    this.#fileOf(inode).isDiscarded = true;
    this.#files.delete(inode);
  }

  read(): LiveHistory {
    return readEntries(this.#entries, this.#committedPosition);
  }

  /** Makes the current state durable. */
  clear(): void {
    this.#entries = [];
    this.#files = new WeakMap();
    this.#room = this.#length;
  }

  #fileOf(inode: Inode): LoggedFile {
    return this.#files.getOrInsertComputed(inode, () => ({
      inode,
      isFolder: false,
      size: undefined,
      isDiscarded: false,
    }));
  }

  /** A file whose size has changed behind the log's back, as by a `flip` fault, counts as durable. */
  #fileOfSize(inode: Inode, size: number): LoggedFile {
    if ((this.#fileOf(inode).size ?? size) !== size) {
      this.discard(inode);
      this.commit();
    }
    return this.#fileOf(inode);
  }

  #addData(change: DataChange, sizeAfter: number): void {
    change.file.size = sizeAfter;
    this.#add(change);
  }

  #add(effect: DataChange | NameChange | SyncEntry): number {
    const entry = { ...effect, position: this.#nextPosition++ };
    this.#entries.push(entry);
    this.#room -= 1 + pageCount(entry);
    if (this.#room < 0) this.#shorten();
    return entry.position;
  }

  #shorten(): void {
    let pages = 0;
    const tooOld = this.#entries.findLast((entry, index, { length }) => {
      pages += pageCount(entry);
      return length - index > this.#length || pages > this.#length * PAGES_PER_ENTRY;
    });
    if (tooOld !== undefined) this.commit(tooOld.position + 1);
    this.#entries = shortenEntries(this.#entries, this.read());
    // The log may double before it is read again, which keeps the total time linear.
    this.#room = this.#entries.reduce((sum, entry) => sum + 1 + pageCount(entry), this.#length);
  }
}

/** A range that starts beyond the end of the file may still overlap its last page. */
const pagesToErase = (descriptor: number, { from, to }: Range): Pages =>
  dataPages(descriptor, { from: from - (from % PAGE_BYTES), to });
