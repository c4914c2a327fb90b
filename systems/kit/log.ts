/**
 * A log of entries, kept in memory and in a write-ahead log on disk.
 *
 * The file is a sequence of records: the start of the log (the position before its first entry), and runs of entries
 * that begin at index `from`. A run that begins before the current end replaces everything from that index onwards, so
 * a conflicting suffix is deleted by writing its replacement. The file is append-only, except that it is rewritten when
 * a snapshot makes its beginning obsolete.
 *
 * Every sync ends with a seal, an empty record, so acknowledged entries are never last in the file. Damage to them is
 * followed by an intact record, which distinguishes it from a torn write. If the seal itself is damaged and truncated,
 * nothing is lost.
 *
 * Only one sync runs at a time. Entries appended during a sync wait for the next one (group commit).
 */
import type { Disk, DiskToken, Json } from '../contract.ts';
import { isCount, isList, isObject } from '../../history/json.ts';
import { CorruptFile, decodeText, encodeJson, parseAll, parseJson } from './json-records.ts';
import { encodeRecord, scanRecords } from './records.ts';
import { allocateBytes } from './slab.ts';

const LOG_FILE = 'log';
/** Entries per record when the file is rewritten. Limits the size of each JSON string in memory. */
const ENTRIES_PER_RECORD = 1024;

/** A log index, with the term that distinguishes the entry from one at the same index in another log. */
export interface Position {
  readonly index: number;
  readonly term: number;
}

/** Entries are arrays: they are sent and stored as JSON, and field names would double their size. */
type LogEntry = readonly [term: number, ...rest: readonly Json[]];

/** System-specific validation and sizing of log entries. */
export interface EntryTraits<Entry extends LogEntry> {
  readonly isEntry: (json: Json) => json is Entry;
  /** Returns the number of characters that count towards the message size limit. */
  readonly size: (entry: Entry) => number;
}

export class Log<Entry extends LogEntry> {
  readonly #disk: Disk;
  readonly #kind: EntryTraits<Entry>;
  readonly #fsync: boolean;
  #entries: Entry[] = [];
  #startPosition: Position = { index: 0, term: 0 };
  #durableIndex = 0;
  /** The sync or rewrite in progress, and the last index that is durable once it completes. */
  #pendingFlush: { readonly token: DiskToken; upTo: number } | undefined;
  #isDirty = false;
  #mustRewrite = false;
  /** The last result of `termStarts`, and the index up to which it still holds. */
  #termStarts: readonly (readonly [number, number])[] = [];
  #scannedIndex = 0;

  /** If `fsync` is false, written entries count as durable without a sync. */
  constructor(disk: Disk, kind: EntryTraits<Entry>, fsync = true) {
    this.#disk = disk;
    this.#kind = kind;
    this.#fsync = fsync;
  }

  /** The position before the first entry. */
  get start(): Position {
    return this.#startPosition;
  }

  get lastIndex(): number {
    return this.#startPosition.index + this.#entries.length;
  }

  get lastTerm(): number {
    return this.#entries.length > 0 ? this.#entries[this.#entries.length - 1]![0] : this.#startPosition.term;
  }

  /** The last index that is durable on disk. */
  get durableIndex(): number {
    return this.#durableIndex;
  }

  get isFlushing(): boolean {
    return this.#pendingFlush !== undefined;
  }

  at(index: number): Entry | undefined {
    return this.#entries[index - this.#startPosition.index - 1];
  }

  /** Returns the term at `index`, or `undefined` if the index is before the log's start or after its end. */
  termAt(index: number): number | undefined {
    return index === this.#startPosition.index ? this.#startPosition.term : this.at(index)?.[0];
  }

  /** Returns up to `count` entries from `index`, stopping after the entry that brings their size to `characters`. */
  slice(index: number, count: number, characters: number): Entry[] {
    const from = index - this.#startPosition.index - 1;
    let size = 0;
    let to = from;
    while (to < this.#entries.length && to - from < count && size < characters) {
      size += this.#kind.size(this.#entries[to++]!);
    }
    return this.#entries.slice(from, to);
  }

  /** Returns the first index with a term of at least `term`, or one past the end if there is none. */
  firstOfTerm(term: number): number {
    let low = 0;
    let high = this.#entries.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#entries[middle]![0] < term) low = middle + 1;
      else high = middle;
    }
    return this.#startPosition.index + 1 + low;
  }

  /** Returns the first index of each run of entries with one term. The position before the first entry counts too. */
  termStarts(): readonly (readonly [first: number, term: number])[] {
    const start = Math.max(1, this.#startPosition.index);
    if (this.#scannedIndex < start) this.#termStarts = [];
    const starts = this.#termStarts.filter(([first]) => first <= this.#scannedIndex);
    for (let index = Math.max(start, this.#scannedIndex + 1); index <= this.lastIndex; index++)
      if (this.termAt(index) !== starts.at(-1)?.[1]) starts.push([index, this.termAt(index)!]);
    this.#scannedIndex = this.lastIndex;
    return (this.#termStarts = starts);
  }

  /** Replaces the log from index `from` onwards with `entries`. They are not durable until `durableIndex` covers them. */
  write(from: number, entries: readonly Entry[]): void {
    this.#truncateAfter(from - 1);
    this.#scannedIndex = Math.min(this.#scannedIndex, from - 1);
    for (const entry of entries) this.#entries.push(entry);
    this.#disk.append(LOG_FILE, encodeJson({ from, entries }));
    this.#isDirty = true;
    this.sync();
  }

  /** Identifies the sync or rewrite that is in progress. */
  get pendingSync(): DiskToken | undefined {
    return this.#pendingFlush?.token;
  }

  /** Syncs pending writes, unless a sync is already in progress. */
  sync(): void {
    if (!this.#fsync) {
      this.#isDirty = false;
      this.#durableIndex = this.lastIndex;
    }
    if (this.#pendingFlush !== undefined) return;
    if (this.#mustRewrite) this.#rewriteFile();
    else if (this.#isDirty) {
      this.#disk.append(LOG_FILE, SEAL_RECORD);
      this.#pendingFlush = { token: this.#disk.sync(LOG_FILE), upTo: this.lastIndex };
    } else return;
    this.#isDirty = false;
  }

  /**
   * Handles a disk completion and returns whether the token belongs to this file. Afterwards, append any entries that
   * should share the next sync and call `sync`.
   */
  onDiskCompletion(token: DiskToken): boolean {
    if (this.#pendingFlush?.token !== token) return false;
    this.#durableIndex = Math.max(this.#durableIndex, this.#pendingFlush.upTo);
    this.#pendingFlush = undefined;
    return true;
  }

  /** Discards the entries up to `index`, which a durable snapshot must cover. */
  compact(index: number): void {
    const term = this.termAt(index);
    if (term === undefined || index === this.#startPosition.index) return;
    this.#entries = this.#entries.slice(index - this.#startPosition.index);
    this.#restartAt({ index, term });
  }

  /** Discards all entries and continues the log after `position`, which a durable snapshot must cover. */
  reset(position: Position): void {
    this.#entries = [];
    this.#durableIndex = position.index;
    this.#scannedIndex = 0;
    // The rewrite must not wait for a sync in progress, or a run appended in the meantime would follow a gap in the old
    // file. The completion of that sync is ignored.
    this.#pendingFlush = undefined;
    this.#restartAt(position);
  }

  /**
   * Reads the file at startup. If a torn tail was truncated, returns its offset and length in bytes. Throws
   * `CorruptFile` for any other damage.
   */
  recover(): { readonly offset: number; readonly bytes: number } | undefined {
    const bytes = this.#disk.read(LOG_FILE);
    if (bytes === undefined) return undefined;
    const { records, end, ending } = scanRecords(bytes);
    if (ending === 'corrupt') throw new CorruptFile(LOG_FILE, end, 'damaged record');
    const written = records.filter(({ length }) => length > 0); // an empty record only marks the end of a sync
    const all = parseAll(bytes, written);
    for (const [at, record] of written.entries()) {
      const problem = this.#replayRecord(all?.[at] ?? parseJson(decodeText(record.payload)));
      if (problem !== undefined) throw new CorruptFile(LOG_FILE, record.offset, problem);
    }
    if (ending === 'torn') this.#disk.truncate(LOG_FILE, end);
    // Readable data may not be durable: the process may have crashed between a write and its sync.
    this.#durableIndex = this.#startPosition.index;
    this.#isDirty = true;
    this.sync();
    return ending === 'torn' ? { offset: end, bytes: bytes.length - end } : undefined;
  }

  #replayRecord(record: Json | undefined): string | undefined {
    if (!isObject(record)) return 'not a log record';
    const { start, from, entries } = record;
    if (isObject(start) && isCount(start.index) && isCount(start.term)) {
      this.#startPosition = { index: start.index, term: start.term };
      this.#entries = [];
      return undefined;
    }
    if (!isCount(from) || !isList(entries) || !entries.every(this.#kind.isEntry)) return 'not a log record';
    if (from <= this.#startPosition.index || from > this.lastIndex + 1) {
      return `entries from ${from} do not follow a log from ${this.#startPosition.index} to ${this.lastIndex}`;
    }
    this.#entries.length = from - this.#startPosition.index - 1;
    for (const entry of entries) this.#entries.push(entry);
    return undefined;
  }

  #truncateAfter(lastIndex: number): void {
    if (lastIndex >= this.lastIndex) return;
    this.#entries.length = Math.max(0, lastIndex - this.#startPosition.index);
    this.#durableIndex = Math.min(this.#durableIndex, lastIndex);
    // Entries after `lastIndex` were just deleted, so the sync in progress must not count them as durable.
    if (this.#pendingFlush !== undefined)
      this.#pendingFlush.upTo = Math.min(this.#pendingFlush.upTo, lastIndex);
  }

  #restartAt(position: Position): void {
    this.#startPosition = position;
    this.#durableIndex = Math.max(this.#durableIndex, position.index);
    this.#mustRewrite = true;
    this.sync();
  }

  #rewriteFile(): void {
    const { index, term } = this.#startPosition;
    const pieces = [encodeJson({ start: { index, term } })];
    for (let at = 0; at < this.#entries.length; at += ENTRIES_PER_RECORD) {
      const run = this.#entries.slice(at, at + ENTRIES_PER_RECORD);
      pieces.push(encodeJson({ from: index + 1 + at, entries: run }));
    }
    pieces.push(SEAL_RECORD);
    this.#mustRewrite = false;
    this.#pendingFlush = { token: this.#disk.replace(LOG_FILE, concatenate(pieces)), upTo: this.lastIndex };
  }
}

const SEAL_RECORD = encodeRecord(new Uint8Array(0));

function concatenate(pieces: readonly Uint8Array[]): Uint8Array {
  const result = allocateBytes(pieces.reduce((length, piece) => length + piece.length, 0));
  let at = 0;
  for (const piece of pieces) {
    result.set(piece, at);
    at += piece.length;
  }
  return result;
}
