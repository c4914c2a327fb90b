/**
 * Notes when nodes write their output, so that the driver can read it in batches and still give each line its time. The notes
 * go to a file (`client/output-writes.ts`), which the driver reads without stopping.
 */
import { fstatSync, ftruncateSync, openSync, writeSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { encodeWrite, writesFileOf } from '../../client/output-writes.ts';
import { MILLISECOND, type Clock } from '../clock.ts';
import type { Descriptor } from '../descriptors.ts';
import type { Timers } from '../timers.ts';

/** The driver is woken when the first write of a batch has this age in ns, or when the batch has this many bytes. */
const BATCH = { age: 1000 * MILLISECOND, bytes: 16 * 1024 } as const;

interface FollowedOutput {
  /** A file that the driver watches. */
  readonly bell: number;
  readonly patterns: readonly RegExp[];
  /** The file of notes, and the time from which they count. */
  readonly writes: number;
  readonly start: number;
  batchOffset?: number | undefined;
  partialLine: Buffer;
  cancelTimer?: (() => void) | undefined;
}

export class Outputs {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #byInode = new Map<string, FollowedOutput>();

  constructor(clock: Clock, timers: Timers) {
    this.#clock = clock;
    this.#timers = timers;
  }

  /** A line that matches one of `patterns` wakes the driver at once. */
  follow(file: Descriptor, bell: string, patterns: readonly string[]): void {
    const earlier = this.#byInode.get(file.inode);
    if (earlier !== undefined) endBatch(earlier);
    const writes = earlier?.writes ?? openSync(writesFileOf(bell), 'a');
    ftruncateSync(writes);
    this.#byInode.set(file.inode, {
      bell: earlier?.bell ?? openSync(bell, 'w'),
      patterns: patterns.map((pattern) => new RegExp(pattern)),
      writes,
      start: this.#clock.now,
      partialLine: Buffer.alloc(0),
    });
  }

  /** Call before a program writes to a file. `bytes` is undefined if they are unknown. */
  beforeWrite(file: Descriptor, bytes: Buffer | undefined): void {
    const output = this.#byInode.get(file.inode);
    if (output === undefined) return;
    const ring = (): void => {
      endBatch(output);
      writeSync(output.bell, '.', 0);
    };
    const offset = fstatSync(file.fd).size;
    writeSync(output.writes, encodeWrite(offset, this.#clock.now - output.start));
    output.batchOffset ??= offset;
    if (
      bytes === undefined ||
      completesAwaitedLine(output, bytes) ||
      offset + bytes.length - output.batchOffset >= BATCH.bytes
    )
      ring();
    else output.cancelTimer ??= this.#timers.set(this.#clock.deadlineAfter(BATCH.age), ring);
  }
}

function endBatch(output: FollowedOutput): void {
  output.batchOffset = undefined;
  output.cancelTimer?.();
  output.cancelTimer = undefined;
}

function completesAwaitedLine(output: FollowedOutput, bytes: Buffer): boolean {
  if (output.patterns.length === 0) return false;
  const text = Buffer.concat([output.partialLine, bytes]);
  const end = text.lastIndexOf('\n');
  output.partialLine = text.subarray(end + 1, end + 1 + BATCH.bytes);
  if (end < 0 || end >= BATCH.bytes) return end >= 0;
  return stripVTControlCharacters(text.toString('utf8', 0, end))
    .split('\n')
    .some((line) => output.patterns.some((pattern) => pattern.test(line.trimEnd())));
}
