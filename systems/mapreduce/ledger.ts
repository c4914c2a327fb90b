/**
 * The coordinator's log and checkpoints. Callers use `whenDurable` to delay acknowledgements until a record is on disk.
 * Only one sync is in flight at a time; records appended meanwhile wait for the next.
 *
 * After `checkpointEvery` records, the state is written to a checkpoint that names a new log for later records. A
 * checkpoint starts only when the previous log is fully durable. Both logs are needed until the checkpoint is durable,
 * so recovery reads the checkpoint, the log that it names, and the following log.
 */
import type { Disk, DiskToken, Json } from '../contract.ts';
import { CorruptFile, decodeText, encodeJson, parseJson } from '../kit/json-records.ts';
import { scanRecords } from '../kit/records.ts';
import { isCount, isList, isObject } from '../../history/json.ts';
import { parseRecord, type LogRecord } from './records.ts';

const CHECKPOINT_FILE = 'checkpoint';
const logFile = (number: number): string => `log-${number}`;

export interface WriteAheadLogOptions {
  readonly disk: Disk;
  readonly checkpointEvery: number;
  /** Applies a record. Returns an error message if the record is invalid. */
  readonly apply: (record: LogRecord) => string | undefined;
  /** Returns the current state as a list of records. */
  readonly state: () => readonly LogRecord[];
  readonly onCheckpoint: () => void;
}

export class WriteAheadLog {
  /** The numbers of records written and made durable since this process started. */
  writtenCount = 0;
  durableCount = 0;
  readonly #options: WriteAheadLogOptions;
  /** The number of the current log file, and its record count. */
  #logFileNumber = 0;
  #logRecordCount = 0;
  #pendingSync: { readonly token: DiskToken; readonly upTo: number } | undefined;
  #pendingCheckpoint: DiskToken | undefined;
  readonly #waiters: { readonly upTo: number; readonly callback: () => void }[] = [];

  constructor(options: WriteAheadLogOptions) {
    this.#options = options;
  }

  /** Replays the checkpoint and logs. Returns true if a torn tail was truncated. Throws `CorruptFile` on damage. */
  recover(): boolean {
    const { disk } = this.#options;
    const bytes = disk.read(CHECKPOINT_FILE);
    if (bytes !== undefined) this.#readCheckpoint(bytes);
    // Old logs can reappear after a crash, because their removal is not synced.
    this.#removeOldLogs();
    const torn = this.#readLog(this.#logFileNumber);
    // A later log exists if the process crashed before that log's checkpoint became durable.
    if (disk.read(logFile(this.#logFileNumber + 1)) === undefined) return torn;
    if (torn)
      throw new CorruptFile(
        logFile(this.#logFileNumber),
        0,
        'a partial record in a log that was already synced',
      );
    this.#logFileNumber++;
    this.#logRecordCount = 0;
    return this.#readLog(this.#logFileNumber);
  }

  /** Applies a record and appends it to the log. */
  append(record: LogRecord): void {
    const problem = this.#options.apply(record);
    if (problem !== undefined) throw new Error(`the coordinator created an invalid record: ${problem}`);
    this.#options.disk.append(logFile(this.#logFileNumber), encodeJson(record));
    this.writtenCount++;
    this.#logRecordCount++;
    this.#sync();
  }

  /** Calls `callback` once everything appended so far is durable, which may be immediately. */
  whenDurable(callback: () => void): void {
    if (this.durableCount === this.writtenCount) callback();
    else this.#waiters.push({ upTo: this.writtenCount, callback });
  }

  /** Handles a disk completion. Returns false if the token does not belong to the ledger. */
  onDiskCompletion(token: DiskToken): boolean {
    if (token === this.#pendingCheckpoint) {
      this.#pendingCheckpoint = undefined;
      this.#removeOldLogs();
      this.#options.onCheckpoint();
      return true;
    }
    if (token !== this.#pendingSync?.token) return false;
    this.durableCount = this.#pendingSync.upTo;
    this.#pendingSync = undefined;
    while (this.#waiters.length > 0 && this.#waiters[0]!.upTo <= this.durableCount)
      this.#waiters.shift()!.callback();
    this.#sync();
    if (this.durableCount === this.writtenCount) this.#checkpointIfDue();
    return true;
  }

  #sync(): void {
    if (this.#pendingSync !== undefined || this.durableCount === this.writtenCount) return;
    this.#pendingSync = {
      token: this.#options.disk.sync(logFile(this.#logFileNumber)),
      upTo: this.writtenCount,
    };
  }

  #checkpointIfDue(): void {
    const { checkpointEvery, disk, state } = this.#options;
    if (this.#logRecordCount < checkpointEvery || this.#pendingCheckpoint !== undefined) return;
    this.#logFileNumber++;
    this.#logRecordCount = 0;
    const content = encodeJson({ log: this.#logFileNumber, records: state() });
    this.#pendingCheckpoint = disk.replace(CHECKPOINT_FILE, content);
  }

  #removeOldLogs(): void {
    const { disk } = this.#options;
    for (const file of disk.list()) {
      const match = /^log-(\d+)$/.exec(file);
      if (match !== null && Number(match[1]) < this.#logFileNumber) disk.remove(file);
    }
  }

  #readCheckpoint(bytes: Uint8Array): void {
    const { records, end, ending } = scanRecords(bytes);
    // The checkpoint is replaced atomically, so it cannot be torn.
    if (ending !== 'clean' || records.length !== 1)
      throw new CorruptFile(CHECKPOINT_FILE, end, 'damaged record');
    const json = parseJson(decodeText(records[0]!.payload));
    if (!isObject(json) || !isCount(json.log) || !isList(json.records))
      throw new CorruptFile(CHECKPOINT_FILE, 0, 'not a checkpoint');
    this.#logFileNumber = json.log;
    for (const record of json.records) this.#replayRecord(record, CHECKPOINT_FILE, 0);
  }

  #readLog(number: number): boolean {
    const { disk } = this.#options;
    const file = logFile(number);
    const bytes = disk.read(file);
    if (bytes === undefined) return false;
    const { records, end, ending } = scanRecords(bytes);
    if (ending === 'corrupt') throw new CorruptFile(file, end, 'damaged record');
    for (const { offset, payload } of records) {
      this.#replayRecord(parseJson(decodeText(payload)), file, offset);
      this.#logRecordCount++;
    }
    // A torn record was never durable, so it was never acknowledged and can be dropped.
    if (ending === 'torn') disk.truncate(file, end);
    return ending === 'torn';
  }

  #replayRecord(json: Json | undefined, file: string, offset: number): void {
    const record = parseRecord(json);
    const problem = record === undefined ? 'not a record of this log' : this.#options.apply(record);
    if (problem !== undefined) throw new CorruptFile(file, offset, problem);
  }
}
