/**
 * `run.json`: the version of a run folder's format, and where its system is. Written first, so that a run that
 * came to no verdict has it too. Folders of release 0.1.0 have none, and are read as format 1.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { Unprepared } from '../hosts/prepare.ts';
import { isSafeFile } from './run-files.ts';

/** Raised when a reader of the older format would misread the folder; what is only added does not count. */
const FORMAT = 1;
export const ABOUT = 'run.json';
const ENDINGS = ['', '.js', '.mjs', '.ts'];

const aboutSchema = z.looseObject({
  format: z.number().int().min(1),
  /** Only of a system of the user's own: its module, from the run's folder and from where the harness ran. */
  module: z.object({ fromFolder: z.string(), fromProject: z.string() }).optional(),
});
type About = z.infer<typeof aboutSchema>;

export function aboutText(faultline: string, module: About['module']): string {
  return `${JSON.stringify({ format: FORMAT, faultline, module }, null, 2)}\n`;
}

/** Throws `Unprepared` for a folder that a newer version made. */
export function refuseNewer(folder: string): void {
  const format = aboutOf(folder)?.format ?? FORMAT;
  if (format <= FORMAT) return;
  throw new Unprepared(
    `${folder} was recorded by a newer Faultline: its format is ${format}, and this one reads ${FORMAT}; use that version or a later one`,
  );
}

/**
 * The module of a run's system, where the plan in the folder does not lead to it any more: the folder was moved,
 * and the project is here. `missing` where neither does.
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
    return undefined; // an older run, or one that was cut off at its first moment
  }
}
