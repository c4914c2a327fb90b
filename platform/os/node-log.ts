/**
 * A node's log, one JSON object per line. Lines are written in one synchronous write at the end of each event loop
 * turn, so they survive a kill; `flush` writes them at once. After `MAX_LOG_BYTES` bytes, only a final `log-full` line is
 * written.
 */
import { closeSync, fstatSync, openSync, writeSync } from 'node:fs';
import type { Json } from '../../systems/contract.ts';
import { escapeControls } from '../text/escape.ts';
import { isObject, tryParseJson } from '../../history/json.ts';
import type { EndOfTurn } from './end-of-turn.ts';

const MAX_LOG_BYTES = 64 * 1024 * 1024;

export const machineTime = (): number => performance.timeOrigin + performance.now();

export interface LogEntry {
  readonly time: number;
  readonly event: string;
  readonly data: Json | undefined;
}

/** Parses a line of such a log. Returns undefined for any other line, such as one that a kill has cut off. */
export function parseLogEntry(line: string): LogEntry | undefined {
  const entry = line.startsWith('{') ? tryParseJson(line) : undefined;
  if (!isObject(entry)) return undefined;
  const { time, event, data } = entry;
  return typeof time === 'number' && typeof event === 'string' ? { time, event, data } : undefined;
}

export class NodeLog {
  readonly #file: number;
  readonly #incarnation: number;
  readonly #endOfTurn: EndOfTurn | undefined;
  readonly #now: () => number;
  readonly #flush = () => this.flush();
  #pendingText = '';
  #size: number;

  /** `now` is the clock for the log's timestamps, in ms since the Unix epoch. Without `endOfTurn`, the caller flushes. */
  constructor(path: string, incarnation: number, endOfTurn: EndOfTurn | undefined, now = machineTime) {
    this.#file = openSync(path, 'a');
    this.#size = fstatSync(this.#file).size;
    this.#incarnation = incarnation;
    this.#endOfTurn = endOfTurn;
    this.#now = now;
  }

  write(event: string, data?: { readonly [key: string]: Json }): void {
    if (this.#size > MAX_LOG_BYTES) return;
    const time = this.#now();
    let line = escapeControls(JSON.stringify({ time, incarnation: this.#incarnation, event, data }));
    this.#size += line.length;
    if (this.#size > MAX_LOG_BYTES) line = JSON.stringify({ time, event: 'log-full' });
    if (this.#pendingText === '') this.#endOfTurn?.add(this.#flush);
    this.#pendingText += `${line}\n`;
  }

  flush(): void {
    const text = this.#pendingText;
    this.#pendingText = '';
    if (text === '') return;
    try {
      writeSync(this.#file, text);
    } catch {
      // A full disk must not crash the node through its log. Stop logging, so that only the tail is missing.
      this.close();
    }
  }

  close(): void {
    this.flush();
    if (this.#size !== Infinity) closeSync(this.#file);
    this.#size = Infinity;
  }
}
