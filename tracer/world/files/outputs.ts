/** Notes when nodes write their output, so that the driver can read it in batches and still give each line its time. */
import { fstatSync, openSync, writeSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import type { OutputWrite } from '../../../platform/os/output-log.ts';
import { MILLISECOND, type Clock } from '../clock.ts';
import type { Descriptor } from '../descriptors.ts';
import type { Timers } from '../timers.ts';

/** The driver is woken when the oldest unread write has this age in ns, or when this many bytes are unread. */
const BATCH = { age: 1000 * MILLISECOND, bytes: 16 * 1024 } as const;

interface FollowedOutput {
  /** A file that the driver watches. */
  readonly bell: number;
  readonly patterns: readonly RegExp[];
  writes: { readonly offset: number; readonly time: number }[];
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

  /** Returns the id for `takeWrites`. A line that matches one of `patterns` wakes the driver at once. */
  follow(file: Descriptor, bell: string, patterns: readonly string[]): string {
    this.#byInode.set(file.inode, {
      bell: this.#byInode.get(file.inode)?.bell ?? openSync(bell, 'w'),
      patterns: patterns.map((pattern) => new RegExp(pattern)),
      writes: [],
      partialLine: Buffer.alloc(0),
    });
    return file.inode;
  }

  takeWrites(id: string): OutputWrite[] {
    const output = this.#byInode.get(id)!;
    cancelTimer(output);
    return output.writes
      .splice(0)
      .map(({ offset, time }) => [offset, (this.#clock.now - time) / MILLISECOND]);
  }

  /** Call before a program writes to a file. `bytes` is undefined if they are unknown. */
  beforeWrite(file: Descriptor, bytes: Buffer | undefined): void {
    const output = this.#byInode.get(file.inode);
    if (output === undefined) return;
    const ring = (): void => {
      cancelTimer(output);
      writeSync(output.bell, '.', 0);
    };
    const offset = fstatSync(file.fd).size;
    output.writes.push({ offset, time: this.#clock.now });
    if (
      bytes === undefined ||
      completesAwaitedLine(output, bytes) ||
      offset + bytes.length - output.writes[0]!.offset >= BATCH.bytes
    )
      ring();
    else output.cancelTimer ??= this.#timers.set(this.#clock.deadlineAfter(BATCH.age), ring);
  }
}

function cancelTimer(output: FollowedOutput): void {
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
