/** Lists the contents of a results folder. Links, pipes and devices are omitted, since the folder may be untrusted. */
import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

export interface FolderFile {
  /** The path relative to the folder. */
  readonly name: string;
  /** In bytes. Undefined for a folder. */
  readonly size: number | undefined;
}

/** Returns the files down to `depth` levels of subfolders, and the folders below that level. Files come first. */
export function listFiles(folder: string, depth: number): readonly FolderFile[] {
  const entries = listNames(folder).map((name) => ({
    name,
    stats: lstatSync(join(folder, name), { throwIfNoEntry: false }),
  }));
  const files = entries.flatMap(({ name, stats }) => (stats?.isFile() ? { name, size: stats.size } : []));
  const nested = entries.flatMap(({ name, stats }) => {
    if (!stats?.isDirectory()) return [];
    if (depth === 0) return { name, size: undefined };
    return listFiles(join(folder, name), depth - 1).map((file) => ({ ...file, name: join(name, file.name) }));
  });
  return [...files, ...nested];
}

/** Returns the names of a folder's subfolders. */
export function listFolders(folder: string): readonly string[] {
  return listFiles(folder, 0).flatMap(({ name, size }) => (size === undefined ? name : []));
}

function listNames(folder: string): readonly string[] {
  try {
    return readdirSync(folder).sort(new Intl.Collator('en', { numeric: true }).compare);
  } catch {
    return []; // the folder is missing or unreadable
  }
}
