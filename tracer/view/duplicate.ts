/** Copies one file of any kind. */
import { constants, copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { bytesOf, type BytePath, type LocatedFile } from '../client/files/protocol.ts';
import { CallError, errno, sys } from '../kernel/libc.ts';
import { AT_FDCWD, copyAttributes, cString, linkTargetOf, TYPE_BY_KIND } from './native.ts';

/** A folder's copy is empty. So is a regular file's, without `withContents`. */
export function duplicate(file: LocatedFile, target: BytePath, withContents = true): void {
  const path = bytesOf(target);
  if (file.kind === 'device') throw new CallError(errno.EPERM);
  if (file.kind === 'folder') mkdirSync(path, 0o700);
  else if (file.kind === 'link') symlinkSync(bytesOf(linkTargetOf(file.source) ?? ''), path);
  else if (file.kind !== 'file')
    sys.mknodat(AT_FDCWD, cString(target), (TYPE_BY_KIND[file.kind] << 12) | 0o600, 0);
  else if (!withContents) writeFileSync(path, '', { flag: 'wx', mode: 0o600 });
  else copyFileSync(bytesOf(file.source), path, constants.COPYFILE_EXCL | constants.COPYFILE_FICLONE);
  copyAttributes(file, target);
}
