/**
 * Indexes a log of operations: the versions of each page, and the moment at which each becomes durable.
 *
 * A sync makes the dirty pages of its file durable. A sync that fails marks them as clean, as Linux does, so a later
 * sync saves only those that were written again.
 */
import { overlapsPage, PAGE_BYTES, pagesInRange } from '../pages.ts';
import { commitMoments, FILE_SYSTEMS, type CommitMoments } from './commits.ts';
import { createContents, erasePages, writtenPage, type Contents, type Page } from './contents.ts';
import {
  isChange,
  type Call,
  type Extent,
  type LoggedNode,
  type NodeId,
  type Operation,
  type OperationLog,
  type Sync,
} from './operations.ts';

/** A page as one write left it in memory. */
export interface PageVersion {
  readonly operation: number;
  readonly node: NodeId;
  readonly number: number;
  readonly page: Page;
  /** The size that the file has at least if this version is on the disk. */
  readonly end: number;
  durableAt: number;
  /** The moment at which its sync failed, and that at which a later one succeeded without it. */
  failedAt?: number;
  droppedAt?: number;
}

export interface FileChange {
  readonly index: number;
  readonly sizeBefore: number;
  readonly sizeAfter: number;
  readonly versions: readonly PageVersion[];
  /** The moment from which these versions and all earlier ones of the file are durable. */
  allDurableAt: number;
}

interface FileHistory {
  readonly initial: Contents;
  /** Its writes, resizes, holes and changes of attributes. */
  readonly changes: FileChange[];
}

/** A file in memory, while the log is read. */
interface CachedFile {
  size: number;
  readonly pages: Map<number, Page>;
  readonly unsynced: Map<number, PageVersion[]>;
  readonly dirty: Set<number>;
  /** The versions whose sync has failed since the last successful one. */
  readonly failed: PageVersion[];
}

/** Returns the page `number` as the extent leaves it. */
type PageSource = (extent: Extent, number: number, old: Page | undefined) => Page;

export class DiskHistory {
  readonly log: OperationLog;
  readonly operations: readonly Operation[];
  readonly files: readonly FileHistory[];
  readonly commits: CommitMoments;
  /** In the order of their writes. */
  readonly versions: PageVersion[] = [];
  /** By the index of the operation. */
  readonly fileChanges = new Map<number, FileChange>();
  /** The operations that a cut can undo: all changes except overwrites. */
  readonly journal: readonly number[];
  readonly nameChanges: readonly number[];
  readonly #data: Buffer;
  readonly #pageOf: PageSource;
  readonly #output: Buffer;
  readonly #printedBytes = [0];
  /** For each node, the moment from which no state has a name for it. */
  readonly #goneAt: readonly number[];

  /** `pageOf` is for a log whose extents are not in `data`. */
  constructor(log: OperationLog, data: Buffer, pageOf?: PageSource) {
    this.log = log;
    this.operations = log.operations;
    this.#data = data;
    this.#pageOf =
      pageOf ?? ((extent, number, old) => writtenPage(old, number, extent.offset, this.#bytesOf(extent)));
    this.files = log.nodes.map((node) => ({ initial: this.#initialContents(node), changes: [] }));
    const cache = this.files.map(({ initial }): CachedFile => ({
      size: initial.size,
      pages: new Map(initial.pages),
      unsynced: new Map(),
      dirty: new Set(),
      failed: [],
    }));
    for (const [index, operation] of log.operations.entries()) {
      this.#printedBytes.push(
        this.#printedBytes[index]! + (operation.kind === 'print' ? operation.length : 0),
      );
      if (operation.kind === 'sync')
        for (const file of operation.node === undefined ? cache : [cache[operation.node]!])
          syncPages(file, operation, index + 1);
      else if (isChange(operation) && !('at' in operation))
        this.#addChange(index, operation.node, cache[operation.node]!);
    }
    this.#output = Buffer.concat(
      log.operations.flatMap((one) => (one.kind === 'print' ? [this.#bytesOf(one)] : [])),
    );
    this.commits = commitMoments(log, (index) => this.isOverwrite(index));
    this.journal = log.operations.flatMap((one, index) =>
      isChange(one) && !this.isOverwrite(index) ? index : [],
    );
    this.nameChanges = this.journal.filter((index) => 'at' in log.operations[index]!);
    this.#goneAt = this.#findRemovals();
    for (const { changes } of this.files)
      for (const [place, change] of changes.entries())
        change.allDurableAt = change.versions.reduce(
          (latest, { durableAt }) => Math.max(latest, durableAt),
          changes[place - 1]?.allDurableAt ?? 0,
        );
  }

  /** The moment after the last operation. */
  get end(): number {
    return this.operations.length;
  }

  printedAt(moment: number): Buffer {
    return this.#output.subarray(0, this.#printedBytes[moment]);
  }

  isOverwrite(index: number): boolean {
    const change = this.fileChanges.get(index);
    return this.operations[index]?.kind === 'write' && change?.sizeBefore === change?.sizeAfter;
  }

  /** Whether the files are known at this moment. Between stores that were found together, they are not. */
  isMoment(moment: number): boolean {
    const next = this.operations[moment];
    return moment <= this.end && !(next?.kind === 'write' && next.store === 'further');
  }

  /** Returns the first moment at which neither ext4 nor XFS can undo a change. */
  committedAt(index: number): number {
    return Math.max(this.commits.ext4[index]!, this.commits.XFS[index]!);
  }

  /** Returns the first moment at which the loss of a version is impossible, or makes no difference. */
  settledAt({ durableAt, node }: PageVersion): number {
    return Math.min(durableAt, this.#goneAt[node]!);
  }

  unsyncedAt(moment: number): readonly PageVersion[] {
    return this.versions.filter((version) => version.operation < moment && moment < this.settledAt(version));
  }

  #bytesOf({ data, length }: Omit<Extent, 'offset'>): Buffer {
    return this.#data.subarray(data, data + length);
  }

  #write(pages: Map<number, Page>, extent: Extent): readonly number[] {
    const { offset, length } = extent;
    const numbers = [...pagesInRange({ from: offset, to: offset + length })];
    for (const number of numbers) pages.set(number, this.#pageOf(extent, number, pages.get(number)));
    return numbers;
  }

  #initialContents({ size, extents }: LoggedNode): Contents {
    const pages = new Map<number, Page>();
    for (const extent of extents) this.#write(pages, extent);
    return createContents(size, pages);
  }

  #addChange(index: number, node: NodeId, file: CachedFile): void {
    const operation = this.operations[index]!;
    const sizeBefore = file.size;
    const versions: PageVersion[] = [];
    if (operation.kind === 'hole') erasePages(file.pages, operation.range);
    else if (operation.kind === 'resize') {
      if (operation.size < file.size) erasePages(file.pages, { from: operation.size, to: Infinity });
      file.size = operation.size;
    } else if (operation.kind === 'write') {
      file.size = Math.max(file.size, operation.offset + operation.length);
      for (const number of this.#write(file.pages, operation)) {
        const end = Math.min(file.size, (number + 1) * PAGE_BYTES);
        const version = {
          operation: index,
          node,
          number,
          page: file.pages.get(number)!,
          end,
          durableAt: Infinity,
        };
        if (!file.unsynced.has(number)) file.unsynced.set(number, []);
        for (const list of [versions, this.versions, file.unsynced.get(number)!]) list.push(version);
        file.dirty.add(number);
      }
    }
    const change = { index, sizeBefore, sizeAfter: file.size, versions, allDurableAt: 0 };
    this.files[node]!.changes.push(change);
    this.fileChanges.set(index, change);
  }

  #findRemovals(): readonly number[] {
    if (this.log.excerpt !== undefined) return this.files.map(() => Infinity);
    const nodes = this.files.map(() => ({ names: 0, removedAt: 0 }));
    for (const [, node] of this.log.names) nodes[node]!.names++;
    for (const [index, operation] of this.operations.entries()) {
      if (operation.kind === 'link') nodes[operation.node]!.names++;
      const replaced = operation.kind === 'rename' && !operation.isExchange ? operation.replaced : undefined;
      const removed = nodes[operation.kind === 'unlink' ? operation.node : (replaced ?? -1)];
      if (removed === undefined) continue;
      removed.names--;
      removed.removedAt = Math.max(...FILE_SYSTEMS.map((name) => this.commits[name][index]!));
    }
    return nodes.map(({ names, removedAt }) => (names > 0 ? Infinity : removedAt));
  }
}

function syncPages(
  { unsynced, dirty, failed }: CachedFile,
  { covers, range, error }: Sync & Call,
  moment: number,
): void {
  if (error === undefined) for (const version of failed.splice(0)) version.droppedAt = moment;
  for (const number of dirty) {
    if (range !== undefined && !overlapsPage(number, range)) continue;
    const versions = unsynced.get(number)!;
    const covered = versions.findLastIndex(({ operation }) => operation < covers) + 1;
    if (covered === versions.length) dirty.delete(number);
    if (error === undefined) for (const version of versions.splice(0, covered)) version.durableAt = moment;
    else
      for (const version of versions.slice(0, covered)) {
        version.failedAt ??= moment;
        failed.push(version);
      }
  }
}
