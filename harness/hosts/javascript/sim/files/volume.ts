/** The files of one node across its restarts: every change to them, and what faults do to them. */
import { isAbsolute, relative, sep } from 'node:path';
import type {
  DamageOptions,
  DataLoss,
  DiskCounters,
  DiskFault,
  Losses,
} from '../../../../../nemesis/host.ts';
import { filePattern } from '../../../../../nemesis/moments/file-pattern.ts';
import type { FileOperation } from '../../../../../nemesis/moments/moment.ts';
import { randomStream } from '../../../../../nemesis/random.ts';
import type { FlippedBit } from '../../../../../platform/disk/flip.ts';
import { summarizeDataLoss } from '../../../../../platform/disk/losses.ts';
import { ChangeLog } from './change-log.ts';
import { DatabaseFiles } from './database-files.ts';
import { fail } from './errors.ts';
import { ExistingData } from './existing-data.ts';
import type { Inode } from './inode.ts';
import { FileTree, type Place } from './tree.ts';

export type FileListener = (phase: 'before' | 'after', operation: FileOperation) => void;

export interface VolumeOptions {
  /** The volume whose files this one starts with, instead of the real ones. */
  readonly base?: Volume | undefined;
  readonly onOperation?: FileListener | undefined;
}

export class Volume {
  readonly tree: FileTree;
  readonly databases = new DatabaseFiles();
  readonly existingData = new ExistingData();
  /** The folders from which messages and moments name files, the preferred one first. */
  homes: readonly string[] = [process.cwd()];
  fault: DiskFault | undefined;
  /** Whether an asynchronous call keeps its stack, for the explanation of a fault that interrupts it. */
  keepsCallers = false;
  /** Set when the node has looked for a file that is missing, as a store does at its first start. */
  hasMissedFile = false;
  /** How many power losses have kept only a part of a write. */
  tornWrites = 0;
  readonly #counters = { syncs: 0, slowed: 0, failed: 0 };
  readonly #onOperation: FileListener | undefined;
  #log: ChangeLog;
  /** The length of the log at the moment to which a crash would return. */
  #savedMoment: number | undefined;

  constructor({ base, onOperation }: VolumeOptions = {}) {
    this.tree = new FileTree((...mirrored) => this.#log.addDurableName(...mirrored), base?.tree);
    this.#log = new ChangeLog(this.tree);
    this.#onOperation = onOperation;
  }

  get counters(): DiskCounters {
    return { ...this.#counters };
  }

  get isUsedForData(): boolean {
    return this.hasMissedFile || this.tree.hasChanges;
  }

  link({ folder, name, path }: Place, inode: Inode, time: number): void {
    this.#change('create', path, () => {
      this.#log.add({ kind: 'link', node: this.#log.idOf(inode), at: this.#log.nameOf(folder, name) }, path);
      bind(folder, name, inode, time);
    });
  }

  unlink({ folder, name, path }: Place, inode: Inode, time: number): void {
    this.#change('remove', path, () => {
      this.existingData.noteChange(path, inode);
      this.#log.add(
        { kind: 'unlink', node: this.#log.idOf(inode), at: this.#log.nameOf(folder, name) },
        path,
      );
      bind(folder, name, null, time);
    });
  }

  rename(from: Place, to: Place, inode: Inode, time: number): void {
    const rename = (): void => {
      for (const place of [from, to]) this.existingData.noteChange(place.path, place.inode);
      const log = this.#log;
      const names = { at: log.nameOf(from.folder, from.name), to: log.nameOf(to.folder, to.name) };
      const replaced = to.inode && log.idOf(to.inode);
      log.add({ kind: 'rename', node: log.idOf(inode), ...names, replaced }, from.path, to.path);
      bind(from.folder, from.name, null, time);
      bind(to.folder, to.name, inode, time);
    };
    this.#change('rename', from.path, rename, to.path);
  }

  write(inode: Inode, path: string, bytes: Uint8Array, offset: number, time: number): void {
    this.#change('write', path, () => {
      if (this.fault?.kind === 'full' && offset + bytes.length > inode.size) this.#failBy('ENOSPC');
      this.existingData.noteChange(path, inode);
      this.#log.keepContents(inode);
      inode.write(bytes, offset);
      inode.touch(time);
      this.#log.add({ kind: 'write', node: this.#log.idOf(inode), offset, ...this.#log.store(bytes) }, path);
    });
  }

  resize(inode: Inode, path: string, size: number, time: number): void {
    this.#change('write', path, () => {
      this.existingData.noteChange(path, inode);
      this.#log.keepContents(inode);
      const isChange = size !== inode.size;
      inode.resize(size);
      inode.touch(time);
      if (isChange) this.#log.add({ kind: 'resize', node: this.#log.idOf(inode), size });
    });
  }

  setMode(inode: Inode, mode: number, time: number): void {
    this.#beforeChange();
    this.#log.add({
      kind: 'attributes',
      node: this.#log.idOf(inode),
      attributes: { mode, user: 0, group: 0 },
    });
    inode.mode = mode;
    inode.times.change = time;
  }

  sync(inode: Inode, path: string, isDataOnly: boolean): void {
    this.#observe('before', 'sync', path);
    const fails = this.fault?.kind === 'fail' || this.fault?.kind === 'broken';
    const sync = { kind: 'sync', node: this.#log.idOf(inode), covers: this.#log.length, isDataOnly } as const;
    this.#log.add(sync, path, undefined, fails ? 'EIO' : undefined);

    this.#counters.syncs++;
    if (this.fault?.kind === 'slow') this.#counters.slowed++;
    if (fails) this.#failBy('EIO');
    this.#observe('after', 'sync', path);
  }

  makeDurable(): void {
    this.#log = new ChangeLog(this.tree);
  }

  /** A synchronous call cannot wait for a fault. So the node runs on, and `rollBack` undoes that if the fault kills it. */
  saveMoment(): void {
    this.#savedMoment = this.#log.length;
    this.databases.save();
  }

  forgetMoment(): void {
    this.#savedMoment = undefined;
    this.databases.forgetSaved();
  }

  /** Undoes all changes since `saveMoment`. The node must have ended. */
  rollBack(): void {
    if (this.#savedMoment === undefined) return;
    this.#log.rollBack(this.#savedMoment);
    this.databases.restore();
    this.forgetMoment();
  }

  /** Undoes the unsynced changes that `loses` and the seed select. The node must have ended. */
  losePower(loses: Losses, seed: number): DataLoss {
    const undone = this.#log.losePower(loses, randomStream(seed, 'power-loss'), (path) => this.shorten(path));
    if (undone.isTorn) this.tornWrites++;
    this.databases.hasLostPower ||= this.databases.isUsed;
    this.makeDurable();
    return summarizeDataLoss(loses, undone, false);
  }

  /** Damages the files that the node has written, at `relativePosition`, in [0, 1), of all their bytes. */
  flip(
    relativePosition: number,
    { file: pattern = '*', truncate }: DamageOptions = {},
  ): FlippedBit | undefined {
    const isChosen = filePattern(pattern);
    const files = this.writtenFiles().filter(({ file, inode }) => !inode.isDatabase && isChosen(file));
    let bit = Math.floor(relativePosition * 8 * files.reduce((sum, { inode }) => sum + inode.size, 0));
    for (const { file, inode } of files) {
      if (bit < 8 * inode.size) {
        const offset = bit >>> 3;
        if (truncate === true) inode.resize(offset);
        else inode.bytes[offset]! ^= 1 << (bit & 7);
        this.makeDurable();
        return { file, offset };
      }
      bit -= 8 * inode.size;
    }
    return undefined;
  }

  /** Sorted by name. */
  writtenFiles(): readonly { readonly file: string; readonly inode: Inode }[] {
    const files: { file: string; inode: Inode }[] = [];
    this.tree.forEach(({ inode, path }) => {
      if (inode.kind === 'file' && (inode.source === undefined || inode.isDatabase))
        files.push({ file: this.shorten(path), inode });
    });
    return files.sort((a, b) => (a.file < b.file ? -1 : 1));
  }

  existingDataFiles(): readonly string[] {
    return [...this.existingData.paths].map((path) => this.shorten(path));
  }

  /** Returns the name of a file in a history, which must not depend on the machine if that can be avoided. */
  shorten(path: string): string {
    const inside = this.homes
      .map((home) => relative(home, path))
      .find((rest) => rest.split(sep)[0] !== '..' && !isAbsolute(rest));
    return (inside === '' ? '.' : (inside ?? path)).replaceAll(sep, '/');
  }

  #change(operation: FileOperation['operation'], path: string, apply: () => void, to?: string): void {
    this.#observe('before', operation, path, to);
    this.#beforeChange();
    apply();
    this.#observe('after', operation, path, to);
  }

  #beforeChange(): void {
    if (this.fault?.kind === 'broken') this.#failBy('EIO');
    if (this.#log.isFull && this.#savedMoment === undefined) this.makeDurable();
    this.tree.hasChanges = true;
  }

  #observe(
    phase: 'before' | 'after',
    operation: FileOperation['operation'],
    path: string,
    to?: string,
  ): void {
    this.#onOperation?.(phase, { operation, file: this.shorten(path), ...(to && { to: this.shorten(to) }) });
  }

  #failBy(code: string): never {
    this.#counters.failed++;
    fail(code);
  }
}

function bind(folder: Inode, name: string, inode: Inode | null, time: number): void {
  const before = folder.entries.get(name);
  if (before) before.linkCount--;
  if (inode) inode.linkCount++;
  folder.entries.set(name, inode);
  folder.touch(time);
}
