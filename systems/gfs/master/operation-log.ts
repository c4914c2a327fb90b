/**
 * The operation log (GFS paper §2.6.1) records every change to the tables. `whenDurable` delays any message that
 * depends on a record until the record is on disk.
 *
 * A checkpoint of the tables bounds the replay at startup. Logging continues while a checkpoint is written, and the
 * records that it covers are removed only after it is durable.
 *
 * Every sync ends with a seal (an empty record), so corruption of acknowledged records can be distinguished from a torn
 * write. Only one sync is in flight at a time; records appended meanwhile wait for the next.
 */
import type { Disk, DiskToken, Json } from '../../contract.ts';
import { isCount, isObject } from '../../../history/json.ts';
import { CorruptFile, decodeText, encodeJson, parseJson } from '../../kit/json-records.ts';
import { encodeRecord, scanRecords } from '../../kit/records.ts';
import { concatenate } from '../bytes.ts';

const LOG_FILE = 'operations';
const CHECKPOINT_FILE = 'checkpoint';

export interface LogOptions {
  /** Flags that enable the log's seeded bugs. */
  readonly forgetsTail: boolean;
  readonly answersEarly: boolean;
}

export class OperationLog {
  readonly #disk: Disk;
  readonly #options: LogOptions;
  /** The encoded records after the latest durable checkpoint, with their indexes. */
  #records: { readonly index: number; readonly bytes: Uint8Array }[] = [];
  #lastIndex = 0;
  #durableIndex = 0;
  #recoveredIndex = 0;
  #checkpointIndex = 0;
  #pendingWrite: { readonly token: DiskToken; readonly upTo: number } | undefined;
  #pendingCheckpoint: { readonly token: DiskToken; readonly index: number } | undefined;
  #waiters: { readonly index: number; readonly callback: () => void }[] = [];

  constructor(disk: Disk, options: LogOptions) {
    this.#disk = disk;
    this.#options = options;
  }

  get lastIndex(): number {
    return this.#lastIndex;
  }

  get durableIndex(): number {
    return this.#durableIndex;
  }

  /** Like `durableIndex`, but includes the records that were read at startup and are being synced again. */
  get storedIndex(): number {
    return Math.max(this.#durableIndex, this.#recoveredIndex);
  }

  /** The number of records since the latest checkpoint was started. */
  get recordsSinceCheckpoint(): number {
    return this.#lastIndex - (this.#pendingCheckpoint?.index ?? this.#checkpointIndex);
  }

  get isCheckpointing(): boolean {
    return this.#pendingCheckpoint !== undefined;
  }

  /**
   * Reads the checkpoint and log at startup. Returns the number of bytes truncated from a torn tail. Throws
   * `CorruptFile` if either file is damaged.
   */
  recover(restore: (checkpoint: Json) => boolean, replay: (record: Json | undefined) => boolean): number {
    const checkpoint = this.#disk.read(CHECKPOINT_FILE);
    if (checkpoint !== undefined) this.#restoreCheckpoint(checkpoint, restore);
    const file = this.#disk.read(LOG_FILE) ?? new Uint8Array(0);
    const { records, end, ending } = scanRecords(file);
    if (ending === 'corrupt') throw new CorruptFile(LOG_FILE, end, 'damaged record');
    for (const { offset, payload } of records) {
      if (payload.length === 0) continue; // an empty record, which marks the end of a sync
      const json = parseJson(decodeText(payload));
      if (!isObject(json) || !isCount(json.index))
        throw new CorruptFile(LOG_FILE, offset, 'not a log record');
      if (json.index <= this.#lastIndex) continue; // already in the checkpoint
      this.#lastIndex = json.index;
      this.#records.push({ index: json.index, bytes: encodeRecord(payload) });
      if (!replay(json.record)) throw new CorruptFile(LOG_FILE, offset, 'not a log record');
    }
    if (ending === 'torn') this.#disk.truncate(LOG_FILE, end);
    // Sync what was read: the previous process may have died between writing and syncing it.
    this.#durableIndex = this.#checkpointIndex;
    this.#recoveredIndex = this.#lastIndex;
    this.#sync();
    return file.length - end;
  }

  append(record: Json): void {
    const bytes = encodeJson({ index: ++this.#lastIndex, record });
    this.#records.push({ index: this.#lastIndex, bytes });
    this.#disk.append(LOG_FILE, bytes);
    if (this.#pendingWrite === undefined) this.#sync();
  }

  /** Calls `callback` once everything appended so far is durable, either immediately or from `onDiskCompletion`. */
  whenDurable(callback: () => void): void {
    if (this.#durableIndex === this.#lastIndex) callback();
    else this.#waiters.push({ index: this.#lastIndex, callback });
  }

  /** Like `whenDurable`, for responses to clients. The `master-acks-before-log` bug skips the wait. */
  whenSafeToAnswer(callback: () => void): void {
    if (this.#options.answersEarly) callback();
    else this.whenDurable(callback);
  }

  /** Starts writing a checkpoint. `tables` must be the state after the last record. */
  checkpoint(tables: Json): void {
    const token = this.#disk.replace(CHECKPOINT_FILE, encodeJson({ index: this.#lastIndex, tables }));
    this.#pendingCheckpoint = { token, index: this.#lastIndex };
  }

  /** Handles a disk completion. Returns what became durable, or undefined if the token does not belong to this log. */
  onDiskCompletion(token: DiskToken): 'records' | 'checkpoint' | undefined {
    if (token === this.#pendingCheckpoint?.token) {
      this.#truncateUpTo(this.#pendingCheckpoint.index);
      this.#pendingCheckpoint = undefined;
      return 'checkpoint';
    }
    if (token !== this.#pendingWrite?.token) return undefined;
    this.#durableIndex = Math.max(this.#durableIndex, this.#pendingWrite.upTo);
    this.#pendingWrite = undefined;
    if (this.#durableIndex < this.#lastIndex) this.#sync();
    const due = this.#waiters.filter(({ index }) => index <= this.#durableIndex);
    this.#waiters = this.#waiters.filter(({ index }) => index > this.#durableIndex);
    for (const { callback } of due) callback();
    return 'records';
  }

  #sync(): void {
    this.#disk.append(LOG_FILE, encodeRecord(new Uint8Array(0)));
    this.#pendingWrite = { token: this.#disk.sync(LOG_FILE), upTo: this.#lastIndex };
  }

  /** Rewrites the log without the records up to `index`, which the checkpoint covers. */
  #truncateUpTo(index: number): void {
    this.#checkpointIndex = index;
    this.#records = this.#options.forgetsTail ? [] : this.#records.filter((record) => record.index > index);
    const seal = encodeRecord(new Uint8Array(0));
    const token = this.#disk.replace(
      LOG_FILE,
      concatenate([...this.#records.map(({ bytes }) => bytes), seal]),
    );
    // Completions for a file arrive in order, so this one also covers any sync in flight.
    this.#pendingWrite = { token, upTo: this.#lastIndex };
  }

  #restoreCheckpoint(file: Uint8Array, restore: (checkpoint: Json) => boolean): void {
    const { records, ending } = scanRecords(file);
    // The checkpoint is replaced atomically, so it cannot be torn.
    const json =
      ending === 'clean' && records.length === 1 ? parseJson(decodeText(records[0]!.payload)) : undefined;
    if (!isObject(json) || !isCount(json.index) || json.tables === undefined || !restore(json.tables)) {
      throw new CorruptFile(CHECKPOINT_FILE, 0, 'not a checkpoint');
    }
    this.#checkpointIndex = json.index;
    this.#lastIndex = json.index;
  }
}
