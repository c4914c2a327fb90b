/**
 * Simulated disk that tracks durability. Each file has durable bytes and an ordered list of pending operations. A
 * completed sync or replace makes the preceding operations durable. A crash keeps a prefix of each file's pending
 * operations and possibly part of the next append, which is all that the contract promises.
 *
 * The disk is independent of the node: operations become durable while the node is paused, and disk faults persist
 * across restarts.
 */
import type { DiskCounters, DiskFault } from '../../../../nemesis/host.ts';
import type { Disk, DiskCompletion, DiskToken } from '../../../../systems/contract.ts';
import { Bytes } from './bytes.ts';

type Operation =
  | { readonly kind: 'append'; readonly bytes: Uint8Array }
  | { readonly kind: 'replace'; readonly bytes: Uint8Array }
  | { readonly kind: 'truncate'; readonly size: number }
  | { readonly kind: 'remove' };

interface SimFile {
  /** The durable content, or undefined if the file would not exist after a crash. */
  durableContent: Bytes | undefined;
  pendingOperations: Operation[];
  /** Total number of operations made durable, used to compute which of `pendingOperations` a sync covers. */
  durableCount: number;
  /** Completion time of the last requested sync. Syncs of one file complete in order. */
  busyUntil: number;
}

/** Decides how many pending operations of a file survive a crash, and how many bytes of the next append. */
export type CrashSurvival = (
  pending: number,
  nextAppend: number,
) => { readonly operations: number; readonly tornBytes: number };

export const LOSE_ALL_UNSYNCED: CrashSurvival = () => ({ operations: 0, tornBytes: 0 });

export interface DiskOptions {
  readonly now: () => number;
  /** Schedules `finish` at `time`. The callback does not run if the node has crashed by then. */
  readonly schedule: (time: number, finish: () => void) => void;
  /** How long the next sync or replace takes, ms. */
  readonly duration: () => number;
  readonly complete: (completion: DiskCompletion) => void;
  /** Like `complete`, for a failure. Called during the request, so it must defer delivery to the node. */
  readonly fail: (completion: DiskCompletion) => void;
}

export class SimDisk implements Disk {
  readonly #options: DiskOptions;
  readonly #files = new Map<string, SimFile>();
  #lastToken = 0;
  #fault: DiskFault | undefined;
  #counters = { syncs: 0, slowed: 0, failed: 0 };

  constructor(options: DiskOptions) {
    this.#options = options;
  }

  get counters(): DiskCounters {
    return { ...this.#counters };
  }

  set setFault(diskFault: DiskFault | undefined) {
    this.#fault = diskFault;
  }

  read(name: string): Uint8Array | undefined {
    const file = this.#files.get(name);
    return file && contentOf(file)?.copy();
  }

  append(name: string, bytes: Uint8Array): void {
    this.#openFile(name).pendingOperations.push({ kind: 'append', bytes });
  }

  sync(name: string): DiskToken {
    return this.#finishLater(name, 'sync');
  }

  /** If it fails, it stays pending and may still become durable. Host `process` drops it; the node contract allows both. */
  replace(name: string, bytes: Uint8Array): DiskToken {
    this.#openFile(name).pendingOperations.push({ kind: 'replace', bytes });
    return this.#finishLater(name, 'replace');
  }

  truncate(name: string, size: number): void {
    this.#openFile(name).pendingOperations.push({ kind: 'truncate', size });
  }

  remove(name: string): void {
    this.#openFile(name).pendingOperations.push({ kind: 'remove' });
  }

  list(): readonly string[] {
    return [...this.#files]
      .flatMap(([name, file]) => (contentOf(file) === undefined ? [] : [name]))
      .sort((a, b) => (a < b ? -1 : 1));
  }

  /** Simulates a crash: makes the pending operations chosen by `survival` durable and drops the rest. */
  crash(survival: CrashSurvival): void {
    for (const file of this.#files.values()) {
      const { pendingOperations } = file;
      file.busyUntil = 0;
      if (pendingOperations.length === 0) continue;
      const { operations, tornBytes } = survival(
        pendingOperations.length,
        Math.max(
          0,
          ...pendingOperations.map((operation) => (operation.kind === 'append' ? operation.bytes.length : 0)),
        ),
      );
      const piece = pendingOperations[operations];
      makeDurable(file, operations);
      if (tornBytes > 0 && piece?.kind === 'append') {
        (file.durableContent ??= new Bytes()).append(piece.bytes.subarray(0, tornBytes));
      }
      file.pendingOperations = [];
    }
  }

  /** Flips the durable bit at fraction `relativePosition`, in [0, 1), of all files concatenated in name order. */
  flipBitAtFraction(
    relativePosition: number,
  ): { readonly file: string; readonly offset: number } | undefined {
    const files = [...this.#files].flatMap(([name, { durableContent }]) =>
      durableContent === undefined || durableContent.length === 0 ? [] : [{ name, durable: durableContent }],
    );
    files.sort((a, b) => (a.name < b.name ? -1 : 1));
    const bits = files.reduce((sum, { durable }) => sum + 8 * durable.length, 0);
    let bit = Math.floor(relativePosition * bits);
    for (const { name, durable } of files) {
      if (bit < 8 * durable.length) {
        const offset = bit >>> 3;
        this.flipBit(name, offset, bit & 7);
        return { file: name, offset };
      }
      bit -= 8 * durable.length;
    }
    return undefined;
  }

  /** Flips one bit of a durable byte. Throws when there is no such byte. */
  flipBit(name: string, offset: number, bit: number): void {
    const durable = this.#files.get(name)?.durableContent;
    if (durable === undefined || offset >= durable.length) throw new Error(`${name} has no byte ${offset}`);
    durable.flip(offset, bit);
  }

  #finishLater(name: string, kind: 'sync' | 'replace'): DiskToken {
    const token = ++this.#lastToken;
    const file = this.#openFile(name);
    const upTo = file.durableCount + file.pendingOperations.length;
    const diskFault = this.#fault;
    const { now, duration, schedule, complete, fail } = this.#options;
    this.#counters.syncs++;
    const error = this.#injectedError(kind, file);
    if (error !== undefined) {
      // A failed replace stays pending. Dropping it would change the histories of systems that continue after an error.
      this.#counters.failed++;
      fail({ token, error });
      return token;
    }
    const delay = diskFault?.kind === 'slow' ? diskFault.delay : 0;
    if (diskFault?.kind === 'slow') this.#counters.slowed++;
    file.busyUntil = Math.max(file.busyUntil, now()) + duration() + delay;
    schedule(file.busyUntil, () => {
      makeDurable(file, upTo - file.durableCount);
      complete({ token });
    });
    return token;
  }

  /** Returns the injected error, if any. Truncations and removals still succeed on a full disk. */
  #injectedError(kind: 'sync' | 'replace', { pendingOperations }: SimFile): string | undefined {
    switch (this.#fault?.kind) {
      case 'fail':
      case 'broken':
        return 'EIO: i/o error';
      case 'full': {
        const grows =
          kind === 'replace' || pendingOperations.some((operation) => operation.kind === 'append');
        return grows ? 'ENOSPC: no space left on device' : undefined;
      }
      default:
        return undefined;
    }
  }

  #openFile(name: string): SimFile {
    const found = this.#files.get(name);
    if (found !== undefined) return found;
    const file: SimFile = { durableContent: undefined, pendingOperations: [], durableCount: 0, busyUntil: 0 };
    this.#files.set(name, file);
    return file;
  }
}

/** Makes the first `count` pending operations durable. */
function makeDurable(file: SimFile, count: number): void {
  if (count <= 0) return;
  const operations =
    count === file.pendingOperations.length ? file.pendingOperations : file.pendingOperations.slice(0, count);
  file.pendingOperations = count === file.pendingOperations.length ? [] : file.pendingOperations.slice(count);
  file.durableCount += operations.length;
  for (const operation of operations) file.durableContent = applyOperation(file.durableContent, operation);
}

function contentOf({ durableContent, pendingOperations }: SimFile): Bytes | undefined {
  if (pendingOperations.length === 0) return durableContent;
  let content = durableContent && new Bytes(durableContent.copy());
  for (const operation of pendingOperations) content = applyOperation(content, operation);
  return content;
}

function applyOperation(content: Bytes | undefined, operation: Operation): Bytes | undefined {
  switch (operation.kind) {
    case 'append': {
      const longer = content ?? new Bytes();
      longer.append(operation.bytes);
      return longer;
    }
    case 'replace':
      return new Bytes(operation.bytes);
    case 'truncate':
      content?.truncate(operation.size);
      return content;
    case 'remove':
      return undefined;
  }
}
