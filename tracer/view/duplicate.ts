/** Copies one file of any kind. */
import { constants, copyFileSync, mkdirSync, symlinkSync, writeFileSync, statSync } from 'node:fs';
import { bytesOf, type BytePath, type LocatedFile } from '../client/files/protocol.ts';
import { CallError, errno, sys } from '../kernel/libc.ts';
import { AT_FDCWD, copyAttributes, cString, linkTargetOf, TYPE_BY_KIND } from './native.ts';
import { copyWithHoles } from '../../platform/os/copy-tree.ts';

const BLOCK_BYTES = 512;

/** A folder's copy is empty. So is a regular file's, without `withContents`. */
export function duplicate(file: LocatedFile, target: BytePath, withContents = true): void {
  const path = bytesOf(target);
  if (file.kind === 'device') throw new CallError(errno.EPERM);
  if (file.kind === 'folder') mkdirSync(path, 0o700);
  else if (file.kind === 'link') symlinkSync(bytesOf(linkTargetOf(file.source) ?? ''), path);
  else if (file.kind !== 'file')
    sys.mknodat(AT_FDCWD, cString(target), (TYPE_BY_KIND[file.kind] << 12) | 0o600, 0);
  else if (!withContents) writeFileSync(path, '', { flag: 'wx', mode: 0o600 });
  else if (statSync(bytesOf(file.source)).blocks * BLOCK_BYTES < file.size) {
    writeFileSync(path, '', { flag: 'wx', mode: 0o600 });
    copyWithHoles(bytesOf(file.source), path, file.size);
  } else copyFileSync(bytesOf(file.source), path, constants.COPYFILE_EXCL | constants.COPYFILE_FICLONE);
  copyAttributes(file, target);
}
