/** Where the programs of a system are on this machine. */
import { accessSync, constants, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Executable } from '../../systems/program.ts';
import { Unprepared } from '../hosts/prepare.ts';

/** The path of each, by name. Rejects with `Unprepared` that says how to get what is missing. */
export function locate(needs: readonly Executable[], path: string): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const missing: Executable[] = [];
  for (const need of needs) {
    const inPath = path.split(':').filter((folder) => folder !== '');
    const folders = [...(need.first ?? []), ...inPath, ...(need.paths ?? [])];
    const place = folders.map((folder) => join(folder, need.name)).find(isExecutable);
    if (place === undefined) missing.push(need);
    else found.set(need.name, place);
  }
  if (missing.length === 0) return found;
  const names = missing.map(({ name }) => name).join(', ');
  const packages = [...new Set(missing.map((need) => need.package))].join(' ');
  throw new Unprepared(
    `${names} ${missing.length === 1 ? 'is' : 'are'} not installed; on Debian or Ubuntu: apt-get install ${packages}`,
  );
}

/** Returns the path of an optional program. */
export function findExecutable(name: string, path: string): string | undefined {
  const folders = path.split(':').filter((folder) => folder !== '');
  return folders.map((folder) => join(folder, name)).find(isExecutable);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
