/**
 * Removes the user's own files from the copy of a bind mount when a run ends. Run folders are kept and uploaded, and a
 * mounted project may hold secrets under any name.
 */
import {
  closeSync,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  rmdirSync,
  rmSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { CREDENTIAL_FILE } from '../../../secrets/credentials.ts';

const BLOCK_SIZE = 2 ** 16;

export interface BindCopy {
  readonly source: string;
  readonly copy: string;
}

/** Keeps only what the run created or changed. Never follows a link in the copy, which a node may have placed there. */
export function removeOriginals({ source, copy }: BindCopy): void {
  const [original, copied] = [source, copy].map((path) => lstatSync(path, { throwIfNoEntry: false }));
  if (original === undefined || copied === undefined) return;
  if (original.isDirectory() && copied.isDirectory()) {
    for (const name of readdirSync(copy))
      removeOriginals({ source: join(source, name), copy: join(copy, name) });
    if (readdirSync(copy).length === 0) rmdirSync(copy);
  } else if (original.isSymbolicLink() && copied.isSymbolicLink()) {
    if (readlinkSync(source) === readlinkSync(copy)) rmSync(copy);
  } else if (original.isFile() && copied.isFile()) {
    // A credential is removed even if the run has changed it.
    if (
      CREDENTIAL_FILE.test(basename(source)) ||
      (original.size === copied.size && haveSameBytes(source, copy))
    )
      rmSync(copy);
  }
}

function haveSameBytes(...paths: readonly [string, string]): boolean {
  const [first, second] = paths.map((path) => ({ fd: openSync(path, 'r'), block: Buffer.alloc(BLOCK_SIZE) }));
  try {
    for (;;) {
      const [a, b] = [first!, second!].map(({ fd, block }) => block.subarray(0, readSync(fd, block)));
      if (!a!.equals(b!)) return false;
      if (a!.length === 0) return true;
    }
  } finally {
    for (const { fd } of [first!, second!]) closeSync(fd);
  }
}
