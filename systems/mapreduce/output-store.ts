/**
 * Stores job output on the coordinator's disk, in place of the paper's GFS. A reduce attempt *writes* a temporary file
 * piece by piece, the file is atomically *renamed* to the partition's output file, and the output can then be *read*.
 *
 * Each attempt has its own temporary file, so concurrent attempts cannot interfere and partial output from a dead
 * worker is never visible.
 */
import type { Disk, DiskToken } from '../contract.ts';
import { CorruptFile } from '../kit/json-records.ts';
import { encodeRecord, scanRecords } from '../kit/records.ts';
import type { Bugs } from './bugs.ts';
import { encode, matchesChecksum, type FileChecksum } from './files.ts';
import type { TaskName } from './messages.ts';

const TEMPORARY_PREFIX = 'tmp-';

export class OutputStore {
  readonly #disk: Disk;
  readonly #writesInPlace: boolean;
  /** The number of bytes written by each attempt. */
  readonly #sizes = new Map<number, number>();
  readonly #pendingRenames = new Map<DiskToken, () => void>();

  constructor(disk: Disk, bugs: Bugs) {
    this.#disk = disk;
    this.#writesInPlace = bugs.has('non-atomic-output');
  }

  /** Deletes all temporary files. Called at startup, when the progress of earlier writes is unknown. */
  clear(): void {
    for (const file of this.#disk.list()) if (file.startsWith(TEMPORARY_PREFIX)) this.#disk.remove(file);
  }

  /** Returns the number of bytes that the attempt has written. */
  sizeOf(attempt: number): number {
    return this.#sizes.get(attempt) ?? 0;
  }

  /** Appends a piece if `offset` is the current size. Returns the resulting size in bytes. */
  write(attempt: number, task: TaskName, offset: number, text: string): number {
    const size = this.sizeOf(attempt);
    if (offset !== size) return size;
    const bytes = encode(text);
    const file = this.#fileOf(attempt, task);
    // Seeded bug: truncate the shared output file, as opening it for writing would.
    if (this.#writesInPlace && offset === 0) this.#disk.truncate(file, 0);
    this.#disk.append(file, bytes);
    this.#sizes.set(attempt, size + bytes.length);
    return size + bytes.length;
  }

  /** Returns whether the attempt's file matches `sum`. Discards the file if only the checksum differs. */
  verifyChecksum(attempt: number, task: TaskName, sum: FileChecksum): boolean {
    if (this.sizeOf(attempt) !== sum.length) return false;
    if (this.#writesInPlace) return true;
    if (matchesChecksum(this.#disk.read(this.#fileOf(attempt, task)) ?? new Uint8Array(), sum)) return true;
    this.drop(attempt, task);
    return false;
  }

  /** Installs the attempt's file as the partition's output, and calls `callback` once that is durable. */
  rename(attempt: number, task: TaskName, callback: () => void): void {
    const file = outputFile(task);
    const token = this.#writesInPlace
      ? this.#disk.sync(file)
      : this.#disk.replace(
          file,
          encodeRecord(this.#disk.read(this.#fileOf(attempt, task)) ?? new Uint8Array()),
        );
    this.#pendingRenames.set(token, callback);
  }

  /** Handles a disk completion. Returns false if the token does not belong to the store. */
  onDiskCompletion(token: DiskToken): boolean {
    const callback = this.#pendingRenames.get(token);
    this.#pendingRenames.delete(token);
    callback?.();
    return callback !== undefined;
  }

  /** Deletes the temporary file of an attempt that has ended. */
  drop(attempt: number, task: TaskName): void {
    if (!this.#sizes.delete(attempt) || this.#writesInPlace) return;
    this.#disk.remove(this.#fileOf(attempt, task));
  }

  /** Reads a published partition. Throws `CorruptFile` if the file is missing or damaged. */
  read(job: number, partition: number): Uint8Array {
    const file = outputFile({ job, phase: 'reduce', task: partition });
    const bytes = this.#disk.read(file);
    if (this.#writesInPlace) return bytes ?? new Uint8Array();
    if (bytes === undefined) throw new CorruptFile(file, 0, 'the file is gone');
    const { records, end, ending } = scanRecords(bytes);
    // The file is replaced atomically, so it cannot be torn.
    if (ending !== 'clean' || records.length !== 1) throw new CorruptFile(file, end, 'damaged record');
    return records[0]!.payload;
  }

  #fileOf(attempt: number, task: TaskName): string {
    return this.#writesInPlace ? outputFile(task) : `${TEMPORARY_PREFIX}${task.job}-${task.task}-${attempt}`;
  }
}

function outputFile({ job, task }: TaskName): string {
  return `out-${job}-${task}`;
}
