/** Finds the stores to shared mappings, which make no system call, by comparing each mapped file with a copy. */
import { closeSync, fstatSync, openSync } from 'node:fs';
import type { NodeId } from '../../../../platform/disk/log/operations.ts';
import {
  eraseRange,
  PAGE_BYTES,
  ZERO_PAGE,
  type Pages,
  type Range,
} from '../../../../platform/disk/pages.ts';
import type { Descriptor } from '../../descriptors.ts';
import type { Threads } from '../../threads.ts';
import { readSharedMappings } from '../mappings.ts';
import { pagesOf } from './chunks.ts';

/** `munmap` does not stop a thread, so the files that are no longer mapped are dropped after this many comparisons. */
const PRUNE_INTERVAL = 64;

interface MappedFile {
  readonly file: number;
  readonly inode: bigint;
  readonly pages: Pages;
}

export interface Store {
  readonly node: NodeId;
  readonly offset: number;
  readonly bytes: Buffer;
}

export class Stores {
  readonly #threads: Threads;
  readonly #files = new Map<NodeId, MappedFile>();
  #comparisons = 0;

  constructor(threads: Threads) {
    this.#threads = threads;
  }

  watch(node: NodeId, { fd }: Descriptor): void {
    if (this.#files.has(node)) return;
    const file = openSync(`/proc/self/fd/${fd}`, 'r');
    this.#files.set(node, { file, inode: fstatSync(file, { bigint: true }).ino, pages: new Map() });
    this.onWrite(node);
  }

  /** Call after a system call has written to a file, so that this is not taken for a store. */
  onWrite(node: NodeId, range?: Range): void {
    const mapped = this.#files.get(node);
    if (mapped !== undefined) changedPages(mapped, range);
  }

  onErase(node: NodeId, range: Range): void {
    eraseRange(this.#files.get(node)?.pages ?? new Map(), range);
  }

  /** Returns the pages that have changed since the last call. */
  take(): readonly Store[] {
    const stores = [...this.#files].flatMap(([node, mapped]) => {
      const { size } = fstatSync(mapped.file);
      return changedPages(mapped).map((number) => {
        const offset = number * PAGE_BYTES;
        return { node, offset, bytes: mapped.pages.get(number)!.subarray(0, size - offset) };
      });
    });
    this.#comparisons += this.#files.size;
    if (this.#comparisons >= PRUNE_INTERVAL) this.#keepOnly(this.#mappedInodes());
    return stores;
  }

  close(): void {
    this.#keepOnly(new Set());
  }

  #mappedInodes(): ReadonlySet<bigint> {
    const threads = [...this.#threads.processes.values()].flatMap((process) =>
      [...process.threads].slice(0, 1),
    );
    return new Set(
      threads
        .flatMap(({ tid }) => readSharedMappings(tid, { from: 0, to: Infinity }))
        .map(({ inode }) => inode),
    );
  }

  #keepOnly(inodes: ReadonlySet<bigint>): void {
    this.#comparisons = 0;
    for (const [node, { file, inode }] of this.#files) {
      if (inodes.has(inode)) continue;
      closeSync(file);
      this.#files.delete(node);
    }
  }
}

/** Updates the copy. */
function changedPages({ file, pages }: MappedFile, range?: Range): readonly number[] {
  const changed: number[] = [];
  for (const [number, bytes] of pagesOf(file, range)) {
    if (bytes.equals(pages.get(number) ?? ZERO_PAGE)) continue;
    pages.set(number, Buffer.from(bytes));
    changed.push(number);
  }
  return changed;
}
