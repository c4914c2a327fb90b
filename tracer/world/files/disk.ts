/**
 * One node's disk. The kernel executes the file operations; this class records what is not yet durable, injects disk
 * faults and holds operations at moments, with the same parts as the FUSE disk of other hosts.
 */
import { lstatSync, openSync, type Stats } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { DataLoss, Losses } from '../../../nemesis/host.ts';
import type { FileOperation } from '../../../nemesis/moments/moment.ts';
import type { SettleScope } from '../../../platform/disk/command-writes.ts';
import { errnoOf } from '../../../platform/disk/errno.ts';
import { Files } from '../../../platform/disk/files.ts';
import { OperationGate } from '../../../platform/disk/gate.ts';
import { DiskHealth } from '../../../platform/disk/health.ts';
import { ROOT_INODE } from '../../../platform/disk/inodes.ts';
import { summarizeDataLoss } from '../../../platform/disk/losses.ts';
import type { Range } from '../../../platform/disk/pages.ts';
import type { DiskTime } from '../../../platform/disk/time.ts';
import type { DiskSettings } from '../../client/protocol.ts';
import { errno } from '../../kernel/libc.ts';
import { MappedFiles } from './mapped-files.ts';
import type { Task } from '../thread.ts';
import type { Threads } from '../threads.ts';

export interface OpenFile {
  readonly disk: TracedDisk;
  readonly id: number;
  /** Undefined for a folder. */
  readonly handle: number | undefined;
}

/** A failed system call, thrown through `Files` so that it records nothing. */
class FailedCallError extends Error {
  readonly result: number;

  constructor(result: number) {
    super('the system call failed');
    this.result = result;
  }
}

export class TracedDisk {
  readonly folder: string;
  readonly device: number;
  readonly files: Files;
  readonly diskHealth: DiskHealth;
  readonly gate: OperationGate;
  readonly mappedFiles: MappedFiles;
  readonly #threads: Threads;

  constructor(folder: string, { logsNames, syncLatency }: DiskSettings, threads: Threads, time: DiskTime) {
    this.folder = folder;
    this.device = lstatSync(folder).dev;
    this.files = new Files(folder, { logsNames });
    this.diskHealth = new DiskHealth(syncLatency, time);
    this.gate = new OperationGate(time);
    this.mappedFiles = new MappedFiles(this.files);
    this.#threads = threads;
  }

  makeDurable(scope: SettleScope): void {
    this.files.makeDurable(scope);
    if (scope !== 'commands') this.mappedFiles.onSync();
    if (scope !== 'wipe') this.gate.restartTrace();
  }

  powerOff(loses: Losses, seed: number): DataLoss {
    this.diskHealth.setPower(false);
    this.gate.releaseAll(true);
    this.mappedFiles.recordChanges();
    return summarizeDataLoss(loses, this.files.losePower(loses, seed), false);
  }

  powerOn(): void {
    this.diskHealth.setPower(true);
    this.files.forgetFailedSyncs();
  }

  /** Fails the requests of a program that was killed. */
  abortRequests(): void {
    this.gate.releaseAll(true);
    this.diskHealth.failWaitingSyncs();
  }

  /** Returns undefined if the path names neither a regular file nor a folder. */
  open(file: string): OpenFile | undefined {
    const stat = this.stat(file);
    if (stat === undefined || !(stat.isFile() || stat.isDirectory())) return undefined;
    const id = this.#lookUpFileId(file);
    return { disk: this, id, handle: stat.isFile() ? this.files.open(id, true) : undefined };
  }

  /** Opens a regular file by its inode number. Returns undefined if no power loss can affect the file. */
  openInode(number: bigint): OpenFile | undefined {
    const id = this.files.findIdByBackingInode(number);
    return id === undefined ? undefined : { disk: this, id, handle: this.files.open(id, true) };
  }

  /** Opens the regular file behind one of the tracer's descriptors, without knowing a name of it. */
  openUnnamed(fd: number): OpenFile {
    const { id, handle } = this.files.adoptDescriptor(openSync(`/proc/self/fd/${fd}`, 'r+'));
    return { disk: this, id, handle };
  }

  close({ handle }: OpenFile): void {
    if (handle !== undefined) this.files.close(handle);
  }

  /** Returns undefined if the path leads nowhere, for any reason. The program's own call then gets the error. */
  stat(file: string): Stats | undefined {
    try {
      return lstatSync(join(this.folder, file), { throwIfNoEntry: false });
    } catch {
      return undefined;
    }
  }

  /**
   * Runs an operation between its two moments. `perform` returns the system call's result, and may throw the errors
   * of `DiskHealth`. An undefined operation concerns a removed file, which has no moments.
   */
  *runOperation(operation: FileOperation | undefined, perform: () => number | Task<number>): Task<number> {
    const { gate } = this;
    while (gate.isHolding) yield* this.#parkUntil((done) => gate.defer(() => done(null)));
    if (
      operation !== undefined &&
      (yield* this.#parkUntil<boolean>((done) => gate.onOperation('before', operation, done)))
    )
      return -errno.EIO;
    let result: number;
    try {
      this.diskHealth.checkPower();
      if (operation !== undefined && operation.operation !== 'sync') this.diskHealth.checkChange();
      const started = perform();
      result = typeof started === 'number' ? started : yield* started;
    } catch (error) {
      if (error instanceof FailedCallError) return error.result;
      if (error instanceof Error && 'errno' in error) return -errnoOf(error);
      throw error;
    }
    if (operation !== undefined && result >= 0)
      yield* this.#parkUntil((done) => gate.onOperation('after', operation, done));
    return result;
  }

  /**
   * Makes a file, a range of it, a folder or everything durable once the virtual time `deadline` and the disk's delay have
   * passed.
   */
  *sync(file: OpenFile | undefined, deadline: number, range?: Range, isDataOnly?: boolean): Task<number> {
    const { files } = this;
    const handle = file?.handle;
    const commit =
      file === undefined
        ? files.syncAll()
        : handle === undefined
          ? files.syncFolder(file.id)
          : files.sync(handle, range, isDataOnly);
    yield { deadline, ignoresSignals: true };
    if (handle !== undefined && this.diskHealth.failsSyncs) files.failSync(handle, range);
    const error = yield* this.#parkUntil<unknown>((done) => this.diskHealth.sync(() => done(null), done));
    if (error !== null) throw error;
    commit();
    this.mappedFiles.onSync(file?.id, range);
    return 0;
  }

  write(id: number, handle: number, range: Range, execute: () => number): number {
    return this.mappedFiles.changeRange(id, range, () => this.files.writeRange(handle, range, execute));
  }

  resize({ id, handle }: OpenFile, size: number, execute: () => number): number {
    if (handle === undefined || size < 0) return execute();
    return this.#eraseRange(id, { from: size, to: Infinity }, execute, (perform) =>
      this.files.resize(handle, size, perform),
    );
  }

  punchHole({ id, handle }: OpenFile, hole: Range, execute: () => number): number {
    if (handle === undefined) return execute();
    return this.#eraseRange(id, hole, execute, (perform) => this.files.punchHole(handle, hole, perform));
  }

  create(file: string, execute: () => number, isRegular = false): number {
    this.diskHealth.checkSpace(isRegular);
    const result = execute();
    if (result >= 0) this.files.folders.recordCreation(this.#lookUpFileId(dirname(file)), basename(file));
    return result;
  }

  remove(file: string, execute: () => number): number {
    this.files.folders.unlink(this.#lookUpFileId(dirname(file)), basename(file), () =>
      requireSuccess(execute),
    );
    return 0;
  }

  rename(file: string, to: string, execute: () => number): number {
    const source = this.#lookUpFileId(dirname(file));
    const target = this.#lookUpFileId(dirname(to));
    this.files.folders.rename(source, basename(file), target, basename(to), true, () =>
      requireSuccess(execute),
    );
    return 0;
  }

  #eraseRange(
    id: number,
    range: Range,
    execute: () => number,
    change: (perform: () => void) => void,
  ): number {
    let result = 0;
    this.mappedFiles.changeRange(id, range, () => change(() => void (result = requireSuccess(execute))));
    return result;
  }

  #lookUpFileId(file: string): number {
    return file === '.'
      ? ROOT_INODE
      : this.files.folders.lookup(this.#lookUpFileId(dirname(file)), basename(file)).id;
  }

  /** Parks the thread until `start` has called its callback, and returns the callback's argument. */
  *#parkUntil<T>(start: (done: (value: T) => void) => void): Task<T> {
    const results: T[] = [];
    start((value) => {
      results.push(value);
      this.#threads.notify(results);
    });
    while (results.length === 0) yield { channel: results, ignoresSignals: true };
    return results[0]!;
  }
}

function requireSuccess(execute: () => number): number {
  const result = execute();
  if (result < 0) throw new FailedCallError(result);
  return result;
}
