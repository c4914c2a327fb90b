/**
 * Random access to a `history.jsonl` of any size without loading it. One pass records the offset and time of every 64th
 * line, counts completions and parses the nemesis ops. A row is then read starting from the nearest recorded offset,
 * which takes a few kilobytes of I/O.
 *
 * The first chunk is indexed synchronously so that there is something to show. The rest is indexed in slices between
 * key presses. Data appended after the file was opened is ignored.
 */
import { closeSync, openSync } from 'node:fs';
import { setImmediate as turn } from 'node:timers/promises';
import { createContentReader, type RandomAccessContent } from '../../../../../history/blocks.ts';
import { Activity, type CompletionType } from '../activity.ts';
import type { Counts, HistorySource } from './history-source.ts';
import { FaultCollector } from '../windows.ts';
import { RowReader, timeOf, type Row } from './rows.ts';

/** The interval between indexed lines. 100 million lines need about 12 MB. */
const INDEX_STRIDE = 64;
const CHUNK_BYTES = 512 * 1024;
/** How long to work before yielding to keyboard input, in ms. */
const YIELD_INTERVAL_MS = 8;

const NEWLINE = 10;
const INDEX_PREFIX = Buffer.from('{"index":');
const TIME_PREFIX = Buffer.from(',"time":');
const PROCESS_PREFIX = Buffer.from(',"process":');
const TYPE_PREFIX = Buffer.from(',"type":"');

export class LineHistory implements HistorySource {
  readonly file: string;
  readonly format = 'jsonl';
  readonly isPlainText = true;
  length = 0;
  isComplete = false;
  problem: string | undefined;
  lastTime = 0;
  readonly counts: Counts = { invoke: 0, ok: 0, fail: 0, info: 0 };
  readonly faults = new FaultCollector();
  readonly activity = new Activity();
  readonly #fd: number;
  readonly #content: RandomAccessContent;
  readonly #size: number;
  readonly #reader = new RowReader();
  /** The byte offset and time (ns) of every `INDEX_STRIDE`th row. */
  readonly #offsets: number[] = [];
  readonly #times: number[] = [];
  #indexingPass: Generator<void> | undefined;
  #indexedBytes = 0;
  #isClosed = false;

  /** Opens the file and indexes its first chunk. Throws if the file cannot be opened. */
  constructor(file: string) {
    this.file = file;
    this.#fd = openSync(file, 'r');
    this.#content = createContentReader(this.#fd);
    this.#size = this.#content.size;
    this.#indexingPass = this.#buildIndex();
    this.#indexNextChunk();
  }

  get progress(): number {
    return this.#size === 0 ? 1 : Math.min(1, this.#indexedBytes / this.#size);
  }

  async load(onChange: () => void): Promise<void> {
    while (this.#indexingPass !== undefined && !this.#isClosed) {
      const until = performance.now() + YIELD_INTERVAL_MS;
      while (this.#indexNextChunk() && performance.now() < until);
      onChange();
      await turn();
    }
  }

  rows(from: number, count: number): readonly Row[] {
    const found: Row[] = [];
    const end = Math.min(this.length, from + count);
    for (const [row, at] of this.#rowsFrom(Math.max(0, from))) {
      if (at >= end) break;
      found.push(row);
      if (at === end - 1) break;
    }
    return found;
  }

  rowAt(time: number): number {
    // Binary search for the last indexed row before `time`, then scan forward from it.
    let low = 0;
    let high = this.#times.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#times[middle]! < time) low = middle + 1;
      else high = middle;
    }
    const start = Math.max(0, low - 1) * INDEX_STRIDE;
    for (const [row, at] of this.#rowsFrom(start)) if ((timeOf(row) ?? -1) >= time) return at;
    return this.length;
  }

  /** In Faultline's format, an op's index equals its row number. */
  rowOf(index: number): number | undefined {
    return index < this.length ? index : undefined;
  }

  async scan(visit: (row: Row, at: number) => 'stop' | undefined, from = 0): Promise<void> {
    let until = performance.now() + YIELD_INTERVAL_MS;
    for (const [row, at] of this.#rowsFrom(from)) {
      if (visit(row, at) === 'stop' || this.#isClosed) return;
      if (at % INDEX_STRIDE !== 0 || performance.now() < until) continue;
      await turn();
      until = performance.now() + YIELD_INTERVAL_MS;
    }
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#indexingPass = undefined;
    closeSync(this.#fd);
  }

  /** Indexes one more chunk. Returns false when indexing is done. */
  #indexNextChunk(): boolean {
    try {
      if (this.#indexingPass?.next().done !== false) this.#finishIndexing();
    } catch (error) {
      this.#finishIndexing(error instanceof Error ? error.message : String(error));
    }
    return this.#indexingPass !== undefined;
  }

  #finishIndexing(problem?: string): void {
    this.#indexingPass = undefined;
    this.isComplete = true;
    this.problem = problem;
  }

  *#buildIndex(): Generator<void> {
    for (const { buffer, from, to, offset, isEnded, isLastOfChunk } of this.#linesFrom(0)) {
      this.#recordLine(buffer, from, to, isEnded);
      if (this.length % INDEX_STRIDE === 0) {
        this.#offsets.push(offset);
        // A line without a time inherits that of the previous line.
        this.#times.push(this.lastTime);
      }
      this.length++;
      this.#indexedBytes = offset + (to - from) + 1;
      if (isLastOfChunk) yield;
    }
    this.#indexedBytes = this.#size;
  }

  /** Updates the counts, faults and last time from one line. */
  #recordLine(buffer: Buffer, from: number, to: number, isEnded: boolean): void {
    const header = isEnded ? parseOpTimeAndType(buffer, from, to) : undefined;
    if (header === undefined) {
      const row = this.#reader.read(buffer, from, to, this.length, isEnded);
      if (row.kind !== 'op') return;
      this.lastTime = Math.max(this.lastTime, row.op.time);
      if (typeof row.op.process === 'string') this.faults.push(row.op);
      else this.#countOp(row.op.type, row.op.time);
      return;
    }
    this.lastTime = Math.max(this.lastTime, header.time);
    this.#countOp(header.type, header.time);
  }

  #countOp(type: keyof Counts, time: number): void {
    this.counts[type]++;
    if (type !== 'invoke') this.activity.push(time, type);
  }

  /** Yields each row with its number, from `start` to the last indexed row. */
  *#rowsFrom(start: number): Generator<readonly [Row, number]> {
    const place = Math.floor(start / INDEX_STRIDE);
    const offset = this.#offsets[place];
    if (offset === undefined || this.#isClosed) return;
    let at = place * INDEX_STRIDE;
    // Start with a small read, since usually only one screen of rows is needed.
    for (const { buffer, from, to, isEnded } of this.#linesFrom(offset, 16 * 1024)) {
      if (at >= this.length) return;
      if (at >= start) yield [this.#reader.read(buffer, from, to, at, isEnded), at];
      at++;
    }
  }

  /** Yields the non-blank lines from byte offset `start`. The buffer is valid only until the next iteration. */
  *#linesFrom(
    start: number,
    first = CHUNK_BYTES,
  ): Generator<{
    readonly buffer: Buffer;
    readonly from: number;
    readonly to: number;
    readonly offset: number;
    /** Whether the line ended with a newline. */
    readonly isEnded: boolean;
    readonly isLastOfChunk: boolean;
  }> {
    let buffer = Buffer.allocUnsafe(first);
    /** The file offset of the buffer, and the number of bytes that it holds. */
    let before = start;
    let held = 0;
    for (;;) {
      const room = Math.min(buffer.length - held, this.#size - before - held);
      const read = room > 0 ? this.#content.read(buffer, held, room, before + held) : 0;
      held += read;
      const isOver = read === 0;
      const filled = buffer.subarray(0, held);
      let from = 0;
      let next = filled.indexOf(NEWLINE);
      while (next >= 0) {
        const begin = from;
        const to = next;
        from = next + 1;
        next = filled.indexOf(NEWLINE, from);
        if (isBlank(buffer, begin, to)) continue;
        yield { buffer, from: begin, to, offset: before + begin, isEnded: true, isLastOfChunk: next < 0 };
      }
      if (isOver) {
        if (from < held && !isBlank(buffer, from, held))
          yield { buffer, from, to: held, offset: before + from, isEnded: false, isLastOfChunk: true };
        return;
      }
      // Move the partial last line to the front, and grow the buffer if that line fills more than half of it.
      const left = held - from;
      const size = left > buffer.length / 2 ? buffer.length * 2 : Math.max(buffer.length, CHUNK_BYTES);
      const larger = size === buffer.length ? buffer : Buffer.allocUnsafe(size);
      buffer.copy(larger, 0, from, held);
      buffer = larger;
      before += from;
      held = left;
    }
  }
}

/**
 * Extracts the time and type of a client op directly from the bytes that Faultline's writer produces. Returns undefined
 * for any other line, including nemesis ops, which must be parsed in full.
 */
function parseOpTimeAndType(
  buffer: Buffer,
  from: number,
  to: number,
): { readonly time: number; readonly type: 'invoke' | CompletionType } | undefined {
  let at = skipLiteral(buffer, from, INDEX_PREFIX);
  at = skipLiteral(buffer, at < 0 ? at : skipDigits(buffer, at), TIME_PREFIX);
  if (at < 0) return undefined;
  const end = skipDigits(buffer, at);
  // Up to 15 digits always fit exactly in a double.
  if (end < 0 || end - at > 15) return undefined;
  let time = 0;
  for (let i = at; i < end; i++) time = time * 10 + (buffer[i]! - 48);
  at = skipLiteral(buffer, end, PROCESS_PREFIX);
  at = skipLiteral(buffer, at < 0 ? at : skipDigits(buffer, at), TYPE_PREFIX);
  if (at < 0 || at + 3 > to) return undefined;
  switch (buffer[at]) {
    case 111: // "o" as in ok
      return { time, type: 'ok' };
    case 102: // "f" as in fail
      return { time, type: 'fail' };
    case 105: // "i" as in invoke or info
      return { time, type: buffer[at + 2] === 118 ? 'invoke' : 'info' };
    default:
      return undefined;
  }
}

/** Returns the offset after `literal`, or -1 if it is not at `at`. */
function skipLiteral(buffer: Buffer, at: number, literal: Buffer): number {
  if (at < 0) return -1;
  for (let i = 0; i < literal.length; i++) if (buffer[at + i] !== literal[i]) return -1;
  return at + literal.length;
}

/** Returns the offset after a run of digits, or -1 if there are none. */
function skipDigits(buffer: Buffer, at: number): number {
  let end = at;
  while (buffer[end]! >= 48 && buffer[end]! <= 57) end++;
  return end === at ? -1 : end;
}

function isBlank(buffer: Buffer, from: number, to: number): boolean {
  for (let at = from; at < to; at++) {
    const byte = buffer[at]!;
    if (byte !== 32 && byte !== 9 && byte !== 13) return false;
  }
  return true;
}
