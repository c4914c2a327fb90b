/**
 * Bounds the output of a command. Its start and its end are kept. Of the middle, only what a verdict may depend on is kept:
 * the results of tests, and the first few copies of each message that may start a failure, with the lines after it.
 *
 * While the command runs, the middle becomes a hole, so the command sees the same size and offset as without the limit.
 */
import { closeSync, fstatSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import { KEPT_OUTPUT_BYTES } from '../client/protocol.ts';
import { sys } from '../kernel/libc.ts';
import type { Observer } from '../schedule/observer.ts';

const STEPS_PER_CHECK = 64;
const PUNCH_HOLE_KEEP_SIZE = 3;
const FAILURE_WORDS =
  /panic|fatal|FATAL|Fatal|fail|FAIL|Fail|error:|Error|[Ee]xception|Traceback|Sanitizer|DATA RACE|SIG[A-Z]{3}|signal|terminate|overflowed|deadlock|corrupt|\(\): |Segmentation|Bus error|Illegal instr|Aborted|not ok|^Process /m;
const RESULT_LINE =
  /^[ \t]*(?:(?:---|===) [A-Z]|(?:not )?ok\b|test |running \d|PASS|Tests? |Ran \d|OK\b|1\.\.\d|# |\[(?:go|cargo|doc|nextest| +OK| RUN|=====))| \.\.\. |passed|PASSED/m;
const FOLLOWING_LINES = 40;
const MAX_COPIES = { failure: 3, result: 1000 } as const;
const MAX_LINE_LENGTH = 4096;

export class OutputCutter implements Observer {
  readonly #fd: number;
  readonly #partBytes: number;
  readonly #copies = new Map<string, number>();
  readonly #kept: string[] = [];
  #keptBytes = 0;
  #followingLeft = 0;
  #examinedUntil: number;
  #steps = 0;

  /** `partBytes` limits each of the start, the middle and the end. */
  constructor(file: string, partBytes = KEPT_OUTPUT_BYTES) {
    this.#fd = openSync(file, 'r+');
    this.#partBytes = partBytes;
    this.#examinedUntil = partBytes;
  }

  onStep(): void {
    if (++this.#steps % STEPS_PER_CHECK === 0) this.#examineMiddle();
  }

  /** Call after all programs have ended. Returns false if lines were lost on which the verdict may depend. */
  close(): boolean {
    const size = this.#examineMiddle();
    if (this.#examinedUntil > this.#partBytes) {
      const notice = `[faultline: the output had ${size} bytes, so its middle was cut, except for test results and error messages]`;
      const end = this.#read(this.#examinedUntil, size - this.#examinedUntil);
      ftruncateSync(this.#fd, this.#partBytes);
      writeSync(this.#fd, [...this.#kept.toSpliced(1, 0, notice), end].join('\n'), this.#partBytes, 'latin1');
    }
    closeSync(this.#fd);
    return this.#keptBytes <= this.#partBytes;
  }

  /** Returns the size of the file. */
  #examineMiddle(): number {
    const { size } = fstatSync(this.#fd);
    const chunkBytes = this.#partBytes / 8;
    // A command that opens `/dev/stdout` again truncates the file.
    if (size < this.#examinedUntil) this.#examinedUntil = this.#partBytes;
    while (size - this.#examinedUntil > this.#partBytes + chunkBytes) {
      const chunk = this.#read(this.#examinedUntil, chunkBytes);
      const lines = chunk.slice(0, chunk.lastIndexOf('\n') + 1 || undefined);
      // The start may end inside a line or a report.
      if (this.#examinedUntil === this.#partBytes) this.#followingLeft = FOLLOWING_LINES;
      const mayMatter = this.#followingLeft > 0 || FAILURE_WORDS.test(lines) || RESULT_LINE.test(lines);
      if (mayMatter && this.#keptBytes <= this.#partBytes)
        for (const line of lines.replace(/\n$/, '').split('\n')) this.#examineLine(line);
      sys.fallocate(this.#fd, PUNCH_HOLE_KEEP_SIZE, this.#examinedUntil, lines.length);
      this.#examinedUntil += lines.length;
    }
    return size;
  }

  #examineLine(whole: string): void {
    const at = whole.search(FAILURE_WORDS);
    const from = Math.max(0, at - MAX_LINE_LENGTH / 2);
    const line = whole.slice(from, from + MAX_LINE_LENGTH);
    const isResult = RESULT_LINE.test(line) && this.#count(line) <= MAX_COPIES.result;
    if (at >= 0 && (isResult || this.#count(line.replace(/\d+/g, '#')) <= MAX_COPIES.failure))
      this.#followingLeft = FOLLOWING_LINES;
    if (this.#followingLeft-- <= 0 && !isResult) return;
    this.#keptBytes += line.length + 1;
    this.#kept.push(detached(line));
  }

  #count(key: string): number {
    const count = (this.#copies.get(key) ?? 0) + 1;
    this.#copies.set(count === 1 ? detached(key) : key, count);
    return count;
  }

  #read(from: number, length: number): string {
    const buffer = Buffer.allocUnsafe(length);
    return buffer.toString('latin1', 0, readSync(this.#fd, buffer, 0, length, from));
  }
}

/** A slice of a string would keep its whole chunk in memory. */
const detached = (text: string): string => Buffer.from(text, 'latin1').toString('latin1');
