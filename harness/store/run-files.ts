/**
 * File access in folders that may come from someone else. Such a folder can contain named pipes and devices, which
 * would block a reader, and symbolic links, which would make a command read files outside it.
 */
import { existsSync, realpathSync, statSync } from 'node:fs';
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
