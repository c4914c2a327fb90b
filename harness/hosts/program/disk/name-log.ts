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
import type { Random } from '../../../../nemesis/random.ts';
import type { Inode, Inodes } from './inodes.ts';

/**
 * The maximum length of the log, because each removed file in it holds a descriptor. Older changes count as durable.
 */
const MAX_CHANGES = 500;

export interface Name {
  readonly folder: Inode;
  readonly name: string;
}

/** A file or folder that is about to lose a name. */
export interface Removal {
  readonly inode: Inode;
  /** Restores the file or folder under that name. */
  restore(): void;
  /** Call once the name can no longer be restored. */
  release(): void;
}

interface Change {
  readonly number: number;
  readonly description: string;
  /** A sync of any of these folders makes the change durable. */
  readonly folders: readonly Inode[];
  readonly removal: Removal | undefined;
  undo(): void;
}

export class NameLog {
  readonly #inodes: Inodes;
  readonly #onGone: (inode: Inode) => void;
  /** The pending changes, oldest first. */
  #changes: Change[] = [];
  #next = 0;
  /** Changes with a lower number came before a successful sync of some file or folder. */
  #committed = 0;

  /** `onGone` is called for a file that has no name left and cannot get one back. */
  constructor(inodes: Inodes, onGone: (inode: Inode) => void) {
    this.#inodes = inodes;
    this.#onGone = onGone;
  }

  /** Whether a power loss may bring back this removed file. */
  mayRestore(inode: Inode): boolean {
    return this.#changes.some(({ removal }) => removal?.inode === inode);
  }

  /** Call before `place` is removed or replaced, and pass the result to `removed` or `renamed`. */
  beforeRemoval(place: Name): Removal | undefined {
    const { inode, stat } = this.#inodes.named(place.folder, place.name);
    // A socket or FIFO cannot be restored, so its removal is durable, and so are the changes before it.
    if (stat.isSocket() || stat.isFIFO()) return void this.clear();
    const target = stat.isSymbolicLink() ? readlinkSync(this.#path(place)) : undefined;
    const isFolder = stat.isDirectory();
    const file = isFolder || target !== undefined ? undefined : openSync(this.#path(place), 'r');
    if (file !== undefined) inode.open.add(file);
    return {
      inode,
      restore: () => {
        const path = this.#path(place);
        if (inode.names.length > 0) linkSync(this.#inodes.path(inode), path);
        else {
          if (target !== undefined) symlinkSync(target, path);
          else if (isFolder) mkdirSync(path, { recursive: true });
          else copyFileSync(`/proc/self/fd/${file}`, path);
          lchownSync(path, Number(stat.uid), Number(stat.gid));
          if (target === undefined) chmodSync(path, Number(stat.mode) & 0o7777);
        }
        this.#inodes.revive(inode, place.folder, place.name);
      },
      release: () => {
        if (file !== undefined && inode.open.delete(file)) closeSync(file);
        if (inode.names.length === 0 && !this.mayRestore(inode)) this.#onGone(inode);
      },
    };
  }

  created(place: Name): void {
    this.#add(`create ${this.#shown(place)}`, [place.folder], undefined, () => this.#removeTree(place));
  }

  removed(place: Name, removal: Removal): void {
    this.#add(`remove ${this.#shown(place)}`, [place.folder], removal, () => removal.restore());
  }

  renamed(from: Name, to: Name, replaced: Removal | undefined): void {
    this.#add(`rename ${this.#shown(from)} to ${this.#shown(to)}`, [from.folder, to.folder], replaced, () => {
      const { inode } = this.#inodes.named(to.folder, to.name);
      renameSync(this.#path(to), this.#path(from));
      this.#inodes.unname(inode, to.folder, to.name, false);
      inode.names.push(from);
      replaced?.restore();
    });
  }

  /** Call when a sync of a file, a folder or everything is requested, and call the result if the sync succeeds. */
  sync(scope: 'file' | Inode | 'all'): () => void {
    const limit = this.#next;
    return () => {
      this.#committed = Math.max(this.#committed, limit);
      if (scope === 'file') return;
      const synced = new Set([scope]);
      const durable = new Set<Change>();
      // Making a change durable also makes durable the earlier changes in every folder that the change touches or
      // removes.
      for (const change of this.#changes.toReversed()) {
        if (change.number >= limit) continue;
        if (scope !== 'all' && !change.folders.some((folder) => synced.has(folder))) continue;
        durable.add(change);
        for (const folder of change.folders) synced.add(folder);
        if (change.removal !== undefined) synced.add(change.removal.inode);
      }
      this.#drop((change) => durable.has(change));
    };
  }

  /** Undoes a random number of the last pending changes, at least one. Returns their descriptions, newest first. */
  undo(loses: 'names' | 'folders', random: Random): readonly string[] {
    const pending = this.#changes.filter(({ number }) => loses === 'folders' || number >= this.#committed);
    const undone = pending.length === 0 ? [] : pending.slice(random.int(pending.length)).reverse();
    for (const change of undone) change.undo();
    return undone.map(({ description }) => description);
  }

  /** Makes all names durable. */
  clear(): void {
    this.#drop(() => true);
  }

  #add(description: string, folders: readonly Inode[], removal: Removal | undefined, undo: () => void): void {
    this.#changes.push({ number: this.#next++, description, folders, removal, undo });
    if (this.#changes.length > MAX_CHANGES) this.#changes.shift()?.removal?.release();
  }

  #drop(isDurable: (change: Change) => boolean): void {
    const durable = this.#changes.filter(isDurable);
    this.#changes = this.#changes.filter((change) => !isDurable(change));
    for (const { removal } of durable) removal?.release();
  }

  /** Removes a tree. Undoing the creation of a folder also loses its synced contents. */
  #removeTree(place: Name): void {
    const path = this.#path(place);
    const { inode, stat } = this.#inodes.named(place.folder, place.name);
    if (stat.isDirectory()) {
      for (const name of readdirSync(path)) this.#removeTree({ folder: inode, name });
      rmdirSync(path);
    } else unlinkSync(path);
    this.#inodes.unname(inode, place.folder, place.name, stat.isDirectory() || stat.nlink === 1n);
  }

  #path({ folder, name }: Name): string {
    return this.#inodes.pathOf(folder, name);
  }

  #shown(place: Name): string {
    return this.#inodes.relative(this.#path(place));
  }
}
