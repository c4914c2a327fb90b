/** Looks up, creates, removes and renames the entries of a disk's folders, and logs those changes. */
import {
  closeSync,
  constants,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmdirSync,
  symlinkSync,
  unlinkSync,
  type BigIntStats,
} from 'node:fs';
import { setOwner, type FileOwner } from './attributes.ts';
import type { Durability } from './durability.ts';
import { throwErrno } from './errno.ts';
import { ROOT_INODE, type Inode, type Inodes } from './inodes.ts';
import type { NameInFolder, PendingRemoval } from './name-log.ts';
import { linkOpenFile } from './native.ts';
import { DIRECTORY_TYPE, direntTypeOf, type DirectoryEntry } from './protocol.ts';

export interface FolderEntry {
  readonly id: number;
  readonly stat: BigIntStats;
}

export class Folders {
  readonly #inodes: Inodes;
  readonly #durability: Durability;

  constructor(inodes: Inodes, durability: Durability) {
    this.#inodes = inodes;
    this.#durability = durability;
  }

  lookup(folder: number, name: string): FolderEntry {
    const { inode, stat } = this.#inodes.lookUpName(this.#inodes.get(folder), name);
    return { id: inode.id, stat };
  }

  hasEntry(folder: number, name: string): boolean {
    return lstatSync(this.#path(folder, name), { throwIfNoEntry: false }) !== undefined;
  }

  /** Returns the path of an inode, or of the entry `name` in it, relative to the root. Undefined if it has no name. */
  pathOf(id: number, name?: string): string | undefined {
    const inode = this.#inodes.get(id);
    if (id !== ROOT_INODE && inode.names.length === 0) return undefined;
    return (
      this.#inodes.relativePath(name === undefined ? this.#inodes.path(inode) : this.#path(id, name)) || '.'
    );
  }

  list(id: number): readonly DirectoryEntry[] {
    const found = readdirSync(this.#inodes.path(this.#inodes.get(id)), { withFileTypes: true });
    const dots = ['.', '..'].map((name) => ({ name, type: DIRECTORY_TYPE }));
    return [...dots, ...found.map((entry) => ({ name: entry.name, type: direntTypeOf(entry) }))];
  }

  readlink(id: number): string {
    return readlinkSync(this.#inodes.path(this.#inodes.get(id)));
  }

  symlink(folder: number, name: string, target: string, owner: FileOwner): FolderEntry {
    return this.createEntry(folder, name, owner, (path) => symlinkSync(target, path));
  }

  mkdir(folder: number, name: string, mode: number, owner: FileOwner): FolderEntry {
    return this.createEntry(folder, name, owner, (path) => mkdirSync(path, { mode }));
  }

  /** Creates a regular file, socket or FIFO, depending on the type bits of `mode`. */
  mknod(folder: number, name: string, mode: number, owner: FileOwner): FolderEntry {
    const type = mode & constants.S_IFMT;
    const isSpecial = type === constants.S_IFSOCK || type === constants.S_IFIFO;
    if (!isSpecial && type !== constants.S_IFREG) throwErrno('EPERM');
    const createdEntry = this.createEntry(folder, name, owner, (path) =>
      closeSync(openSync(path, 'wx', mode & 0o7777)),
    );
    if (!isSpecial) return createdEntry;
    this.#inodes.get(createdEntry.id).type = BigInt(type);
    return this.lookup(folder, name);
  }

  link(id: number, folder: number, name: string): FolderEntry {
    const inode = this.#inodes.get(id);
    (inode.names.length === 0 ? linkOpenFile : linkSync)(this.#inodes.path(inode), this.#path(folder, name));
    return this.recordCreation(folder, name);
  }

  /** Calls `create` with the backing path of a new entry. */
  createEntry(folder: number, name: string, owner: FileOwner, create: (path: string) => void): FolderEntry {
    const path = this.#path(folder, name);
    create(path);
    setOwner(path, owner);
    return this.recordCreation(folder, name);
  }

  /** Records a name that has just been created. */
  recordCreation(folder: number, name: string): FolderEntry {
    const entry = this.lookup(folder, name);
    this.#durability.nameLog.recordCreation(this.#inodes.get(entry.id), {
      folder: this.#inodes.get(folder),
      name,
    });
    return entry;
  }

  rmdir(folder: number, name: string): void {
    this.unlink(folder, name, rmdirSync);
  }

  unlink(folder: number, name: string, remove: (path: string) => void = unlinkSync): void {
    const place = { folder: this.#inodes.get(folder), name };
    const { inode, stat } = this.#inodes.lookUpName(place.folder, name);
    const removal = this.#removeWithUndo(place, () => remove(this.#path(folder, name)));
    this.#durability.nameLog.recordRemoval(place, removal);
    this.#dropName(inode, place, stat);
  }

  rename(
    folder: number,
    name: string,
    toFolder: number,
    toName: string,
    mayReplace: boolean,
    move = renameSync,
  ): void {
    const source = { folder: this.#inodes.get(folder), name };
    const target = { folder: this.#inodes.get(toFolder), name: toName };
    const { inode } = this.#inodes.lookUpName(source.folder, name);
    const replaced = this.hasEntry(toFolder, toName)
      ? this.#inodes.lookUpName(target.folder, toName)
      : undefined;
    if (replaced !== undefined && !mayReplace) throwErrno('EEXIST');
    if (replaced?.inode === inode) return; // both names are hard links to the same file, so the rename changes nothing
    const removal = this.#removeWithUndo(replaced && target, () =>
      move(this.#path(folder, name), this.#path(toFolder, toName)),
    );
    this.#durability.nameLog.recordRename(inode, source, target, removal);
    if (replaced !== undefined) this.#dropName(replaced.inode, target, replaced.stat);
    this.#inodes.removeName(inode, source.folder, name, false);
    inode.names.push(target);
  }

  #path(folder: number, name: string): string {
    return this.#inodes.childPath(this.#inodes.get(folder), name);
  }

  /** Calls `remove`, which unlinks or replaces the entry `directoryName`. Returns the data needed to undo the removal. */
  #removeWithUndo(directoryName: NameInFolder | undefined, remove: () => void): PendingRemoval | undefined {
    const removal = directoryName && this.#durability.nameLog.beforeRemoval(directoryName);
    try {
      remove();
    } catch (error) {
      removal?.release();
      throw error;
    }
    return removal;
  }

  /** Drops a name, and the logged data if the file is gone permanently. `stat` must predate the removal. */
  #dropName(inode: Inode, { folder, name }: NameInFolder, stat: BigIntStats): void {
    const isLast = stat.nlink === 1n || stat.isDirectory();
    this.#inodes.removeName(inode, folder, name, isLast);
    if (isLast && !this.#durability.nameLog.mayRestore(inode)) this.#durability.log.discard(inode);
  }
}
