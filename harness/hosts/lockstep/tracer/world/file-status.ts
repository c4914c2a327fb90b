/** Replaces the fields of `stat` and `statfs` results that differ between two runs. */
import { constants } from 'node:fs';
import { EPOCH } from '../../protocol.ts';
import type { Clock } from './clock.ts';
import { readLong, SECOND, writeLong } from '../kernel/memory.ts';

export const STAT_SIZE = 144;
export const STATFS_SIZE = 120;
const STAT = { device: 0, inode: 8, mode: 24, accessed: 72, modified: 88, changed: 104 } as const;
const STATFS = { blocks: 16, free: 24, available: 32, files: 40, freeFiles: 48, id: 56 } as const;
/** Bits of a device number that hold its major number. File systems in memory have none. */
const MAJOR = 0xfff00;
/** File times come from a coarse clock, which can lag by this many ms. */
const CLOCK_LAG = 20;

export class FileStatus {
  readonly #clock: Clock;
  readonly #started = performance.timeOrigin - CLOCK_LAG;
  /** Virtual modification times by inode. */
  readonly #modified = new Map<string, number>();
  readonly #devices = new Map<number, number>();
  readonly #endpoints = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  written(inode: string): void {
    this.#modified.set(inode, this.#clock.now);
  }

  normalize(stat: Buffer): void {
    const device = readLong(stat, STAT.device);
    const inode = `${device}:${readLong(stat, STAT.inode)}`;
    const type = stat.readUInt32LE(STAT.mode) & constants.S_IFMT;
    if ((device & MAJOR) === 0) writeLong(stat, STAT.device, numbered(this.#devices, device));
    if (type === constants.S_IFIFO || type === constants.S_IFSOCK)
      writeLong(stat, STAT.inode, numbered(this.#endpoints, inode));
    const ms = readLong(stat, STAT.modified) * 1000 + readLong(stat, STAT.modified + 8) / 1e6;
    if (ms >= this.#started && ms <= Date.now() + CLOCK_LAG) {
      if (!this.#modified.has(inode)) this.written(inode);
      const time = this.#modified.get(inode)!;
      writeLong(stat, STAT.modified, EPOCH + Math.floor(time / SECOND));
      writeLong(stat, STAT.modified + 8, time % SECOND);
    }
    for (const field of [STAT.accessed, STAT.changed])
      stat.copy(stat, field, STAT.modified, STAT.modified + 16);
  }

  /** Reports every file system as large and almost empty. */
  normalizeFileSystem(statfs: Buffer): void {
    const blocks = 2 ** 24;
    for (const field of [STATFS.blocks, STATFS.files]) writeLong(statfs, field, blocks);
    for (const field of [STATFS.free, STATFS.available, STATFS.freeFiles])
      writeLong(statfs, field, blocks * 0.875);
    writeLong(statfs, STATFS.id, 0);
  }
}

/** Numbers keys in order of their first appearance. */
function numbered<Key>(numbers: Map<Key, number>, key: Key): number {
  if (!numbers.has(key)) numbers.set(key, numbers.size + 1);
  return numbers.get(key)!;
}
