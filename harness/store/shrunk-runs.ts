/** `shrunk.json` in a run folder lists the runs to which `shrink` reduced that run, as relative paths, oldest first. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { z } from 'zod';
import { withForwardSlashes } from '../../platform/text/paths.ts';
import { isInside, isSafeFile } from './run-files.ts';
import { storeJson } from './writer/files.ts';

const SHRUNK_RUNS_FILE = 'shrunk.json';

export function addShrunkRun(original: string, shrunk: string): void {
  const path = withForwardSlashes(relative(realpathSync(original), realpathSync(shrunk)));
  try {
    storeJson(join(original, SHRUNK_RUNS_FILE), [...readShrunkRuns(original), path]);
  } catch {
    // The original run may be read-only, and shrinking has succeeded without the link.
  }
}

/** Returns the absolute paths of the shrunk runs that exist in the same results folder as the original. */
export function shrunkRunsOf(original: string): readonly string[] {
  return readShrunkRuns(original)
    .map((path) => resolve(original, path))
    .filter(
      (path) => existsSync(path) && isInside(realpathSync(resolve(original, '../..')), realpathSync(path)),
    );
}

function readShrunkRuns(folder: string): readonly string[] {
  const file = join(folder, SHRUNK_RUNS_FILE);
  try {
    return isSafeFile(folder, file) ? z.array(z.string()).parse(JSON.parse(readFileSync(file, 'utf8'))) : [];
  } catch {
    return []; // the file is damaged
  }
}
