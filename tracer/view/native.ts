/** Operations on real files that Node.js lacks, or has only with less precision. */
import { chmodSync, constants, lchownSync, readlinkSync } from 'node:fs';
import { bytesOf, type BytePath, type FileKind, type LocatedFile } from '../client/files/protocol.ts';
import { CallError, sys } from '../kernel/libc.ts';
import { encodeLongs, readLong } from '../kernel/memory.ts';
import { inodeOf, readTime, STAT, STAT_SIZE } from '../world/files/file-status.ts';

export const AT_FDCWD = -100;
export const AT_SYMLINK_NOFOLLOW = 0x100;
const UTIME_OMIT = 2 ** 30 - 2;
/** Offsets in `linux_dirent64`. */
export const DIRENT = { inode: 0, next: 8, length: 16, type: 18, name: 19 } as const;
/** The type of a directory entry, which is also the upper four bits of a mode. */
export const TYPE_BY_KIND = { fifo: 1, device: 2, folder: 4, file: 8, link: 10, socket: 12 } as const;
const KIND_BY_TYPE = new Map(
  Object.entries(TYPE_BY_KIND).map(([kind, type]) => [type as number, kind as FileKind]),
);

const statBuffer = Buffer.alloc(STAT_SIZE);
const nameBuffer = Buffer.alloc(65_536);
const valueBuffer = Buffer.alloc(65_536);

export interface Status extends LocatedFile {
  /** The key under which `FileStatus` knows the file. */
  readonly inode: string;
  readonly device: number;
  readonly number: bigint;
  readonly type: number;
}

export interface ListedEntry {
  readonly number: bigint;
  readonly type: number;
}

export const kindOfType = (type: number): FileKind => KIND_BY_TYPE.get(type) ?? 'device';
export const cString = (path: BytePath): Buffer => bytesOf(`${path}\0`);

/** Returns a negative error number on failure. */
export function tryStatus(source: BytePath, follows = false): Status | number {
  const result = sys.fstatat(AT_FDCWD, cString(source), statBuffer, follows ? 0 : AT_SYMLINK_NOFOLLOW);
  if (result < 0) return result;
  const mode = statBuffer.readUInt32LE(STAT.mode);
  const device = readLong(statBuffer, STAT.device);
  const number = statBuffer.readBigUInt64LE(STAT.inode);
  return {
    source,
    kind: kindOfType(mode >> 12),
    key: `${device}:${number}`,
    mode: mode & 0o7777,
    user: statBuffer.readUInt32LE(STAT.user),
    group: statBuffer.readUInt32LE(STAT.group),
    links: statBuffer.readUInt32LE(STAT.links),
    size: readLong(statBuffer, STAT.length),
    modified: readTime(statBuffer, STAT.modified),
    changed: readTime(statBuffer, STAT.changed),
    inode: inodeOf(statBuffer),
    device,
    number,
    type: mode >> 12,
  };
}

/** Returns undefined if the file cannot be examined. */
export function statusOf(source: BytePath, follows = false): Status | undefined {
  const status = tryStatus(source, follows);
  return typeof status === 'number' ? undefined : status;
}

/** Returns the part of a status that the harness gets. */
export function describe(status: Status): LocatedFile {
  const { source, kind, key, mode, user, group, links, size, modified, changed } = status;
  return { source, kind, key, mode, user, group, links, size, modified, changed };
}

export function linkTargetOf(path: BytePath): BytePath | undefined {
  try {
    return readlinkSync(bytesOf(path), 'latin1');
  } catch {
    return undefined;
  }
}

/** Returns 0, or a negative error number. */
export const checkAccess = (path: BytePath, mode: number): number =>
  sys.faccessat(AT_FDCWD, cString(path), mode);

/** Returns the entries of a folder, without `.` and `..`. */
export function listFolder(path: BytePath): Map<BytePath, ListedEntry> {
  const fd = sys.openat(AT_FDCWD, cString(path), constants.O_DIRECTORY);
  if (fd < 0) throw new CallError(-fd);
  const entries = new Map<BytePath, ListedEntry>();
  for (let end; (end = sys.getdents(fd, nameBuffer, nameBuffer.length)) > 0;)
    for (let at = 0; at < end; at += nameBuffer.readUInt16LE(at + DIRENT.length)) {
      const name = nameBuffer.toString('latin1', at + DIRENT.name, nameBuffer.indexOf(0, at + DIRENT.name));
      if (name === '.' || name === '..') continue;
      // Some file systems do not report the type.
      const type = nameBuffer[at + DIRENT.type] || (statusOf(`${path}/${name}`)?.type ?? 0);
      entries.set(name, { number: nameBuffer.readBigUInt64LE(at), type });
    }
  sys.close(fd);
  return entries;
}

export function setModificationTime(path: BytePath, { modified }: Pick<Status, 'modified'>): void {
  sys.utimensat(AT_FDCWD, cString(path), encodeLongs(0, UTIME_OMIT, ...modified), AT_SYMLINK_NOFOLLOW);
}

/** Returns the extended attributes of a file, except its security label. */
export function extendedAttributesOf(path: BytePath): Map<string, Buffer> {
  const length = sys.llistxattr(cString(path), nameBuffer, nameBuffer.length);
  const names =
    length <= 0
      ? []
      : nameBuffer
          .toString('latin1', 0, length - 1)
          .split('\0')
          .sort();
  const attributes = new Map<string, Buffer>();
  for (const name of names.filter((one) => one !== 'security.selinux')) {
    const size = sys.lgetxattr(cString(path), cString(name), valueBuffer, valueBuffer.length);
    if (size >= 0) attributes.set(name, Buffer.from(valueBuffer.subarray(0, size)));
  }
  return attributes;
}

/** Gives `target` the owner, extended attributes, mode and time of a file, as far as the user may. */
export function copyAttributes(from: LocatedFile, target: BytePath): void {
  try {
    lchownSync(bytesOf(target), from.user, from.group);
  } catch {
    // Only root can give a file away.
  }
  if (from.kind !== 'link') {
    const attributes = extendedAttributesOf(from.source);
    for (const [name, value] of attributes)
      sys.lsetxattr(cString(target), cString(name), value, value.length, 0);
    chmodSync(bytesOf(target), from.mode);
  }
  setModificationTime(target, from);
}
