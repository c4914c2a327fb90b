/**
 * The step log of a run: one record per step, with a rolling hash of the schedule and of all bytes written so far.
 * Comparing two logs shows the first step at which a replay differs.
 */
import { closeSync, existsSync, openSync, readFileSync, writeSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { syscallName } from './syscall-names.ts';

/** Bytes per record: 16 bits of the hash, 9 for the system call, 7 for the process group, and 32 for the time in ms. */
const RECORD_BYTES = 8;
const BUFFERED_RECORDS = 8192;
/** Limits the log to 64 MiB. Steps beyond this number are not recorded, but still enter the final hash. */
const MAX_RECORDS = 8 * 1024 * 1024;
const NO_CALL = 511;
const MAX_GROUP_NUMBER = 127;

export class StepLog {
  steps = 0;
  readonly #file: number;
  readonly #buffer = Buffer.alloc(BUFFERED_RECORDS * RECORD_BYTES);
  #usedBytes = 0;
  #hashLow = 0x811c9dc5;
  #hashHigh = 0x9e3779b9;

  constructor(path: string) {
    this.#file = openSync(path, 'w');
  }

  get hash(): string {
    return [this.#hashHigh, this.#hashLow].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('');
  }

  hashWrittenBytes(bytes: Uint8Array): void {
    this.#mixIntoHash(crc32(bytes));
  }

  hashChecksum(checksum: number): void {
    this.#mixIntoHash(checksum);
  }

  /** Call after each step. `syscall` is the call that began the step, or -1. `now` is in ns. */
  step(tid: number, group: number, syscall: number, now: number): void {
    this.#mixIntoHash(tid);
    this.#mixIntoHash(syscall);
    this.#mixIntoHash(now >>> 0);
    if (this.steps++ >= MAX_RECORDS) return;
    this.#buffer.writeUInt16LE(this.#hashLow >>> 16, this.#usedBytes);
    this.#buffer.writeUInt16LE(
      (Math.min(group, MAX_GROUP_NUMBER) << 9) | (syscall & NO_CALL),
      this.#usedBytes + 2,
    );
    this.#buffer.writeUInt32LE((now / 1e6) >>> 0, this.#usedBytes + 4);
    this.#usedBytes += RECORD_BYTES;
    if (this.#usedBytes === this.#buffer.length) this.#flush();
  }

  close(): void {
    this.#flush();
    closeSync(this.#file);
  }

  #flush(): void {
    writeSync(this.#file, this.#buffer, 0, this.#usedBytes);
    this.#usedBytes = 0;
  }

  #mixIntoHash(value: number): void {
    this.#hashLow = Math.imul(this.#hashLow ^ value, 0x85ebca6b);
    this.#hashLow ^= this.#hashLow >>> 15;
    this.#hashHigh = Math.imul(this.#hashHigh ^ this.#hashLow, 0xc2b2ae35);
    this.#hashHigh ^= this.#hashHigh >>> 13;
  }
}

/** Returns whether a stored log has `hash` after `steps` steps, or undefined if that cannot be told. */
export function hasHashAt(file: string, steps: number, hash: string): boolean | undefined {
  if (steps === 0 || steps > MAX_RECORDS || !existsSync(file)) return undefined;
  const record = readFileSync(file).subarray((steps - 1) * RECORD_BYTES);
  return record.length >= RECORD_BYTES && record.readUInt16LE() === parseInt(hash.slice(8, 12), 16);
}

/** `step` counts from 1. Returns null if the log does not have it. */
export function storedStep({ file, groups }: StoredSteps, step: number): LoggedStep | null {
  return existsSync(file) ? stepAt(readFileSync(file), step - 1, groups) : null;
}

export interface LoggedStep {
  /** The node, or `clients`. */
  readonly group: string;
  readonly syscall: string | null;
  readonly ms: number;
}

export interface StoredSteps {
  readonly file: string;
  readonly groups: readonly string[];
}

export interface StepDifference {
  /** 1-based. */
  readonly step: number;
  /** Null if that log has ended. */
  readonly recorded: LoggedStep | null;
  readonly now: LoggedStep | null;
}

/** Returns undefined if both logs have the same records. */
export function firstDifferentStep(recordedSteps: StoredSteps, now: StoredSteps): StepDifference | undefined {
  const one = readFileSync(recordedSteps.file);
  const other = readFileSync(now.file);
  if (one.equals(other)) return undefined;
  const index = Math.floor(firstDifferentByte(one, other) / RECORD_BYTES);
  return {
    step: index + 1,
    recorded: stepAt(one, index, recordedSteps.groups),
    now: stepAt(other, index, now.groups),
  };
}

/** Returns a checksum of the steps in `log` that ended before the millisecond of the time `ms`. */
export function checksumUntil(log: Buffer, ms: number): number {
  return crc32(log.subarray(0, stepsUntil(log, ms) * RECORD_BYTES));
}

export function stepsUntil(log: Buffer, ms: number): number {
  let end = 0;
  while (end + RECORD_BYTES <= log.length && log.readUInt32LE(end + 4) < Math.floor(ms)) end += RECORD_BYTES;
  return end / RECORD_BYTES;
}

function firstDifferentByte(one: Buffer, other: Buffer): number {
  const at = one.findIndex((byte, index) => byte !== other[index]);
  return at < 0 ? one.length : at;
}

function stepAt(log: Buffer, index: number, groups: readonly string[]): LoggedStep | null {
  if ((index + 1) * RECORD_BYTES > log.length) return null;
  const place = log.readUInt16LE(index * RECORD_BYTES + 2);
  const syscall = place & NO_CALL;
  return {
    group: groups[place >> 9] ?? 'a node',
    syscall: syscall === NO_CALL ? null : syscallName(syscall),
    ms: log.readUInt32LE(index * RECORD_BYTES + 4),
  };
}
