/**
 * A file system over a backing folder that tracks what is not yet durable: each file's changes since its last sync and,
 * optionally, recent creates, removes and renames. Without that option names are durable immediately, so a new file
 * that was never synced is empty after a power loss.
 */
import {
  chmodSync,
  closeSync,
  constants,
  fchownSync,
  fstatSync,
  ftruncateSync,
  futimesSync,
  lchownSync,
  linkSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  openSync,
  readSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmdirSync,
  statSync,
  symlinkSync,
  unlinkSync,
  writeSync,
  type BigIntStats,
} from 'node:fs';
import type { Losses } from '../../../../nemesis/host.ts';
import { stream } from '../../../../nemesis/random.ts';
import { failure } from './errno.ts';
import { Inodes, ROOT, type Inode } from './inodes.ts';
import { survivorsOf, type Undone } from './losses.ts';
import { NameLog, type Name, type Removal } from './name-log.ts';
import { DIRECTORY, typeOf, type DirectoryEntry } from './protocol.ts';
import type { UndoLog } from './undo-log.ts';

export interface Entry {
  readonly id: number;
  readonly stat: BigIntStats;
}

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

export interface Changes {
  readonly mode?: number | undefined;
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
  readonly size?: number | undefined;
  /** The access and modification times, in seconds since the Unix epoch. */
  readonly atime?: number | undefined;
  readonly mtime?: number | undefined;
}

/** Zeros for filling holes. */
const ZEROS = Buffer.alloc(1 << 16);

export class Files {
  readonly #inodes: Inodes;
  /** Open files by handle. A handle is the backing file descriptor. */
  readonly #open = new Map<number, Inode>();
  readonly #unsynced = new Set<Inode>();
  readonly #names: NameLog | undefined;

  constructor(root: string, { logsNames = false } = {}) {
    this.#inodes = new Inodes(root);
    if (logsNames) this.#names = new NameLog(this.#inodes, (inode) => this.#discardUndo(inode));
  }

  lookup(folder: number, name: string): Entry {
    const { inode, stat } = this.#inodes.named(this.#inodes.get(folder), name);
    return { id: inode.id, stat };
  }

  stat(id: number): BigIntStats {
    const inode = this.#inodes.get(id);
    const [file] = inode.open;
    const stat =
      file === undefined
        ? lstatSync(this.#inodes.path(inode), { bigint: true })
        : fstatSync(file, { bigint: true });
    if (inode.type !== undefined) stat.mode = (stat.mode & 0o7777n) | inode.type;
    return stat;
  }

  change(id: number, { mode, uid, gid, size, atime, mtime }: Changes): void {
    const inode = this.#inodes.get(id);
    const path = this.#inodes.path(inode);
    const [file] = inode.open;
    if (size !== undefined) this.#withFile(inode, (opened) => this.#resize(inode, opened, size));
    if (uid !== undefined || gid !== undefined) {
      const now = this.stat(id);
      const owner = [uid ?? Number(now.uid), gid ?? Number(now.gid)] as const;
      if (file === undefined) lchownSync(path, ...owner);
      else fchownSync(file, ...owner);
    }
    if (mode !== undefined) chmodSync(path, mode);
    if (atime !== undefined || mtime !== undefined) {
      const now = this.stat(id);
      const times = [atime ?? seconds(now.atimeNs), mtime ?? seconds(now.mtimeNs)] as const;
      if (file === undefined) lutimesSync(path, ...times);
      else futimesSync(file, ...times);
    }
  }

  /** Returns the path of an inode, or of the entry `name` in it, relative to the root. Undefined if it was removed. */
  pathOf(id: number, name?: string): string | undefined {
    const inode = this.#inodes.get(id);
    if (id !== ROOT && inode.names.length === 0) return undefined;
    const path = name === undefined ? this.#inodes.path(inode) : this.#inodes.pathOf(inode, name);
    return this.#inodes.relative(path) || '.';
  }

  readlink(id: number): string {
    return readlinkSync(this.#inodes.path(this.#inodes.get(id)));
  }

  symlink(folder: number, name: string, target: string, owner: Owner): Entry {
    return this.#make(folder, name, owner, (path) => symlinkSync(target, path));
  }

  mkdir(folder: number, name: string, mode: number, owner: Owner): Entry {
    return this.#make(folder, name, owner, (path) => mkdirSync(path, { mode }));
  }

  /** Creates a regular file, socket or FIFO, depending on the type bits of `mode`. */
  mknod(folder: number, name: string, mode: number, owner: Owner): Entry {
    const type = mode & constants.S_IFMT;
    const isSpecial = type === constants.S_IFSOCK || type === constants.S_IFIFO;
    if (!isSpecial && type !== constants.S_IFREG) failure('EPERM');
    const made = this.#make(folder, name, owner, (path) => closeSync(openSync(path, 'wx', mode & 0o7777)));
    if (!isSpecial) return made;
    this.#inodes.get(made.id).type = BigInt(type);
    return this.lookup(folder, name);
  }

  link(id: number, folder: number, name: string): Entry {
    const to = this.#inodes.pathOf(this.#inodes.get(folder), name);
    linkSync(this.#inodes.path(this.#inodes.get(id)), to);
    this.created(folder, name);
    return this.lookup(folder, name);
  }

  /** Records a name that has just been created. */
  created(folder: number, name: string): void {
    this.#names?.created({ folder: this.#inodes.get(folder), name });
  }

  unlink(folder: number, name: string, remove: (path: string) => void = unlinkSync): void {
    this.#remove(this.#inodes.get(folder), name, remove);
  }

  rmdir(folder: number, name: string): void {
    this.#remove(this.#inodes.get(folder), name, rmdirSync);
  }

  rename(
    folder: number,
    name: string,
    toFolder: number,
    toName: string,
    mayReplace: boolean,
    move = renameSync,
  ): void {
    const [from, to] = [this.#inodes.get(folder), this.#inodes.get(toFolder)];
    const { inode } = this.#inodes.named(from, name);
    const replaced = this.#find(to, toName);
    if (replaced !== undefined && !mayReplace) failure('EEXIST');
    if (replaced?.inode === inode) return; // both names are hard links to the same file, so the rename changes nothing
    const target = { folder: to, name: toName };
    const removal = this.#removing(replaced && target, () =>
      move(this.#inodes.pathOf(from, name), this.#inodes.pathOf(to, toName)),
    );
    this.#names?.renamed({ folder: from, name }, target, removal);
    if (replaced !== undefined) this.#unname(replaced.inode, to, toName, replaced.stat);
    this.#inodes.unname(inode, from, name, false);
    inode.names.push({ folder: to, name: toName });
  }

  list(id: number): readonly DirectoryEntry[] {
    const found = readdirSync(this.#inodes.path(this.#inodes.get(id)), { withFileTypes: true });
    const dots = ['.', '..'].map((name) => ({ name, type: DIRECTORY }));
    return [...dots, ...found.map((entry) => ({ name: entry.name, type: typeOf(entry) }))];
  }

  /** Opens a file and returns its handle. Writable files are also readable, so that old bytes can be saved. */
  open(id: number, isWritten: boolean): number {
    const inode = this.#inodes.get(id);
    return this.#opened(inode, openSync(this.#inodes.path(inode), isWritten ? 'r+' : 'r'));
  }

  create(
    folder: number,
    name: string,
    mode: number,
    isNew: boolean,
    owner: Owner,
  ): Entry & { handle: number } {
    const { O_CREAT, O_EXCL, O_RDWR } = constants;
    const exists = this.#find(this.#inodes.get(folder), name) !== undefined;
    const path = this.#inodes.pathOf(this.#inodes.get(folder), name);
    const file = openSync(path, O_CREAT | O_RDWR | (isNew ? O_EXCL : 0), mode);
    if (!exists) {
      own(path, owner);
      this.created(folder, name);
    }
    const { inode, stat } = this.#inodes.named(this.#inodes.get(folder), name);
    return { id: inode.id, stat, handle: this.#opened(inode, file) };
  }

  close(handle: number): void {
    this.#open.get(handle)?.open.delete(handle);
    if (this.#open.delete(handle)) closeSync(handle);
  }

  read(handle: number, offset: number, size: number): Buffer {
    const out = Buffer.allocUnsafe(size);
    return out.subarray(0, readSync(handle, out, 0, size, offset));
  }

  write(handle: number, offset: number, bytes: Uint8Array): number {
    this.beforeWrite(handle, offset, offset + bytes.length);
    return writeSync(handle, bytes, 0, bytes.length, offset);
  }

  /** Call before the bytes in [from, to) are written through another descriptor. */
  beforeWrite(handle: number, from: number, to: number): void {
    this.#undoLog(this.#ofHandle(handle))?.beforeWrite(handle, from, to);
  }

  /** Call before the file is resized through another descriptor. */
  beforeResize(handle: number, size: number): void {
    this.#undoLog(this.#ofHandle(handle))?.beforeResize(handle, size);
  }

  /** Extends a file to at least `size` bytes. */
  extend(handle: number, size: number): void {
    if (fstatSync(handle).size < size) this.#resize(this.#ofHandle(handle), handle, size);
  }

  /** Zeroes the range [from, to) without extending the file. */
  clear(handle: number, from: number, to: number): void {
    const end = Math.min(to, fstatSync(handle).size);
    for (let at = from; at < end; at += ZEROS.length) {
      this.write(handle, at, ZEROS.subarray(0, Math.min(ZEROS.length, end - at)));
    }
  }

  /** Whether the file of `handle`, or by default every file, is durable. */
  isSynced(handle?: number): boolean {
    return handle === undefined ? this.#unsynced.size === 0 : this.#ofHandle(handle).undo.isEmpty;
  }

  /** Starts a sync. Calling the result makes everything durable that was written before the start. */
  sync(handle: number): () => void {
    return this.#sync([this.#ofHandle(handle)], 'file');
  }

  syncFolder(id: number): () => void {
    return this.#sync([], this.#inodes.get(id));
  }

  syncAll(): () => void {
    return this.#sync([...this.#unsynced], 'all');
  }

  /** Makes everything durable. */
  settle(): void {
    this.syncAll()();
  }

  /** Simulates a power loss, and returns what it undid. */
  lose(loses: Losses = 'unsynced', seed = 0): Undone {
    const random = stream(seed, 'power-loss');
    const survivors = survivorsOf(loses, random);
    const lost = [...this.#unsynced].map((inode) => ({
      inode,
      bytes: this.#withFile(inode, (file) => inode.undo.undo(file, survivors)),
    }));
    this.#unsynced.clear();
    const names = loses === 'names' || loses === 'folders' ? (this.#names?.undo(loses, random) ?? []) : [];
    this.#names?.clear();
    const files = lost
      .filter(({ inode, bytes }) => bytes > 0 && inode.names.length > 0)
      .map(({ inode, bytes }) => ({ file: this.#inodes.relative(this.#inodes.path(inode)), bytes }));
    return { files, names };
  }

  /** Handles the kernel's `forget` request for an inode. */
  forget(id: number): void {
    this.#inodes.forget(id);
  }

  /** Invalidates everything that the kernel has cached. */
  refresh(): void {
    this.#inodes.renumber();
  }

  #sync(inodes: readonly Inode[], scope: Parameters<NameLog['sync']>[0]): () => void {
    const commits = [...inodes.map(({ undo }) => undo.sync()), this.#names?.sync(scope)];
    return () => {
      for (const commit of commits) commit?.();
      for (const inode of inodes) if (inode.undo.isEmpty) this.#unsynced.delete(inode);
    };
  }

  #make(folder: number, name: string, owner: Owner, make: (path: string) => void): Entry {
    const path = this.#inodes.pathOf(this.#inodes.get(folder), name);
    make(path);
    own(path, owner);
    this.created(folder, name);
    return this.lookup(folder, name);
  }

  #find(folder: Inode, name: string): { readonly inode: Inode; readonly stat: BigIntStats } | undefined {
    const path = this.#inodes.pathOf(folder, name);
    return lstatSync(path, { throwIfNoEntry: false }) === undefined
      ? undefined
      : this.#inodes.named(folder, name);
  }

  #remove(folder: Inode, name: string, remove: (path: string) => void): void {
    const { inode, stat } = this.#inodes.named(folder, name);
    const removal = this.#removing({ folder, name }, () => remove(this.#inodes.pathOf(folder, name)));
    if (removal !== undefined) this.#names?.removed({ folder, name }, removal);
    this.#unname(inode, folder, name, stat);
  }

  /**
   * Calls `remove`, which unlinks or replaces the directory entry `place`. Returns the data needed to undo the removal.
   */
  #removing(place: Name | undefined, remove: () => void): Removal | undefined {
    const removal = place && this.#names?.beforeRemoval(place);
    try {
      remove();
    } catch (error) {
      removal?.release();
      throw error;
    }
    return removal;
  }

  /** Drops a name, and the undo log if the file is gone for good. `stat` must predate the removal. */
  #unname(inode: Inode, folder: Inode, name: string, stat: BigIntStats): void {
    const isLast = stat.nlink === 1n || (stat.mode & BigInt(constants.S_IFMT)) === BigInt(constants.S_IFDIR);
    this.#inodes.unname(inode, folder, name, isLast);
    if (isLast && this.#names?.mayRestore(inode) !== true) this.#discardUndo(inode);
  }

  #discardUndo(inode: Inode): void {
    inode.undo.clear();
    this.#unsynced.delete(inode);
  }

  #opened(inode: Inode, file: number): number {
    inode.open.add(file);
    this.#open.set(file, inode);
    return file;
  }

  #ofHandle(handle: number): Inode {
    return this.#open.get(handle) ?? failure('EBADF');
  }

  #resize(inode: Inode, file: number, size: number): void {
    this.#undoLog(inode)?.beforeResize(file, size);
    ftruncateSync(file, size);
  }

  /** Marks the file as unsynced and returns its undo log. Returns undefined for a file that is removed for good. */
  #undoLog(inode: Inode): UndoLog | undefined {
    if (inode.names.length === 0 && this.#names?.mayRestore(inode) !== true) return undefined;
    this.#unsynced.add(inode);
    return inode.undo;
  }

  /** Calls `use` with a new writable descriptor, even if the file is read-only. */
  #withFile<T>(inode: Inode, use: (file: number) => T): T {
    const path = this.#inodes.path(inode);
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
}

function own(path: string, { uid, gid }: Owner): void {
  const stat = lstatSync(path);
  if (stat.uid !== uid || stat.gid !== gid) lchownSync(path, uid, gid);
}

function seconds(nanoseconds: bigint): number {
  return Number(nanoseconds) / 1e9;
}
