/** Describes an inode with Node.js's own classes. */
import fs from 'node:fs';
import { withRealFiles } from '../../../../../platform/node/real-files.ts';
import type { Inode } from './inode.ts';

/** The bits of `mode`, and libuv's number for the type of an entry. */
const TYPES = {
  file: { bits: 0o100000, entry: 1 },
  folder: { bits: 0o040000, entry: 2 },
  link: { bits: 0o120000, entry: 3 },
  device: { bits: 0o020000, entry: 6 },
} as const;

/** Node.js's own getters need private fields. */
const INSTANTS = Object.fromEntries(
  ['atime', 'mtime', 'ctime', 'birthtime'].map((name) => {
    function get(this: Record<string, number | bigint>): Temporal.Instant {
      const nanoseconds = this[`${name}Ns`] ?? BigInt(Math.round(Number(this[`${name}Ms`]) * 1000)) * 1000n;
      return new Temporal.Instant(nanoseconds as bigint);
    }
    return [`${name}Instant`, { get, configurable: true }];
  }),
);

let bigIntPrototype: object | undefined;

export function statsOf(inode: Inode, isBigInt = false): fs.Stats {
  const { kind, size, times } = inode;
  const dates = {
    atime: times.access,
    mtime: times.modification,
    ctime: times.change,
    birthtime: times.birth,
  };
  const numbers = {
    dev: 1,
    mode: TYPES[kind].bits | inode.mode,
    nlink: inode.linkCount,
    ...inode.owner,
    rdev: 0,
    blksize: 4096,
    ino: inode.number,
    size,
    blocks: 8 * Math.ceil(size / 4096),
  };

  const fields: [string, unknown][] = Object.entries(numbers).map(([name, value]) => [
    name,
    isBigInt ? BigInt(value) : value,
  ]);
  for (const [name, ms] of Object.entries(dates)) {
    fields.push([`${name}Ms`, isBigInt ? BigInt(Math.floor(ms)) : ms], [name, new Date(Math.round(ms))]);
    if (isBigInt) fields.push([`${name}Ns`, BigInt(Math.round(ms * 1000)) * 1000n]);
  }

  // Node.js does not export the class with big integers.
  const prototype = isBigInt
    ? (bigIntPrototype ??= Object.getPrototypeOf(
        withRealFiles(() => fs.statSync(process.execPath, { bigint: true })),
      ))
    : fs.Stats.prototype;
  const descriptors = fields.map(([name, value]) => [
    name,
    { value, enumerable: true, writable: true, configurable: true },
  ]);
  return Object.create(prototype, { ...Object.fromEntries(descriptors), ...INSTANTS }) as fs.Stats;
}

export function entryOf(name: string | Buffer, { kind }: Inode, folder: string): fs.Dirent {
  return Reflect.construct(fs.Dirent, [name, TYPES[kind].entry, folder]) as fs.Dirent;
}
