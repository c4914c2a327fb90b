/** The changes to a node's files since they were last all durable, in the form of the disk model (`platform/disk/log`). */
import type { Losses } from '../../../../../nemesis/host.ts';
import { LOSS_MODES } from '../../../../../nemesis/loss-modes.ts';
import type { Random } from '../../../../../nemesis/random.ts';
import type { Contents } from '../../../../../platform/disk/log/contents.ts';
import { DiskHistory } from '../../../../../platform/disk/log/disk-history.ts';
import type { Effect, Name, NodeId, Operation, Stop } from '../../../../../platform/disk/log/operations.ts';
import { isUndone, stateAt } from '../../../../../platform/disk/log/state.ts';
import { drawStop, tearsWrite, type UndoneChanges } from '../../../../../platform/disk/losses.ts';
import { PAGE_BYTES } from '../../../../../platform/disk/pages.ts';
import { UnsyncedNames } from '../../../../../platform/disk/unsynced-names.ts';
import type { Inode } from './inode.ts';
import type { FileTree } from './tree.ts';

/** A kernel writes its changes back in the end. Doing so at these sizes keeps the log from growing with the run. */
const LIMITS = { bytes: 32 * 2 ** 20, operations: 20_000 } as const;

interface Logged {
  readonly id: NodeId;
  readonly mode: number;
  /** Where the contents before the first change are in the data. Undefined while the file is unchanged. */
  initial?: { readonly data: number; readonly length: number };
}

/** A name in the model has no slash, but a root has one. */
const encodeName = (name: string): string => name.replaceAll('/', '\0');
const decodeName = (name: string): string => name.replaceAll('\0', '/');

export class ChangeLog {
  readonly #tree: FileTree;
  readonly #inodes = new Map<Inode, Logged>();
  readonly #names: [Name, NodeId][] = [];
  readonly #data: Buffer[] = [];
  #dataBytes = 0;
  #operations: Operation[] = [];

  /** Everything that `tree` has now counts as durable. */
  constructor(tree: FileTree) {
    this.#tree = tree;
    this.idOf(tree.top);
    tree.forEach(({ folder, name, inode }) => this.addDurableName(folder, name, inode));
  }

  get length(): number {
    return this.#operations.length;
  }

  get isFull(): boolean {
    return this.#dataBytes > LIMITS.bytes || this.length > LIMITS.operations;
  }

  idOf(inode: Inode): NodeId {
    return this.#inodes.getOrInsertComputed(inode, () => ({ id: this.#inodes.size, mode: inode.mode })).id;
  }

  nameOf(folder: Inode, name: string): Name {
    return { folder: this.idOf(folder), name: encodeName(name) };
  }

  addDurableName(folder: Inode, name: string, inode: Inode): void {
    this.#names.push([this.nameOf(folder, name), this.idOf(inode)]);
  }

  /** Must precede each change to the contents of a file. */
  keepContents(inode: Inode): void {
    this.idOf(inode);
    this.#inodes.get(inode)!.initial ??= this.store(inode.bytes);
  }

  store(bytes: Uint8Array): { readonly data: number; readonly length: number } {
    const data = this.#dataBytes;
    this.#data.push(Buffer.from(bytes));
    this.#dataBytes += bytes.length;
    return { data, length: bytes.length };
  }

  /** The paths are for messages. */
  add(effect: Effect, path = '', toPath?: string, error?: 'EIO'): void {
    this.#operations.push({ ...effect, call: effect.kind, path, toPath, error, step: 0, time: 0 });
  }

  /** Undoes the changes after the first `moment`. The earlier ones stay as durable as they were. */
  rollBack(moment: number): void {
    this.#operations.length = moment;
    this.#restore(this.#history(), { moment }, new Set());
  }

  /** Changes the tree into a state that a power loss can leave. The log must not be used afterwards. */
  losePower(
    loses: Losses,
    random: Random,
    shorten: (path: string) => string,
  ): UndoneChanges & { readonly isTorn: boolean } {
    const history = this.#history();
    const unsynced = LOSS_MODES[loses].names === 'by-folder' ? this.#unsyncedNames() : undefined;
    const { firstLost = Infinity, afterKept } = unsynced?.drawLoss(random) ?? {};
    const stop = drawStop(history, loses, random, afterKept);
    const undone =
      unsynced?.changes.map(({ position }) => position).filter((index) => index >= firstLost) ??
      history.nameChanges.filter((index) => isUndone(history, stop, index));
    const lostBytes = this.#restore(history, stop, new Set(undone));

    const files: { file: string; bytes: number }[] = [];
    this.#tree.forEach(({ inode, path }) => {
      if (lostBytes.get(inode)) files.push({ file: shorten(path), bytes: lostBytes.get(inode)! });
    });
    const names = undone
      .map((index) => this.#operations[index]!)
      .map(({ kind, path, toPath }) =>
        kind === 'rename'
          ? `rename ${shorten(path)} to ${shorten(toPath!)}`
          : `${kind === 'link' ? 'create' : 'remove'} ${shorten(path)}`,
      );
    return { files, names: names.reverse(), isTorn: tearsWrite(history, stop) };
  }

  #unsyncedNames(): UnsyncedNames<NodeId> {
    const unsynced = new UnsyncedNames<NodeId>();
    for (const [position, one] of this.#operations.entries()) {
      if (one.kind === 'sync' && one.error === undefined) unsynced.sync(one.node ?? 'all', one.covers);
      else if (one.kind === 'rename')
        unsynced.add({ position, folders: [one.at.folder, one.to.folder], removed: one.replaced });
      else if ('at' in one)
        unsynced.add({
          position,
          folders: [one.at.folder],
          removed: one.kind === 'unlink' ? one.node : undefined,
        });
    }
    return unsynced;
  }

  #history(): DiskHistory {
    const nodes = [...this.#inodes].map(([{ kind }, { mode, initial }]) => ({
      kind: kind === 'device' ? ('file' as const) : kind,
      size: initial?.length ?? 0,
      extents: initial?.length ? [{ offset: 0, ...initial }] : [],
      mode,
      user: 0,
      group: 0,
    }));
    const log = { nodes, names: this.#names, operations: this.#operations };
    return new DiskHistory(log, Buffer.concat(this.#data));
  }

  /** Returns how many bytes of each file have changed. */
  #restore(history: DiskHistory, stop: Stop, undoneNames: ReadonlySet<number>): ReadonlyMap<Inode, number> {
    const state = stateAt(history, stop, (index) => undoneNames.has(index));
    const inodes = [...this.#inodes.keys()];
    for (const inode of inodes) {
      inode.linkCount = 0;
      for (const name of inode.entries.keys()) inode.entries.set(name, null);
    }

    const lostBytes = new Map<Inode, number>();
    for (const [path, { node, contents, attributes }] of state) {
      const inode = inodes[node]!;
      const slash = path.lastIndexOf('/');
      const folder = inodes[state.get(path.slice(0, slash))?.node ?? 0]!;
      folder.entries.set(decodeName(path.slice(slash + 1)), inode);
      inode.mode = attributes.mode;
      if (inode.linkCount++ > 0 || inode.isDatabase || this.#inodes.get(inode)!.initial === undefined)
        continue;

      const bytes = bytesOf(contents);
      lostBytes.set(inode, countDifferences(inode.bytes, bytes));
      inode.replace(bytes);
    }
    return lostBytes;
  }
}

function bytesOf({ size, pages }: Contents): Buffer {
  const bytes = Buffer.alloc(size);
  for (const [number, page] of pages)
    if (number * PAGE_BYTES < size) page.bytes.copy(bytes, number * PAGE_BYTES);
  return bytes;
}

function countDifferences(one: Buffer, other: Buffer): number {
  if (one.equals(other)) return 0;
  let count = Math.abs(one.length - other.length);
  for (let at = Math.min(one.length, other.length); at-- > 0;) if (one[at] !== other[at]) count++;
  return count;
}
