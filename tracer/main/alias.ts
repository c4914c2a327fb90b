/** Shows a folder at a second path inside the sandbox, so that programs see a moved project where it was recorded. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
  type Dirent,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { FolderAlias } from '../client/protocol.ts';
import { throwIfError, sys } from '../kernel/libc.ts';

const RECURSIVE_BIND = 0x1000 | 0x4000;
const MOVE = 0x2000;
const UNBINDABLE = 1 << 17;
const PRIVATE = 1 << 18;
/** An existing folder on which the copy of a folder is assembled. */
const STAGING_FOLDER = '/dev/pts';

/** Call once, before the first run. Changes nothing outside the sandbox. */
export function mountAlias({ path, shownAs }: FolderAlias): void {
  const cwd = process.cwd();
  if (!existsSync(shownAs)) makeMountPoint(shownAs);
  throwIfError(`mounting ${shownAs}`, sys.mount(path, shownAs, null, RECURSIVE_BIND, null));
  const inProject = relative(path, cwd);
  process.chdir(inProject.startsWith('..') ? cwd : join(shownAs, inProject));
}

/** Covers the deepest existing folder above `path` with one in memory that has the same entries, and `path` too. */
function makeMountPoint(path: string): void {
  let parentPath = dirname(path);
  while (!existsSync(parentPath)) parentPath = dirname(parentPath);
  const covered = realpathSync(parentPath);
  const entries = readFolderOrEmpty(covered);
  throwIfError('mounting a folder', sys.mount('faultline', STAGING_FOLDER, 'tmpfs', 0, 'mode=1777'));
  // Otherwise the copy of `/dev` would contain the new folder itself.
  sys.mount(null, STAGING_FOLDER, null, UNBINDABLE, null);
  for (const entry of entries) {
    const from = join(covered, entry.name);
    const to = join(STAGING_FOLDER, entry.name);
    if (entry.isDirectory()) mkdirSync(to);
    else if (!entry.isSymbolicLink()) writeFileSync(to, '');
    else if (existsSync(from)) symlinkSync(readlinkSync(from), to);
    if (!entry.isSymbolicLink()) sys.mount(from, to, null, RECURSIVE_BIND, null);
  }
  mkdirSync(join(STAGING_FOLDER, relative(parentPath, path)), { recursive: true });
  sys.mount(null, STAGING_FOLDER, null, PRIVATE, null);
  process.chdir(STAGING_FOLDER);
  throwIfError(`mounting ${covered}`, sys.mount('.', covered, null, MOVE, null));
  if (covered === '/') throwIfError('chroot', sys.chroot('.'));
}

/** A folder that the user cannot read, such as another user's home, appears empty. */
function readFolderOrEmpty(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}
