/** Reads and changes the owner, mode and times of a disk's files. */
import {
  chmodSync,
  fchownSync,
  fstatSync,
  futimesSync,
  lchownSync,
  lstatSync,
  lutimesSync,
  type BigIntStats,
} from 'node:fs';
import type { Inode, Inodes } from './inodes.ts';

export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

export interface Attributes {
  readonly mode?: number | undefined;
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
  /** The access and modification times, in seconds since the Unix epoch. */
  readonly atime?: number | undefined;
  readonly mtime?: number | undefined;
}

export function statOf(inodes: Inodes, inode: Inode): BigIntStats {
  const [file] = inode.openDescriptors;
  const stat =
    file === undefined ? lstatSync(inodes.path(inode), { bigint: true }) : fstatSync(file, { bigint: true });
  if (inode.type !== undefined) stat.mode = (stat.mode & 0o7777n) | inode.type;
  return stat;
}

export function setAttributes(
  inodes: Inodes,
  inode: Inode,
  { mode, uid, gid, atime, mtime }: Attributes,
): void {
  const path = inodes.path(inode);
  const [file] = inode.openDescriptors;
  if (uid !== undefined || gid !== undefined) {
    const now = statOf(inodes, inode);
    const owner = [uid ?? Number(now.uid), gid ?? Number(now.gid)] as const;
    if (file === undefined) lchownSync(path, ...owner);
    else fchownSync(file, ...owner);
  }
  if (mode !== undefined) chmodSync(path, mode);
  if (atime !== undefined || mtime !== undefined) {
    const now = statOf(inodes, inode);
    const times = [
      atime ?? nanosecondsToSeconds(now.atimeNs),
      mtime ?? nanosecondsToSeconds(now.mtimeNs),
    ] as const;
    if (file === undefined) lutimesSync(path, ...times);
    else futimesSync(file, ...times);
  }
}

export function setOwner(path: string, { uid, gid }: FileOwner): void {
  const stat = lstatSync(path);
  if (stat.uid !== uid || stat.gid !== gid) lchownSync(path, uid, gid);
}

function nanosecondsToSeconds(nanoseconds: bigint): number {
  return Number(nanoseconds) / 1e9;
}
