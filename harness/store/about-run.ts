/**
 * `run.json` records the format version of a run folder and the location of its system. It is written first, so even a
 * run without a verdict has one. Folders from release 0.1.0 lack the file and are read as format 1.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { Unprepared } from '../hosts/prepare.ts';
import { isSafeFile } from './run-files.ts';

/** Increment if an older reader would misread the folder. Additions alone do not need a new version. */
const FORMAT = 1;
export const ABOUT = 'run.json';
const ENDINGS = ['', '.js', '.mjs', '.ts'];

const aboutSchema = z.looseObject({
  format: z.number().int().min(1),
  /** Path of the user's system module, if any, relative to the run folder and to the working directory. */
  module: z.object({ fromFolder: z.string(), fromProject: z.string() }).optional(),
});
type About = z.infer<typeof aboutSchema>;

export function aboutText(faultline: string, module: About['module']): string {
  return `${JSON.stringify({ format: FORMAT, faultline, module }, null, 2)}\n`;
}

/** Throws `Unprepared` if the folder has a newer format. */
export function refuseNewer(folder: string): void {
  const format = aboutOf(folder)?.format ?? FORMAT;
  if (format <= FORMAT) return;
  throw new Unprepared(
    `${folder} was recorded by a newer Faultline: its format is ${format}, and this one reads ${FORMAT}; use that version or a later one`,
  );
}

/**
 * Locates the system module of a moved run folder, relative to the working directory. Returns undefined if the run has
 * no module or its recorded path still works, and `missing` if the module is in neither place.
 */
export function movedModule(folder: string): string | 'missing' | undefined {
  const module = aboutOf(folder)?.module;
  if (module === undefined || isThere(resolve(folder, module.fromFolder))) return undefined;
  const here = resolve(module.fromProject);
  return isThere(here) ? here : 'missing';
}

function isThere(path: string): boolean {
  return ENDINGS.some((ending) => existsSync(path + ending));
}

function aboutOf(folder: string): About | undefined {
  if (!isSafeFile(folder, join(folder, ABOUT))) return undefined;
  try {
    return aboutSchema.safeParse(JSON.parse(readFileSync(join(folder, ABOUT), 'utf8'))).data;
  } catch {
    return undefined; // unreadable, e.g. truncated at the start of the run
  }
}
