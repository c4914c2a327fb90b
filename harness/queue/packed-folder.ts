/** A run's folder as a value that fits into Redis, and back. */
import { readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { makeFolder } from '../store/make-folder.ts';
import { printableLine } from '../words/printable.ts';
import { plural } from '../words/text.ts';

export interface PackedFolder {
  /** In gzip and base64, by the path in the folder. */
  readonly files: { readonly [path: string]: string };
  /** Files that there was no room for, with their size in bytes. */
  readonly left: { readonly [path: string]: number };
}

/** Of all files together, packed. Redis holds every failing run until it is fetched. */
const MAX_PACKED = 16 * 2 ** 20;
/** What takes minutes to pack would keep the worker from telling that it lives. */
const MAX_FILE = 256 * 2 ** 20;

/** Of the files that were left out so many are named. */
const MAX_NAMED = 5;

/** The run's own files before those of its nodes, the smallest first: a node's log never displaces the history. */
export function packFolder(folder: string, room = MAX_PACKED): PackedFolder {
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .map((path) => ({ path, size: statSync(path).size, isNested: relative(folder, dirname(path)) !== '' }))
    .sort((a, b) => Number(a.isNested) - Number(b.isNested) || a.size - b.size);
  const files: Record<string, string> = {};
  const left: Record<string, number> = {};
  let free = room;
  for (const { path, size } of paths) {
    const name = path.slice(folder.length + 1).replaceAll(sep, '/');
    const packed = size > MAX_FILE ? undefined : gzipSync(readFileSync(path)).toString('base64');
    if (packed === undefined || packed.length > free) left[name] = size;
    else {
      files[name] = packed;
      free -= packed.length;
    }
  }
  return { files, left };
}

/** Which files the folder lacks and why; undefined where it is whole. */
export function leftOut({ left }: PackedFolder): string | undefined {
  const names = Object.keys(left);
  if (names.length === 0) return undefined;
  const more = names.length > MAX_NAMED ? ` and ${plural(names.length - MAX_NAMED, 'more file')}` : '';
  const named = names.slice(0, MAX_NAMED).map(printableLine).join(', ');
  return `came back without ${named}${more}, as a worker sends at most ${MAX_PACKED / 2 ** 20} MB of a run, compressed`;
}

/** Throws for a path that leads out of the folder, and what the file system throws. */
export function unpackFolder({ files }: PackedFolder, folder: string): void {
  for (const [name, packed] of Object.entries(files)) {
    const path = resolve(folder, name);
    if (!path.startsWith(resolve(folder) + sep))
      throw new Error(`a file of a run is to be written to ${name}`);
    makeFolder(dirname(path));
    writeFileSync(path, gunzipSync(Buffer.from(packed, 'base64'), { maxOutputLength: MAX_FILE }));
  }
}
