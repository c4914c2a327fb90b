/** Checks in advance that a file is writable. */
import { closeSync, existsSync, openSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { makeFolder } from '../../platform/os/make-folder.ts';

/** Creates the file's folder but leaves the file unchanged. Throws file system errors. */
export function tryWriting(file: string): void {
  makeFolder(dirname(file));
  const isNew = !existsSync(file);
  closeSync(openSync(file, 'a'));
  if (isNew) rmSync(file);
}
