/**
 * Log of directory changes (create, remove, rename) that a power loss can still undo. Changes are undone newest first,
 * so the result is always a state that the folders have been in.
 */
import {
  chmodSync,
  closeSync,
  copyFileSync,
  lchownSync,
  linkSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmdirSync,
  symlinkSync,
  unlinkSync,
} from 'node:fs';
import type { Losses } from '../../nemesis/host.ts';
import type { Random } from '../../nemesis/random.ts';
import type { Inode, Inodes } from './inodes.ts';
import type { Journal } from './journal.ts';

/**
 * The maximum length of the log, because each removed file in it holds a descriptor. Older changes count as durable.
 */
const MAX_CHANGES = 500;

export interface NameInFolder {
  readonly folder: Inode;
  readonly name: string;
}

/** A file or folder that is about to lose a name. */
export interface PendingRemoval {
  readonly inode: Inode;
  /** Restores the file or folder under that name. */
  restore(): void;
  /** Call once the name can no longer be restored. */
  release(): void;
}

interface NameChange {
  readonly position: number;
  /** The position after the previous change to a name. */
  readonly positionAfterPrevious: number;
  readonly description: string;
  /** A sync of any of these folders makes the change durable. */
  readonly folders: readonly Inode[];
  readonly removal: PendingRemoval | undefined;
  undo(): void;
}

/** The names that one power loss undoes. */
interface NameLoss {
  /** The positions between which the journal must be cut, so that sizes agree with the names. */
  readonly earliestPosition: number;
  readonly latest: number;
  /** Returns the descriptions of the changes, newest first. */
  undo(): readonly string[];
}

export class NameLog {
  readonly #journal: Journal;
  readonly #isEnabled: boolean;
  readonly #inodes: Inodes;
  readonly #onInodeUnused: (inode: Inode) => void;
  /** The pending changes, oldest first. */
  #changes: NameChange[] = [];
  #positionAfterLastChange = 0;

  /**
   * Unless the log is enabled, every change is durable at once. `onGone` is called for a file that has no name left and
   * cannot get one back.
   */
  constructor(inodes: Inodes, journal: Journal, isEnabled: boolean, onGone: (inode: Inode) => void) {
    this.#inodes = inodes;
    this.#journal = journal;
    this.#isEnabled = isEnabled;
    this.#onInodeUnused = onGone;
  }

  /** Whether a power loss may bring back this removed file. */
  mayRestore(inode: Inode): boolean {
    return this.#changes.some(({ removal }) => removal?.inode === inode);
  }

  /** Returns the removed file with this backing inode number, if a power loss may bring it back. */
  findRestorable(backing: bigint): Inode | undefined {
    return this.#changes.findLast(({ removal }) => removal?.inode.backingInode === backing)?.removal?.inode;
  }

  /** Call before `directoryName` is removed or replaced, and pass the result to `recordRemoval` or `recordRename`. */
  beforeRemoval(directoryName: NameInFolder): PendingRemoval | undefined {
    if (!this.#isEnabled) return undefined;
    const { inode, stat } = this.#inodes.lookUpName(directoryName.folder, directoryName.name);
    // A socket or FIFO cannot be restored, so its removal is durable, and so are the changes before it.
    if (stat.isSocket() || stat.isFIFO()) return void this.clear();
    const target = stat.isSymbolicLink() ? readlinkSync(this.#path(directoryName)) : undefined;
    const isFolder = stat.isDirectory();
    const file = isFolder || target !== undefined ? undefined : openSync(this.#path(directoryName), 'r');
    if (file !== undefined) inode.openDescriptors.add(file);
    return {
      inode,
      restore: () => {
        const path = this.#path(directoryName);
        if (inode.names.length > 0) linkSync(this.#inodes.path(inode), path);
        else {
          if (target !== undefined) symlinkSync(target, path);
          else if (isFolder) mkdirSync(path, { recursive: true });
          else copyFileSync(`/proc/self/fd/${file}`, path);
          lchownSync(path, Number(stat.uid), Number(stat.gid));
          if (target === undefined) chmodSync(path, Number(stat.mode) & 0o7777);
        }
        this.#inodes.bindToRestoredFile(inode, directoryName.folder, directoryName.name);
      },
      release: () => {
        if (file !== undefined && inode.openDescriptors.delete(file)) closeSync(file);
        if (inode.isRemoved && !this.mayRestore(inode)) this.#onInodeUnused(inode);
      },
    };
  }

  recordCreation(directoryName: NameInFolder): void {
    this.#add(`create ${this.#relativePath(directoryName)}`, [directoryName.folder], undefined, () =>
      this.#removeTree(directoryName),
    );
  }

  recordRemoval(directoryName: NameInFolder, removal: PendingRemoval | undefined): void {
    if (removal === undefined) this.clear();
    else
      this.#add(`remove ${this.#relativePath(directoryName)}`, [directoryName.folder], removal, () =>
        removal.restore(),
      );
  }

  recordRename(from: NameInFolder, to: NameInFolder, replacedRemoval: PendingRemoval | undefined): void {
    this.#add(
      `rename ${this.#relativePath(from)} to ${this.#relativePath(to)}`,
      [from.folder, to.folder],
      replacedRemoval,
      () => {
        const { inode } = this.#inodes.lookUpName(to.folder, to.name);
        renameSync(this.#path(to), this.#path(from));
        this.#inodes.removeName(inode, to.folder, to.name, false);
        inode.names.push(from);
        replacedRemoval?.restore();
      },
    );
  }

  /** Call when a sync of a folder or everything is requested, and call the result if the sync succeeds. */
  sync(scope: Inode | 'all'): () => void {
    const limit = this.#journal.nextPosition;
    return () => {
      const synced = new Set([scope]);
      const durable = new Set<NameChange>();
      // Making a change durable also makes durable the earlier changes in every folder that the change touches or
      // removes.
      for (const change of this.#changes.toReversed()) {
        if (change.position >= limit) continue;
        if (scope !== 'all' && !change.folders.some((folder) => synced.has(folder))) continue;
        durable.add(change);
        for (const folder of change.folders) synced.add(folder);
        if (change.removal !== undefined) synced.add(change.removal.inode);
      }
      this.#dropDurable((change) => durable.has(change));
    };
  }

  /** If `loses` concerns names, chooses a random number of the last pending changes: at least one, except with `any`. */
  chooseLoss(loses: Losses, random: Random): NameLoss {
    const { committedPosition, nextPosition } = this.#journal;
    const isOrdered = loses === 'names' || loses === 'any';
    const pending = this.#changes.filter(
      ({ position }) => loses === 'folders' || (isOrdered && position >= committedPosition),
    );
    const lost =
      pending.length === 0 ? [] : pending.slice(random.int(pending.length + Number(loses === 'any')));
    const [first] = lost;
    return {
      earliestPosition: Math.max(
        committedPosition,
        first?.positionAfterPrevious ?? this.#positionAfterLastChange,
      ),
      // With `folders`, names are not ordered with other changes.
      latest: isOrdered ? (first?.position ?? nextPosition) : nextPosition,
      undo: () =>
        lost.toReversed().map((change) => {
          change.undo();
          return change.description;
        }),
    };
  }

  /** Makes all names durable, and with them everything before them in the journal. */
  clear(): void {
    this.#journal.commit();
    this.#dropDurable(() => true);
  }

  #add(
    description: string,
    folders: readonly Inode[],
    removal: PendingRemoval | undefined,
    undo: () => void,
  ): void {
    if (!this.#isEnabled) return this.#journal.commit();
    const position = this.#journal.add();
    for (const { undoLog } of folders) undoLog.onNameChange();
    this.#changes.push({
      position,
      positionAfterPrevious: this.#positionAfterLastChange,
      description,
      folders,
      removal,
      undo,
    });
    this.#positionAfterLastChange = position + 1;
    if (this.#changes.length <= MAX_CHANGES) return;
    const oldest = this.#changes.shift()!;
    this.#journal.commit(oldest.position + 1);
    oldest.removal?.release();
  }

  #dropDurable(isDurable: (change: NameChange) => boolean): void {
    const durable = this.#changes.filter(isDurable);
    this.#changes = this.#changes.filter((change) => !isDurable(change));
    for (const { removal } of durable) removal?.release();
  }

  /** Removes a tree. Undoing the creation of a folder also loses its synced contents. */
  #removeTree(directoryName: NameInFolder): void {
    const path = this.#path(directoryName);
    const { inode, stat } = this.#inodes.lookUpName(directoryName.folder, directoryName.name);
    if (stat.isDirectory()) {
      for (const name of readdirSync(path)) this.#removeTree({ folder: inode, name });
      rmdirSync(path);
    } else unlinkSync(path);
    this.#inodes.removeName(
      inode,
      directoryName.folder,
      directoryName.name,
      stat.isDirectory() || stat.nlink === 1n,
    );
  }

  #path({ folder, name }: NameInFolder): string {
    return this.#inodes.childPath(folder, name);
  }

  #relativePath(directoryName: NameInFolder): string {
    return this.#inodes.relativePath(this.#path(directoryName));
  }
}
