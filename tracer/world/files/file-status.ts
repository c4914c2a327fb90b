/**
 * Replaces the fields of `stat` and `statfs` results that differ between two runs. The kernel stamps files with the real
 * time, so the tracer keeps their virtual times.
 */
import { constants } from 'node:fs';
import { arch } from '../../arch/index.ts';
import type { Timespec } from '../../client/files/protocol.ts';
import { encodeInts, encodeLongs, readLong, SECOND, writeLong } from '../../kernel/memory.ts';
import type { Clock } from '../clock.ts';
import { FileAges } from './file-ages.ts';
import { InodeNumbers } from './inode-numbers.ts';

export const STAT_SIZE = arch.stat.size;
export const STATX_SIZE = 256;
export const STATFS_SIZE = 120;
export const STAT = arch.stat;
const STATX = {
  links: 16,
  user: 20,
  mode: 28,
  inode: 32,
  length: 40,
  accessed: 64,
  born: 80,
  changed: 96,
  modified: 112,
  major: 136,
  minor: 140,
  mount: 144,
} as const;
const STATFS = { blocks: 16, free: 24, available: 32, files: 40, freeFiles: 48, id: 56 } as const;
/** Bits of a device number that hold its major number. File systems in memory have none. */
const MAJOR_NUMBER_MASK = 0xfff00;
/** File times come from a coarse clock, which can lag by this many ms. */
const COARSE_CLOCK_LAG_MS = 20;
/** The id that an ordinary user's sandbox shows for every other user and group. */
const OVERFLOW_ID = 65_534;

type TimestampField = 'accessed' | 'modified' | 'changed' | 'born';
/** A time that a program has chosen, and the one that the kernel holds in its place. */
interface GivenTime {
  readonly shown: Timespec;
  readonly real: Timespec;
}
type FileTimes = { [Name in TimestampField]?: number | GivenTime };
export type TimeSetting = 'now' | 'omitted' | Timespec;

/** How a file in the store of a view appears (`tracer/view`). */
export interface Identity {
  readonly device: number;
  readonly number: bigint;
  readonly owner?: readonly [user: number, group: number] | undefined;
  /** Replaces the number of hard links. */
  readonly links?: number;
  /** The hard links of the original that the copy does not have yet. */
  addedLinks: number;
  /** The inode of the file that was copied. */
  readonly original?: string;
}

export class FileStatus {
  readonly inodeNumbers = new InodeNumbers();
  readonly #clock: Clock;
  readonly #ages: FileAges;
  readonly #realStartTime: number;
  #latestRealTime = 0;
  /** By inode. */
  readonly #timesByInode = new Map<string, FileTimes>();
  readonly #identities = new Map<string, Identity>();
  readonly #unbuffered = new Set<string>();
  readonly #devices = new Map<number, number>();
  readonly #endpointIdByInode = new Map<string, number>();
  readonly #ownUidAndGid = [process.getuid!(), process.getgid!()];

  /** Files that changed before the real time `startedAt`, in ms, have the age that they had at `referenceTime`, in s. */
  constructor(clock: Clock, startedAt: number, referenceTime: number) {
    this.#ages = new FileAges(referenceTime, startedAt / 1000, clock.startTime);
    this.#realStartTime = startedAt - COARSE_CLOCK_LAG_MS;
    this.#clock = clock;
  }

  /** Sets times of a file to the present. */
  touch(inode: string | undefined, fields: readonly TimestampField[]): void {
    if (inode === undefined) return;
    const times = this.#timesOf(inode);
    for (const field of fields) times[field] = this.#clock.now;
  }

  /** Call when the contents of a file or the entries of a folder change. */
  onWrite(inode: string | undefined): void {
    this.touch(inode, ['modified', 'changed']);
  }

  /** As with `relatime`, only the first read after a change of the file sets its access time. */
  onRead(inode: string): void {
    const times = this.#timesByInode.get(inode);
    if (typeof times?.changed !== 'number') return;
    if (typeof times.accessed !== 'number' || times.accessed <= times.changed)
      times.accessed = this.#clock.now;
  }

  onCreate(inode: string | undefined): void {
    if (inode === undefined) return;
    this.#timesByInode.delete(inode);
    this.inodeNumbers.onCreate(inode);
    this.touch(inode, ['accessed', 'modified', 'changed', 'born']);
  }

  /** Call after `utimensat`. Returns what the kernel must hold instead, so that the file has no virtual date. */
  onSetTime(inode: string, field: 'accessed' | 'modified', setting: TimeSetting): Timespec | undefined {
    if (setting === 'omitted') return undefined;
    this.touch(inode, [field, 'changed']);
    if (setting === 'now') return undefined;
    const real = this.#ages.toReal(setting, this.#clock.now);
    this.#timesOf(inode)[field] = { shown: setting, real };
    return real;
  }

  showAs(inode: string, identity: Identity | undefined): void {
    if (identity === undefined) return void this.#identities.delete(inode);
    this.#identities.set(inode, identity);
    if (identity.original !== undefined)
      this.#timesByInode.set(inode, { ...this.#timesByInode.get(identity.original) });
  }

  /** Gives a file a block size of one byte. The C library takes that as the size of a stream's buffer. */
  showUnbuffered(inode: string | undefined): void {
    if (inode !== undefined) this.#unbuffered.add(inode);
  }

  /** Shows a file as if it had last been modified at another real time. */
  backdate(file: { readonly inode: string; readonly modified: Timespec } | undefined, time: Timespec): void {
    if (file !== undefined)
      this.#timesOf(file.inode).modified = { shown: this.#ages.toShown(time), real: file.modified };
  }

  /** Declares that the run has not changed a file, although its time may be that of the run's start. */
  onUnchanged(file: { readonly inode: string; readonly modified: Timespec }): void {
    if (file.modified[0] + 1 >= this.#realStartTime / 1000) this.backdate(file, file.modified);
  }

  /** Translates a real time that was stored in a file's contents before the run. */
  shownSecondsOf(seconds: number): number {
    const { startTime, now } = this.#clock;
    const isVirtual = seconds >= startTime - 1 && seconds <= startTime + now / SECOND;
    return isVirtual ? seconds : this.#ages.toShown([seconds, 0])[0];
  }

  /** Like `normalize`, for the driver. Changes only times, and nothing that a program could notice later. */
  normalizeTimes(stat: Buffer, isExtended: boolean): void {
    const { accessed, modified, changed } = isExtended ? STATX : STAT;
    for (const field of [accessed, modified, changed, ...(isExtended ? [STATX.born] : [])]) {
      const time = this.#isRecent(stat, field) ? this.#clock.now : this.#ages.toShown(readTime(stat, field));
      this.#encodeTime(time).copy(stat, field, 0, 12);
    }
  }

  /** Returns the file's virtual time of creation, if it was created in this run. */
  normalize(stat: Buffer): number | GivenTime | undefined {
    const inode = inodeOf(stat);
    const type = stat.readUInt32LE(STAT.mode) & constants.S_IFMT;
    // Since Linux 6.13, `statx` returns a change time of zero unless the caller asks for it. The file's age is then unknown.
    const mayBeRecent = (): boolean =>
      readLong(stat, STAT.changed) === 0 || this.#isRecent(stat, STAT.changed);
    const number = this.inodeNumbers.numberOf(inode, mayBeRecent);
    if (number !== undefined) writeLong(stat, STAT.inode, number);
    const identity = this.#identities.get(inode);
    if (identity !== undefined) applyIdentity(stat, identity, type);
    if (this.#unbuffered.has(inode)) stat.writeInt32LE(1, STAT.blockSize);
    const device = readLong(stat, STAT.device);
    if ((device & MAJOR_NUMBER_MASK) === 0)
      writeLong(stat, STAT.device, sequentialIdFor(this.#devices, device));
    if (type === constants.S_IFIFO || type === constants.S_IFSOCK)
      writeLong(stat, STAT.inode, sequentialIdFor(this.#endpointIdByInode, inode));
    // Most files of others belong to root, and programs such as `ssh` check that.
    for (const [index, field] of [STAT.user, STAT.group].entries())
      if (stat.readUInt32LE(field) === OVERFLOW_ID && ![0, OVERFLOW_ID].includes(this.#ownUidAndGid[index]!))
        stat.writeUInt32LE(0, field);
    const modified = this.#modificationTimeOf(stat, inode);
    const { accessed = modified, changed = modified, born } = this.#timesByInode.get(inode) ?? {};
    this.#encodeTime(modified).copy(stat, STAT.modified);
    this.#encodeTime(accessed).copy(stat, STAT.accessed);
    this.#encodeTime(changed).copy(stat, STAT.changed);
    return born;
  }

  /** Like `normalize`, for the result of `statx`. */
  normalizeExtended(statx: Buffer): void {
    const major = statx.readUInt32LE(STATX.major);
    const minor = statx.readUInt32LE(STATX.minor);
    const stat = Buffer.alloc(STAT_SIZE);
    writeLong(stat, STAT.device, (minor & 0xff) + major * 0x100 + (minor >>> 8) * 0x100000);
    stat.writeUInt32LE(statx.readUInt16LE(STATX.mode), STAT.mode);
    const shared = [
      ['inode', 8],
      ['links', 4],
      ['length', 8],
      ['user', 8],
      ['accessed', 12],
      ['modified', 12],
      ['changed', 12],
    ] as const;
    for (const [name, size] of shared) statx.copy(stat, STAT[name], STATX[name], STATX[name] + size);
    const born = this.normalize(stat);
    for (const [name, size] of shared) stat.copy(statx, STATX[name], STAT[name], STAT[name] + size);
    (born === undefined ? stat.subarray(STAT.modified) : this.#encodeTime(born)).copy(
      statx,
      STATX.born,
      0,
      12,
    );
    const device = readLong(stat, STAT.device);
    statx.writeUInt32LE((device & MAJOR_NUMBER_MASK) >> 8, STATX.major);
    statx.writeUInt32LE((device & 0xff) + Math.floor(device / 0x100000) * 0x100, STATX.minor);
    writeLong(statx, STATX.mount, device);
  }

  /** Reports every file system as large and almost empty. */
  normalizeFileSystem(statfs: Buffer): void {
    const blocks = 2 ** 24;
    for (const field of [STATFS.blocks, STATFS.files]) writeLong(statfs, field, blocks);
    for (const field of [STATFS.free, STATFS.available, STATFS.freeFiles])
      writeLong(statfs, field, blocks * 0.875);
    writeLong(statfs, STATFS.id, 0);
  }

  #modificationTimeOf(stat: Buffer, inode: string): number | Timespec {
    const real = readTime(stat, STAT.modified);
    const known = this.#timesByInode.get(inode)?.modified;
    if (typeof known === 'object' && known.real[0] === real[0] && known.real[1] === real[1])
      return known.shown;
    if (!this.#isRecent(stat, STAT.modified)) return this.#ages.toShown(real);
    // A file that has changed without the tracer noticing counts as changed when it is first examined.
    return typeof known === 'number' ? known : (this.#timesOf(inode).modified = this.#clock.now);
  }

  /** A number is a reading of the virtual clock. */
  #encodeTime(time: number | Timespec | GivenTime): Buffer {
    if (typeof time === 'number')
      return encodeLongs(this.#clock.startTime + Math.floor(time / SECOND), time % SECOND);
    return encodeLongs(...('shown' in time ? time.shown : time));
  }

  #timesOf(inode: string): FileTimes {
    return this.#timesByInode.getOrInsert(inode, {});
  }

  /** Returns whether a time lies within this run in real time. */
  #isRecent(stat: Buffer, field: number): boolean {
    const ms = readLong(stat, field) * 1000 + stat.readUInt32LE(field + 8) / 1e6;
    // Reading the real clock is slow for the tracer (`traps.ts`).
    if (ms > this.#latestRealTime) this.#latestRealTime = Date.now() + COARSE_CLOCK_LAG_MS;
    return ms >= this.#realStartTime && ms <= this.#latestRealTime;
  }
}

/** Returns the same text as `Descriptor.inode`. */
export function inodeOf(stat: Buffer): string {
  return `${readLong(stat, STAT.device)}:${readLong(stat, STAT.inode)}`;
}

function applyIdentity(
  stat: Buffer,
  { device, number, owner, links, addedLinks }: Identity,
  type: number,
): void {
  writeLong(stat, STAT.device, device);
  stat.writeBigUInt64LE(number, STAT.inode);
  stat.writeInt32LE(links ?? stat.readInt32LE(STAT.links) + addedLinks, STAT.links);
  if (owner !== undefined) encodeInts(...owner).copy(stat, STAT.user);
  // The size of a folder depends on the file system of the store.
  if (type === constants.S_IFDIR) writeLong(stat, STAT.length, 4096);
}

export function readTime(stat: Buffer, field: number): Timespec {
  return [readLong(stat, field), stat.readUInt32LE(field + 8)];
}

/** Numbers keys in order of their first appearance. */
function sequentialIdFor<Key>(numbers: Map<Key, number>, key: Key): number {
  return numbers.getOrInsertComputed(key, () => numbers.size + 1);
}
