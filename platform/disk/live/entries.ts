/**
 * The entries of a live log, and their translation into a log of operations.
 *
 * An entry holds the pages that its change replaced, and no new data. What a write left in a page is what the next change
 * of that page replaced, or else what the file has now. Appended data therefore takes no memory.
 */
import type { Inode } from '../inodes.ts';
import { createPage, digestOf, type Page } from '../log/contents.ts';
import { DiskHistory } from '../log/disk-history.ts';
import type { Call, Effect, Extent, LoggedNode, NodeId, Operation, Sync } from '../log/operations.ts';
import { countWhile } from '../../node/collections.ts';
import { eraseRange, overlapsPage, PAGE_BYTES, ZERO_PAGE, type Pages, type Range } from '../pages.ts';

export interface LoggedFile {
  readonly inode: Inode;
  isFolder: boolean;
  /** The size after its last logged change. */
  size: number | undefined;
  /** Set if no power loss can change it any more. Its entries still decide what a sync commits. */
  isDiscarded: boolean;
}

export type DataChange = {
  readonly file: LoggedFile;
  readonly sizeBefore: number;
  /** A write lists all of its pages. A truncation or a hole omits pages of zeros. */
  readonly replaced: Pages;
} & (
  | { readonly kind: 'write' | 'hole'; readonly range: Range }
  | { readonly kind: 'resize'; readonly size: number }
);

export interface NameChange<File = LoggedFile> {
  readonly kind: 'link' | 'unlink' | 'rename';
  readonly file: File;
  readonly folder: File;
  readonly toFolder?: File | undefined;
  readonly replacedFile?: File | undefined;
}

/** `covers` is a position. Without `file`, it syncs everything. */
export type SyncEntry = Omit<Sync, 'node'> & Pick<Call, 'error'> & { readonly file?: LoggedFile | undefined };

/** Positions never decrease along a log, and stay the same when it is shortened. */
export type Entry = (DataChange | NameChange | SyncEntry) & { readonly position: number };

export interface LiveHistory {
  readonly history: DiskHistory;
  /** By node. */
  readonly files: readonly LoggedFile[];
  /** By operation. */
  readonly positions: readonly number[];
}

/** Stands for the contents that a page has in the file now. */
const PAGE_IN_FILE: Page = { bytes: ZERO_PAGE, digest: digestOf('in the file') };
const NO_CALL = { call: '', path: '', step: 0, time: 0 } as const;

/** A file at some point of the log, as far as the entries after that point tell. */
interface EarlierFile {
  size: number;
  readonly pages: Pages;
  /** Pages in these ranges are zeros, unless they are in `pages`. */
  readonly erased: Range[];
}

/** The changes before `committedPosition` are committed, whatever the syncs say. */
export function readEntries(entries: readonly Entry[], committedPosition: number): LiveHistory {
  const reader = new BackwardReader();
  const groups = entries
    .toReversed()
    .map((entry) => reader.effectsOf(entry).map((effect) => ({ effect, position: entry.position })));
  const placed = groups.reverse().flat();
  const positions = placed.map(({ position }) => position);
  const countBefore = (limit: number): number => countWhile(positions, (position) => position < limit);
  // Spreading objects of so many shapes would take longer than all the rest.
  const operations = placed.map(({ effect }, index): Operation => {
    if (effect.kind !== 'sync') return Object.assign(effect, NO_CALL);
    return Object.assign(effect, NO_CALL, { covers: Math.min(index, countBefore(effect.covers)) });
  });
  const files = [...reader.nodes.keys()];
  const log = {
    nodes: files.map((file) => reader.initialNode(file)),
    names: [],
    operations,
    excerpt: { committed: countBefore(committedPosition) },
  };
  const history = new DiskHistory(log, Buffer.alloc(0), (extent, number) => reader.pageOf(extent, number));
  return { history, files, positions };
}

/** Reads the entries from the last to the first. */
class BackwardReader {
  readonly nodes = new Map<LoggedFile, NodeId>();
  readonly #earlierFiles = new Map<LoggedFile, EarlierFile>();
  /** By `Extent.data`. A page that is missing is still in the file. */
  readonly #contents: Pages[] = [];

  effectsOf(entry: Entry): readonly (Effect & Pick<Call, 'error'>)[] {
    if ('sizeBefore' in entry) return this.#effectsOfData(entry);
    if (entry.kind === 'sync') {
      const { file, covers, range, isDataOnly, error } = entry;
      return [{ kind: 'sync', node: file && this.#nodeOf(file), covers, range, isDataOnly, error }];
    }
    const { kind, file, folder, toFolder = folder, replacedFile } = entry;
    // The model only has to order these changes. `NameLog` knows the names, and undoes them.
    const change = { node: this.#nodeOf(file), at: { folder: this.#nodeOf(folder), name: '' } };
    if (kind !== 'rename') return [{ kind, ...change }];
    const to = { folder: this.#nodeOf(toFolder), name: '' };
    return [{ kind, ...change, to, replaced: replacedFile && this.#nodeOf(replacedFile) }];
  }

  /** Call after the first entry has been read. */
  initialNode(file: LoggedFile): LoggedNode {
    const { size, pages } = this.#earlierFile(file);
    const data = this.#contents.push(pages) - 1;
    const extents = [...pages.keys()].map((page) => ({
      offset: page * PAGE_BYTES,
      length: PAGE_BYTES,
      data,
    }));
    return { kind: file.isFolder ? 'folder' : 'file', mode: 0, user: 0, group: 0, size, extents };
  }

  pageOf({ data }: Extent, number: number): Page {
    const bytes = this.#contents[data]!.get(number);
    return bytes === undefined ? PAGE_IN_FILE : createPage(number, bytes);
  }

  #effectsOfData(change: DataChange): readonly Effect[] {
    const { sizeBefore, replaced } = change;
    const node = this.#nodeOf(change.file);
    const file = this.#earlierFile(change.file);
    file.size = sizeBefore;
    if (change.kind === 'write') {
      const { from, to } = change.range;
      const written: Pages = new Map();
      for (const [page, bytes] of replaced) {
        const isErased = (): boolean => file.erased.some((range) => overlapsPage(page, range));
        const later = file.pages.get(page) ?? (isErased() ? ZERO_PAGE : undefined);
        if (later !== undefined) written.set(page, later);
        file.pages.set(page, bytes);
      }
      return [
        this.#write(node, change.range, written),
        ...this.#stores(node, file, { from: sizeBefore, to: from }, to),
      ];
    }
    if (change.kind === 'resize' && change.size > sizeBefore) {
      const { size } = change;
      return [
        { kind: 'resize', node, size },
        ...this.#stores(node, file, { from: sizeBefore, to: size }, size),
      ];
    }
    const range = change.kind === 'resize' ? { from: change.size, to: Infinity } : change.range;
    const effects: readonly Effect[] =
      change.kind === 'resize'
        ? [{ kind: 'resize', node, size: change.size }]
        : [{ kind: 'hole', node, range }, ...this.#stores(node, file, range, sizeBefore)];
    for (const page of file.pages.keys()) if (overlapsPage(page, range)) file.pages.delete(page);
    for (const [page, bytes] of replaced) file.pages.set(page, bytes);
    file.erased.push(range);
    return effects;
  }

  /**
   * A change has left zeros in `blank`. Data that a later change found there was stored through a mapping, which makes
   * no entry. Returns those stores as writes, so that a power loss keeps them if they have been synced.
   */
  #stores(node: NodeId, { pages }: EarlierFile, blank: Range, size: number): readonly Effect[] {
    if (blank.from >= blank.to) return [];
    const found = [...pages].filter(([page]) => overlapsPage(page, blank) && page * PAGE_BYTES < size);
    eraseRange(pages, blank);
    for (const [page] of found) if (!pages.has(page)) pages.set(page, ZERO_PAGE);
    return found
      .filter(([page, bytes]) => !bytes.equals(pages.get(page)!))
      .map(([page, bytes]) => {
        const range = { from: page * PAGE_BYTES, to: Math.min(size, (page + 1) * PAGE_BYTES) };
        return this.#write(node, range, new Map([[page, bytes]]));
      });
  }

  #write(node: NodeId, { from, to }: Range, pages: Pages): Effect {
    return { kind: 'write', node, offset: from, length: to - from, data: this.#contents.push(pages) - 1 };
  }

  #nodeOf(file: LoggedFile): NodeId {
    return this.nodes.getOrInsert(file, this.nodes.size);
  }

  #earlierFile(file: LoggedFile): EarlierFile {
    return this.#earlierFiles.getOrInsertComputed(file, () => ({ size: 0, pages: new Map(), erased: [] }));
  }
}
