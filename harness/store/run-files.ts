/**
 * File access in folders that may come from someone else. Such a folder can contain named pipes and devices, which
 * would block a reader, and symbolic links, which would make a command read or overwrite files outside it.
 */
import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { isAbsolute, relative, sep } from 'node:path';

/** Returns whether `path` is `folder` or below it. Does not resolve links. */
export function isInside(folder: string, path: string): boolean {
  const relativePath = relative(folder, path);
  return relativePath !== '..' && !relativePath.startsWith(`..${sep}`) && !isAbsolute(relativePath);
}

/** Returns why `file` must not be read, or undefined if it is missing or a regular file inside `folder`. */
export function unsafeFileReason(folder: string, file: string): string | undefined {
  if (!existsSync(file)) return undefined;
  if (!isInside(realpathSync(folder), realpathSync(file))) return 'is a link to something outside the folder';
  return statSync(file).isFile() ? undefined : 'is not a regular file';
}

/** Returns whether `file` exists and is a regular file inside `folder`. */
export function isSafeFile(folder: string, file: string): boolean {
  return existsSync(file) && unsafeFileReason(folder, file) === undefined;
}

/** Creates `file` in place of whatever has that name, and never writes through a link. Throws file system errors. */
export function replaceFile(file: string, text: string): void {
  rmSync(file, { force: true });
  writeFileSync(file, text, { flag: 'wx' });
}

/** Like `replaceFile`, but after a crash the file is either complete or unchanged. */
export function replaceFileAtomically(file: string, text: string): void {
  const draft = `${file}.draft`;
  rmSync(draft, { force: true });
  const fd = openSync(draft, 'wx');
  try {
    writeFileSync(fd, text);
    fsyncSync(fd);
  } catch (error) {
    rmSync(draft, { force: true });
    throw error;
  } finally {
    closeSync(fd);
  }
  renameSync(draft, file);
}
