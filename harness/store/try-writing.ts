/** Whether a file can be written later, found out now. */
import { closeSync, existsSync, openSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { makeFolder } from './make-folder.ts';

/** Makes the file's folder, and leaves the file as it was. Throws what the file system throws. */
export function tryWriting(file: string): void {
  makeFolder(dirname(file));
  const isNew = !existsSync(file);
  closeSync(openSync(file, 'a'));
  if (isNew) rmSync(file);
}
