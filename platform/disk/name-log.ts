/**
 * Undoes creations, removals and renames in the real folders, newest first, so the result is always a state that the
 * folders have been in. The disk's log decides how many, or for `loses: folders`, `UnsyncedNames`.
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
import type { Inode, Inodes } from './inodes.ts';
import type { NameChange } from './live/entries.ts';
import type { LiveLog } from './live/live-log.ts';
import { UnsyncedNames, type ChangeOfName } from './unsynced-names.ts';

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

interface PendingChange extends ChangeOfName<Inode> {
  readonly description: string;
  readonly removal: PendingRemoval | undefined;
  undo(): void;
}

export class NameLog {
  readonly #log: LiveLog;
  readonly #isEnabled: boolean;
  readonly #inodes: Inodes;
  readonly #onInodeUnused: (inode: Inode) => void;
  readonly unsynced = new UnsyncedNames<Inode, PendingChange>();

  /**
   * Unless the log is enabled, every change is durable at once. `onGone` is called for a file that has no name left and
   * cannot get one back.
   */
  constructor(inodes: Inodes, log: LiveLog, isEnabled: boolean, onGone: (inode: Inode) => void) {
    this.#inodes = inodes;
    this.#log = log;
    this.#isEnabled = isEnabled;
    this.#onInodeUnused = onGone;
  }

  /** Whether a power loss may bring back this removed file. */
  mayRestore(inode: Inode): boolean {
    return this.unsynced.changes.some(({ removal }) => removal?.inode === inode);
  }

  /** Returns the removed file with this backing inode number, if a power loss may bring it back. */
  findRestorable(backing: bigint): Inode | undefined {
    return this.unsynced.changes.findLast(({ removal }) => removal?.inode.backingInode === backing)?.removal
      ?.inode;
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

  recordCreation(file: Inode, directoryName: NameInFolder): void {
    this.#add(
      `create ${this.#relativePath(directoryName)}`,
      { kind: 'link', file, folder: directoryName.folder },
      undefined,
      () => this.#removeTree(directoryName),
    );
  }

  recordRemoval(directoryName: NameInFolder, removal: PendingRemoval | undefined): void {
    if (removal === undefined) return this.clear();
    const change = { kind: 'unlink', file: removal.inode, folder: directoryName.folder } as const;
    this.#add(`remove ${this.#relativePath(directoryName)}`, change, removal, () => removal.restore());
  }

  recordRename(
    file: Inode,
    from: NameInFolder,
    to: NameInFolder,
    replacedRemoval: PendingRemoval | undefined,
  ): void {
    this.#add(
      `rename ${this.#relativePath(from)} to ${this.#relativePath(to)}`,
      {
        kind: 'rename',
        file,
        folder: from.folder,
        toFolder: to.folder,
        replacedFile: replacedRemoval?.inode,
      },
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
    const limit = this.#log.nextPosition;
    return () => this.#makeDurable(scope, limit);
  }

  /** Returns the descriptions of the undone changes, newest first. */
  undoFrom(position: number): readonly string[] {
    const lost = this.unsynced.changes.filter((change) => change.position >= position).reverse();
    for (const change of lost) change.undo();
    return lost.map(({ description }) => description);
  }

  /** Makes all names durable, and with them everything before them in the journal. */
  clear(): void {
    this.#log.commit();
    this.#makeDurable('all', Infinity);
  }

  #add(
    description: string,
    change: NameChange<Inode>,
    removal: PendingRemoval | undefined,
    undo: () => void,
  ): void {
    if (!this.#isEnabled) return this.#log.commit();
    const position = this.#log.changeName(change);
    const folders = [change.folder, change.toFolder ?? change.folder];
    const oldest = this.unsynced.add({
      position,
      description,
      folders,
      removed: removal?.inode,
      removal,
      undo,
    });
    if (oldest === undefined) return;
    this.#log.commit(oldest.position + 1);
    oldest.removal?.release();
  }

  #makeDurable(scope: Inode | 'all', limit: number): void {
    for (const { removal } of this.unsynced.sync(scope, limit)) removal?.release();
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
