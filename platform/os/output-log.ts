/**
 * Follows a program's `output.log`. The program writes to the file directly, so a slow harness never blocks it. Each
 * line is copied to `node.log` with a timestamp and passed to a callback that looks for marks.
 *
 * This runs on the thread that drives clients and faults, so it reads a bounded amount per turn and skips output
 * when it falls too far behind.
 */
import { closeSync, fstatSync, openSync, readSync, watch, type FSWatcher } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { formatWithCommas } from '../text/text.ts';
import { EndOfTurn } from './end-of-turn.ts';
import { machineTime, NodeLog } from './node-log.ts';
import { truncateOutput, KEPT_OUTPUT_BYTES, MAX_OUTPUT_BYTES } from './output-limit.ts';

const CHUNK_BYTES = 32 * 1024;
/** The pause between two chunks while behind, in ms. */
const CHUNK_PAUSE_MS = 20;
/** With more unread bytes than this, all but the last chunk are skipped. */
const MAX_BACKLOG_BYTES = 8 * 1024 * 1024;
/** `read` blocks the event loop, so it reads at most this many bytes, from the end of the file. */
const MAX_READ_BYTES = 1024 * 1024;
/** The maximum length of a line in `node.log`. Longer lines are complete only in `output.log`. */
const MAX_LINE_LENGTH = 2000;
const TAIL_LINE_COUNT = 5;
/** The number of recent lines to keep: enough to include a panic message that is followed by a dump of all threads. */
const MAX_RECENT_LINES = 5000;

/** Where in the file a write began, and how many ms ago. */
export type OutputWrite = readonly [offset: number, age: number];

/** Lets output be read in batches, where something else sees each write. */
export interface OutputBatches {
  /** A file that changes when a batch is due. */
  readonly bell: string;
  /** Returns the writes since the last call. */
  takeWrites(): readonly OutputWrite[];
  close(): void;
}

interface OutputLogOptions {
  readonly batches?: OutputBatches | undefined;
  /** The offset at which this incarnation's output starts. */
  readonly from: number;
  /** The path of `node.log`. */
  readonly log: string;
  readonly incarnation: number;
  /** Returns ms since 1970. Defaults to the machine's clock. */
  readonly now?: (() => number) | undefined;
}

/** `isCut` is true if the line is too long, or if the program ended before finishing it. A line of a batch has an `age`, in ms. */
export type LineListener = (line: string, isCut?: boolean, age?: number) => void;

export class OutputLog {
  readonly #file: string;
  readonly #fd: number;
  readonly #log: NodeLog;
  readonly #onLine: LineListener;
  readonly #buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  readonly #decoder = new TextDecoder();
  readonly #recentLines: string[] = [];
  readonly #batches: OutputBatches | undefined;
  readonly #now: () => number;
  /** The offsets and times of the writes that have not been read. */
  #unreadWrites: (readonly [offset: number, time: number])[] = [];
  #timeOfWrite: number | undefined;
  #watcher: FSWatcher | undefined;
  #timer: NodeJS.Timeout;
  #partialLine = '';
  /** Whether the next bytes are the rest of a line whose start was skipped. */
  #isMidLine = false;
  #offset: number;
  #isClosed = false;
  /** A listener may ask for more output while it is being given a line. */
  #isReading = false;

  /** Starts to follow `file`, which must exist. */
  constructor(
    file: string,
    { from, log, incarnation, now = machineTime, batches }: OutputLogOptions,
    onLine: LineListener,
  ) {
    this.#file = file;
    this.#fd = openSync(file, 'r');
    this.#offset = from;
    this.#onLine = onLine;
    this.#batches = batches;
    this.#now = now;
    this.#log = new NodeLog(
      log,
      incarnation,
      batches ? undefined : new EndOfTurn(),
      () => this.#timeOfWrite ?? now(),
    );
    this.#timer = setTimeout(() => this.#followFile(), 0);
  }

  /** The last few lines, joined. */
  get outputTail(): string {
    return this.#recentLines.slice(-TAIL_LINE_COUNT).join('\n');
  }

  /** The most recent lines, oldest first, for `describeFailure`. */
  get recentLines(): readonly string[] {
    return this.#recentLines.slice(-MAX_RECENT_LINES);
  }

  /** Reads the output that exists now, but not what the program adds meanwhile. */
  read(): void {
    if (!this.#isClosed) this.#readTail(MAX_READ_BYTES);
  }

  /** Reads a batch that is not due yet. */
  readBatch(): void {
    if (!this.#isClosed && this.#batches !== undefined) this.#readChunk();
  }

  /** Call after the program has ended. */
  close(): void {
    if (this.#isClosed) return;
    this.read();
    if (this.#partialLine !== '') this.#splitLines('\n', true);
    this.#truncateIfTooLarge();
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#watcher?.close();
    this.#batches?.close();
    this.#log.close();
    closeSync(this.#fd);
  }

  /** Waits for change events when up to date, and polls while behind, when such events would flood the event loop. */
  #followFile(): void {
    if (this.#isClosed) return;
    this.#watcher ??= watch(this.#batches?.bell ?? this.#file, () => this.#followFile());
    const isBehind = this.#readChunk() === CHUNK_BYTES;
    this.#truncateIfTooLarge();
    if (this.#batches !== undefined) this.#log.flush();
    if (!isBehind) return;
    this.#watcher.close();
    this.#watcher = undefined;
    const { size } = fstatSync(this.#fd);
    if (size - this.#offset > MAX_BACKLOG_BYTES) this.#skipTo(size - CHUNK_BYTES);
    this.#timer = setTimeout(() => this.#followFile(), CHUNK_PAUSE_MS);
  }

  #truncateIfTooLarge(): void {
    if (this.#offset <= MAX_OUTPUT_BYTES) return;
    this.#readTail(CHUNK_BYTES);
    this.#offset = KEPT_OUTPUT_BYTES;
    this.#unreadWrites = [];
    truncateOutput(this.#file);
  }

  #readTail(bytes: number): void {
    const { size } = fstatSync(this.#fd);
    this.#skipTo(size - bytes);
    while (this.#offset < size && this.#readChunk() > 0);
  }

  #skipTo(offset: number): void {
    const skipped = offset - this.#offset;
    if (skipped <= 0) return;
    this.#log.write(
      `[faultline: skipped ${formatWithCommas(skipped)} bytes of output that came too fast to follow]`,
    );
    this.#offset += skipped;
    this.#partialLine = '';
    this.#isMidLine = true;
  }

  /** Returns the number of bytes read. */
  #readChunk(): number {
    if (this.#isReading) return 0;
    this.#isReading = true;
    try {
      return this.#readLines();
    } finally {
      this.#isReading = false;
    }
  }

  #readLines(): number {
    const bytes = readSync(this.#fd, this.#buffer, 0, CHUNK_BYTES, this.#offset);
    if (bytes === 0) return 0;
    const start = this.#offset;
    const readUntil = (end: number): void => {
      if (end <= this.#offset) return;
      const part = this.#buffer.subarray(this.#offset - start, end - start);
      this.#offset = end;
      this.#splitLines(this.#decoder.decode(part, { stream: true }));
    };
    const now = this.#now();
    for (const [offset, age] of this.#batches?.takeWrites() ?? [])
      this.#unreadWrites.push([offset, now - age]);
    const later = this.#unreadWrites.findIndex(([offset]) => offset >= start + bytes);
    for (const [offset, time] of this.#unreadWrites.splice(0, later < 0 ? Infinity : later)) {
      readUntil(offset);
      this.#timeOfWrite = time;
    }
    readUntil(start + bytes);
    return bytes;
  }

  #splitLines(text: string, isCut = false): void {
    const lines = (this.#partialLine + text).split('\n');
    this.#partialLine = lines.pop()!.slice(0, MAX_LINE_LENGTH);
    if (this.#isMidLine) this.#isMidLine = lines.shift() === undefined;
    const age = this.#timeOfWrite === undefined ? undefined : this.#now() - this.#timeOfWrite;
    for (const raw of lines) {
      const line = stripVTControlCharacters(raw).trimEnd().slice(0, MAX_LINE_LENGTH);
      if (line === '') continue;
      this.#log.write(line);
      if (this.#recentLines.push(line) === 2 * MAX_RECENT_LINES)
        this.#recentLines.splice(0, MAX_RECENT_LINES);
      this.#onLine(line, isCut || raw.length >= MAX_LINE_LENGTH, age);
    }
  }
}
