/** A file system over a backing folder. This file holds the operations on open files, and joins the other parts. */
import {
  closeSync,
  constants,
  fchownSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readSync,
  writeSync,
  type BigIntStats,
} from 'node:fs';
import type { Losses } from '../../nemesis/host.ts';
import { setAttributes, statOf, type Attributes, type FileOwner } from './attributes.ts';
import { isPlanCommand, type SettleScope } from './command-writes.ts';
import { Durability, type DurabilityOptions } from './durability.ts';
import { throwErrno } from './errno.ts';
import { Folders, type FolderEntry } from './folders.ts';
import { Inodes, type Inode } from './inodes.ts';
import type { SyncCommitCallback } from './live/live-log.ts';
import type { UndoneChanges } from './losses.ts';
import { dataPages, PAGE_BYTES, ZERO_PAGE, type Range } from './pages.ts';

export interface AttributeChanges extends Attributes {
  readonly size?: number | undefined;
}

export interface OpenedEntry extends FolderEntry {
  readonly handle: number;
}

const { O_CREAT, O_DIRECTORY, O_EXCL, O_RDWR } = constants;
const O_TMPFILE = 0o20000000 | O_DIRECTORY;

export class Files {
  readonly folders: Folders;
  readonly #inodes: Inodes;
  readonly #durability: Durability;
  /** Open files by handle. A handle is the backing file descriptor. */
  readonly #openFiles = new Map<number, Inode>();
  /** The files that the plan's commands have written. Defined only while they are noted. */
  #commandFiles: Set<Inode> | undefined;

  constructor(root: string, options: DurabilityOptions = {}) {
    this.#inodes = new Inodes(root);
    this.#durability = new Durability(this.#inodes, options);
    this.folders = new Folders(this.#inodes, this.#durability);
  }

  stat(id: number): BigIntStats {
    return statOf(this.#inodes, this.#inodes.get(id));
  }

  changeAttributes(id: number, { size, ...attributes }: AttributeChanges): void {
    const inode = this.#inodes.get(id);
    if (size !== undefined)
      this.#inodes.withWritableDescriptor(inode, (file) => this.#resize(inode, file, size));
    setAttributes(this.#inodes, inode, attributes);
  }

  /** Returns the id of the file with this inode number in the backing folder, if a power loss can affect it. */
  findIdByBackingInode(number: bigint): number | undefined {
    const inode = this.#inodes.findByBackingInode(number) ?? this.#durability.nameLog.findRestorable(number);
    return inode !== undefined && this.#inodes.isReachable(inode) ? inode.id : undefined;
  }

  /** Opens a file and returns its handle. Writable files are also readable, so that old bytes can be saved. */
  open(id: number, isWritten: boolean): number {
    const inode = this.#inodes.get(id);
    return this.#registerHandle(inode, openSync(this.#inodes.path(inode), isWritten ? 'r+' : 'r'));
  }

  create(folder: number, name: string, mode: number, isNew: boolean, owner: FileOwner): OpenedEntry {
    const path = this.#inodes.childPath(this.#inodes.get(folder), name);
    const exists = this.folders.hasEntry(folder, name);
    const file = openSync(path, O_CREAT | O_RDWR | (isNew ? O_EXCL : 0), mode);
    const entry = exists
      ? this.folders.lookup(folder, name)
      : this.folders.createEntry(folder, name, owner, () => {});
    return { ...entry, handle: this.#registerHandle(this.#inodes.get(entry.id), file) };
  }

  /** Creates a file without a name, as `O_TMPFILE` does. */
  createUnnamed(folder: number, mode: number, { uid, gid }: FileOwner): OpenedEntry {
    const file = openSync(this.#inodes.path(this.#inodes.get(folder)), O_TMPFILE | O_RDWR, mode);
    const stat = fstatSync(file);
    if (stat.uid !== uid || stat.gid !== gid) fchownSync(file, uid, gid);
    return this.adoptDescriptor(file);
  }

  /** Takes over a descriptor of a backing file whose name is unknown, or that may still get its first name. */
  adoptDescriptor(file: number): OpenedEntry {
    const stat = fstatSync(file, { bigint: true });
    const inode = this.#inodes.findByBackingInode(stat.ino) ?? this.#inodes.add(stat.ino);
    return { id: inode.id, stat, handle: this.#registerHandle(inode, file) };
  }

  close(handle: number): void {
    const inode = this.#openFiles.get(handle);
    if (inode === undefined) return;
    this.#openFiles.delete(handle);
    inode.openDescriptors.delete(handle);
    if (inode.openDescriptors.size === 0 && inode.names.length === 0 && fstatSync(handle).nlink === 0) {
      this.#inodes.markRemoved(inode);
      this.#durability.log.discard(inode);
    }
    closeSync(handle);
  }

  read(handle: number, offset: number, size: number): Buffer {
    const buffer = Buffer.allocUnsafe(size);
    return buffer.subarray(0, readSync(handle, buffer, 0, size, offset));
  }

  write(handle: number, offset: number, bytes: Uint8Array): number {
    return this.writeRange(handle, { from: offset, to: offset + bytes.length }, () =>
      writeSync(handle, bytes, 0, bytes.length, offset),
    );
  }

  /** `perform` writes through another descriptor. It returns the number of bytes written, or a negative error code. */
  writeRange(handle: number, range: Range, perform: () => number): number {
    const inode = this.#inodeOfHandle(handle);
    return this.#durability.logFor(inode)?.write(inode, handle, range, perform) ?? perform();
  }

  /** `perform` resizes the file through another descriptor. If it throws, nothing is recorded. */
  resize(handle: number, size: number, perform?: () => void): void {
    this.#resize(this.#inodeOfHandle(handle), handle, size, perform);
  }

  /** Extends a file to at least `size` bytes. */
  extend(handle: number, size: number): void {
    if (fstatSync(handle).size < size) this.resize(handle, size);
  }

  /** Zeroes a range without extending the file. `perform` is as for `resize`. */
  punchHole(handle: number, hole: Range, perform = (): void => writeZeros(handle, hole)): void {
    const inode = this.#inodeOfHandle(handle);
    const log = this.#durability.logFor(inode);
    if (log === undefined) perform();
    else log.punchHole(inode, handle, hole, perform);
  }

  /** Starts a sync of a file, or of the pages that `range` touches. `isDataOnly` is set for `fdatasync`. */
  sync(handle: number, range?: Range, isDataOnly = range !== undefined): SyncCommitCallback {
    return this.#durability.log.sync(this.#inodeOfHandle(handle), { range, isDataOnly });
  }

  /** Call when the sync of a file has failed. */
  failSync(handle: number, range?: Range): void {
    const inode = this.#openFiles.get(handle);
    if (inode !== undefined) this.#durability.log.failSync(inode, range);
  }

  /** Call before a program starts. One that exits at a failed sync has done all that it can, so it loses nothing by that. */
  forgetFailedSyncs(): void {
    this.#durability.log.forgetFailedSyncs();
  }

  syncFolder(id: number): SyncCommitCallback {
    return this.#durability.syncFolder(this.#inodes.get(id));
  }

  syncAll(): SyncCommitCallback {
    return this.#durability.syncAll();
  }

  makeDurable(scope: SettleScope = 'all'): void {
    this.#durability.syncAll(scope === 'commands' ? [...(this.#commandFiles ?? [])] : undefined)();
    this.#commandFiles = scope === 'before-startup' ? new Set() : undefined;
  }

  /** Call when process `pid` writes to a file. */
  noteWriter(id: number, pid: number): void {
    if (this.#commandFiles !== undefined && isPlanCommand(pid)) this.#commandFiles.add(this.#inodes.get(id));
  }

  /** Simulates a power loss, and returns what it undid. */
  losePower(loses: Losses = 'unsynced', seed = 0): UndoneChanges {
    return this.#durability.losePower(loses, seed);
  }

  /** Handles the kernel's `forget` request for an inode. */
  forget(id: number): void {
    this.#inodes.forget(id);
  }

  /** Invalidates everything that the kernel has cached. */
  invalidateKernelCache(): void {
    this.#inodes.renumber();
  }

  #registerHandle(inode: Inode, file: number): number {
    inode.openDescriptors.add(file);
    this.#openFiles.set(file, inode);
    return file;
  }

  #inodeOfHandle(handle: number): Inode {
    return this.#openFiles.get(handle) ?? throwErrno('EBADF');
  }

  #resize(inode: Inode, file: number, size: number, perform = (): void => ftruncateSync(file, size)): void {
    const log = this.#durability.logFor(inode);
    if (log === undefined) perform();
    else log.resize(inode, file, size, perform);
  }
}

function writeZeros(file: number, { from, to: holeEnd }: Range): void {
  const to = Math.min(holeEnd, fstatSync(file).size);
  for (const page of dataPages(file, { from, to }).keys()) {
    const start = Math.max(from, page * PAGE_BYTES);
    writeSync(file, ZERO_PAGE, 0, Math.min(to, (page + 1) * PAGE_BYTES) - start, start);
  }
}
