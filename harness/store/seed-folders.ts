/**
 * The folders of the seeds of `exec` and `go-test`. A folder never changes and is never replaced: another run of the
 * same seed gets the next of the names `seed-7`, `seed-7.2`, `seed-7.3`, and so on.
 */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { recordHolderOf } from '../migrations/seeds.ts';

export const COMMAND_FILE = 'command.json';
/** The name of the folder, inside that of a seed, with the seed's shrunk run. */
export const SHRUNK_FOLDER = 'shrunk';

export const numbered = (first: string, number: number): string =>
  number === 1 ? first : `${first}.${number}`;

/** Returns the existing folders of the series that starts with `first`, oldest first. */
export function folderSeries(first: string): readonly string[] {
  const folders: string[] = [];
  while (existsSync(numbered(first, folders.length + 1))) folders.push(numbered(first, folders.length + 1));
  return folders;
}

/** Returns the folder of the seed that `path` names: the folder itself, a file in it, or the `.log` of `go-test`. */
export function findSeedFolder(path: string): string | undefined {
  // `realpathSync` fails on a pipe, such as the one that a shell passes for `<(command)`.
  if (!existsSync(path) || statSync(path).isFIFO()) return undefined;
  const real = realpathSync(path);
  const ofLog = real.endsWith('.log') ? folderSeries(real.slice(0, -'.log'.length)).slice(-1) : [];
  return [statSync(real).isDirectory() ? real : dirname(real), ...ofLog].find(isSeedFolder);
}

export function isSeedFolder(folder: string): boolean {
  return existsSync(join(recordHolderOf(folder), COMMAND_FILE));
}

export function isShrunkFolder(folder: string): boolean {
  return basename(folder).replace(/\.\d+$/, '') === SHRUNK_FOLDER && isSeedFolder(dirname(folder));
}
