/**
 * What a program prints goes to a file of its own, as it is, so that a slow harness never holds it up. Each line
 * is read from there as it comes: for the node's log, with its time, and for the marks that it shows.
 */
import { closeSync, openSync, readSync, watch, type FSWatcher } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { EndOfTurn } from '../process/end-of-turn.ts';
import { NodeLog } from '../process/node-log.ts';

const CHUNK = 64 * 1024;
/** Of a longer line the rest is in the program's own output. */
const MAX_LINE = 2000;
/** So many of the latest lines tell why a program ended. */
const LAST_LINES = 5;
/** Enough lines to reach back over a dump of all threads to the panic before it. */
const RECENT_LINES = 5000;

interface LogPlace {
  readonly from: number;
  readonly log: string;
  readonly incarnation: number;
  /** ms since 1970; the machine's unless told. */
  readonly now?: (() => number) | undefined;
}

export class OutputLog {
  readonly #fd: number;
  readonly #log: NodeLog;
  readonly #watcher: FSWatcher;
  readonly #onLine: (line: string) => void;
  readonly #buffer = Buffer.allocUnsafe(CHUNK);
  readonly #decoder = new TextDecoder();
  readonly #last: string[] = [];
  #rest = '';
  #at: number;
  #closed = false;

  /** `file`: exists, and is read from `from` on. `log`: where the node's log goes. */
  constructor(file: string, { from, log, incarnation, now }: LogPlace, onLine: (line: string) => void) {
    this.#fd = openSync(file, 'r');
    this.#at = from;
    this.#onLine = onLine;
    this.#log = new NodeLog(log, incarnation, new EndOfTurn(), now);
    this.#watcher = watch(file, () => this.read());
    // What was said before that, by a program that is quick and then silent.
    setImmediate(() => this.read());
  }

  /** The latest lines that it said, in one text. */
  get lastWords(): string {
    return this.#last.slice(-LAST_LINES).join('\n');
  }

  /** The most recent lines, oldest first, for `describeFailure`. */
  get recentLines(): readonly string[] {
    return this.#last.slice(-RECENT_LINES);
  }

  /** All that is there by now. */
  read(): void {
    while (!this.#closed) {
      const bytes = readSync(this.#fd, this.#buffer, 0, CHUNK, this.#at);
      if (bytes === 0) return;
      this.#at += bytes;
      this.#take(this.#decoder.decode(this.#buffer.subarray(0, bytes), { stream: true }));
    }
  }

  /** The program has ended: nothing comes after what is there now. */
  close(): void {
    if (this.#closed) return;
    this.read();
    if (this.#rest !== '') this.#take('\n');
    this.#closed = true;
    this.#watcher.close();
    this.#log.flush();
    closeSync(this.#fd);
  }

  #take(text: string): void {
    const lines = (this.#rest + text).split('\n');
    this.#rest = lines.pop()!.slice(0, MAX_LINE);
    for (const raw of lines) {
      const line = stripVTControlCharacters(raw).trimEnd().slice(0, MAX_LINE);
      if (line === '') continue;
      this.#log.write(line);
      this.#last.push(line);
      if (this.#last.length === 2 * RECENT_LINES) this.#last.splice(0, RECENT_LINES);
      this.#onLine(line);
    }
  }
}
