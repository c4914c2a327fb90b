/**
 * Maps FUSE inode ids to paths in the backing folder. A file can have several names (hard links), or none if it was
 * removed while still open or comes from `O_TMPFILE`.
 */
import { chmodSync, closeSync, lstatSync, openSync, statSync, type BigIntStats } from 'node:fs';
import { throwErrno } from './errno.ts';

export const ROOT_INODE = 1;

export interface Inode {
  id: number;
  /** Inode number in the backing file system. */
  backingInode: bigint;
  readonly names: { readonly folder: Inode; readonly name: string }[];
  /** Whether the file has lost its last name. */
  isRemoved: boolean;
  /** Open descriptors of the backing file. */
  readonly openDescriptors: Set<number>;
  /** Type bits of the mode, for sockets and FIFOs, which are backed by an empty regular file. */
  type?: bigint;
}

export class Inodes {
  readonly #root: string;
  readonly #byId = new Map<number, Inode>();
  readonly #byBackingInode = new Map<bigint, Inode>();
  #nextId = ROOT_INODE;

  constructor(root: string) {
    this.#root = root;
    this.add(lstatSync(root, { bigint: true }).ino);
  }

  get(id: number): Inode {
    return this.#byId.get(id) ?? throwErrno('ESTALE');
  }

  findByBackingInode(number: bigint): Inode | undefined {
    return this.#byBackingInode.get(number);
  }

  /** Whether `path` can return a path. */
  isReachable({ id, names, openDescriptors }: Inode): boolean {
    return id === ROOT_INODE || names.length > 0 || openDescriptors.size > 0;
  }

  /** Calls `use` with a new writable descriptor, even if the file is read-only. */
  withWritableDescriptor<T>(inode: Inode, use: (file: number) => T): T {
    const path = this.path(inode);
    const { mode } = statSync(path);
    const isLocked = (mode & 0o200) === 0;
    if (isLocked) chmodSync(path, mode | 0o200);
    const file = openSync(path, 'r+');
    try {
      return use(file);
    } finally {
      closeSync(file);
      if (isLocked) chmodSync(path, mode);
    }
  }

  /** Returns an inode's backing path. An unlinked file is reached through an open descriptor. */
  path(inode: Inode): string {
    if (inode.id === ROOT_INODE) return this.#root;
    const [link] = inode.names;
    if (link !== undefined) return this.childPath(link.folder, link.name);
    const [file] = inode.openDescriptors;
    return file === undefined ? throwErrno('ESTALE') : `/proc/self/fd/${file}`;
  }

  childPath(folder: Inode, name: string): string {
    return `${this.path(folder)}/${name}`;
  }

  /** Returns `path` relative to the root. */
  relativePath(path: string): string {
    return path.slice(this.#root.length + 1);
  }

  /** Binds a removed inode to the backing file that was just restored under `name`. */
  bindToRestoredFile(inode: Inode, folder: Inode, name: string): void {
    if (this.#byBackingInode.get(inode.backingInode) === inode)
      this.#byBackingInode.delete(inode.backingInode);
    inode.backingInode = lstatSync(this.childPath(folder, name), { bigint: true }).ino;
    inode.names.push({ folder, name });
    inode.isRemoved = false;
    this.#byBackingInode.set(inode.backingInode, inode);
    this.#byId.set(inode.id, inode);
  }

  /** Looks up a name. Throws ENOENT if it does not exist. */
  lookUpName(folder: Inode, name: string): { readonly inode: Inode; readonly stat: BigIntStats } {
    const stat = lstatSync(this.childPath(folder, name), { bigint: true });
    const inode = this.#byBackingInode.get(stat.ino) ?? this.add(stat.ino);
    if (!inode.names.some((link) => link.folder === folder && link.name === name)) {
      inode.names.push({ folder, name });
    }
    if (inode.type !== undefined) stat.mode = (stat.mode & 0o7777n) | inode.type;
    return { inode, stat };
  }

  /** Removes one of an inode's names. `isLast` means that none remain, so the backing inode number may be reused. */
  removeName(inode: Inode, folder: Inode, name: string, isLast: boolean): void {
    const index = inode.names.findIndex((link) => link.folder === folder && link.name === name);
    if (index >= 0) inode.names.splice(index, 1);
    if (isLast) this.markRemoved(inode);
  }

  markRemoved(inode: Inode): void {
    if (this.#byBackingInode.get(inode.backingInode) === inode)
      this.#byBackingInode.delete(inode.backingInode);
    inode.isRemoved = true;
    inode.names.length = 0;
  }

  /** Handles the kernel's `forget`: drops the inode if it has no name and is not open. */
  forget(id: number): void {
    const inode = this.#byId.get(id);
    if (inode?.names.length === 0 && inode.openDescriptors.size === 0 && id !== ROOT_INODE)
      this.#byId.delete(id);
  }

  /** Gives every file a new id, which invalidates the kernel's caches. */
  renumber(): void {
    for (const inode of [...this.#byId.values()]) {
      if (inode.id === ROOT_INODE) continue;
      this.#byId.delete(inode.id);
      if (inode.names.length === 0) continue;
      inode.id = this.#nextId++;
      this.#byId.set(inode.id, inode);
    }
  }

  add(backingInode: bigint): Inode {
    const inode: Inode = {
      id: this.#nextId++,
      backingInode,
      names: [],
      isRemoved: false,
      openDescriptors: new Set(),
    };
    this.#byId.set(inode.id, inode);
    this.#byBackingInode.set(backingInode, inode);
    return inode;
  }
}
