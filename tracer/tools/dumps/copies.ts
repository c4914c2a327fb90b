/** Saves the binaries of a process that cannot be opened after the run: those of an image, a view or the run's `/tmp`. */
import { closeSync, copyFileSync, existsSync, fstatSync, mkdirSync, statSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { hasFileNames } from '../../kernel/file-names.ts';
import { openInRoot } from '../../kernel/maps.ts';

/** Copies all of `paths` into `folder` if one of them needs it. Returns whether it did. */
export function copyIfTransient(tid: number, paths: readonly string[], folder: string): boolean {
  const files = paths.map((path) => ({ path, fd: openInRoot(tid, path) })).filter(({ fd }) => fd >= 0);
  try {
    if (!files.some(({ path, fd }) => isTransient(path, fd))) return false;
    mkdirSync(folder, { recursive: true });
    for (const { path, fd } of files) copyOpenFile(fd, folder, basename(path));
    return true;
  } finally {
    for (const { fd } of files) closeSync(fd);
  }
}

function isTransient(path: string, fd: number): boolean {
  const openedStat = fstatSync(fd);
  const outside = statSync(path, { throwIfNoEntry: false });
  return (
    outside?.dev !== openedStat.dev ||
    outside.ino !== openedStat.ino ||
    (!hasFileNames() && openedStat.dev === statSync('/tmp').dev)
  );
}

function copyOpenFile(fd: number, folder: string, name: string): void {
  if (existsSync(join(folder, name))) return;
  copyFileSync(`/proc/self/fd/${fd}`, join(folder, name));
  // A program asks for `libz.so.1`, and maps `libz.so.1.2.13`.
  for (let short = name; /\.so\.[\d.]+\.\d+$/.test(short);) {
    short = short.slice(0, short.lastIndexOf('.'));
    if (!existsSync(join(folder, short))) symlinkSync(name, join(folder, short));
  }
}
