/** Reads what the user's files were before a run of a plan changed them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { ORIGINALS_FILE, type OriginalFile } from '../../../tracer/index.ts';
import { locateProject, replaceFolderInPaths } from '../project.ts';
import { isSafeFile } from '../run-files.ts';
import { readSurroundings } from '../surroundings.ts';

const fileSchema = z.object({
  kind: z.enum(['file', 'folder', 'link']),
  mode: z.int().min(0).max(0o777),
  size: z.int().min(0),
  modified: z.tuple([z.int(), z.int()]),
  sha256: z
    .string()
    .regex(/^[0-9a-f]{64}$/)
    .optional(),
  target: z.string().optional(),
});
const originalsSchema = z.array(
  z.object({ path: z.string().regex(/^(\/(?!\.\.?(\/|$))[^/\0]+)+$/), file: fileSchema.optional() }),
);

/** Returns whether the programs of a traced run have written outside their own folders. */
export const writesUserFiles = (folder: string): boolean => isSafeFile(folder, join(folder, ORIGINALS_FILE));

/** Paths are those of the project's present place. Returns none for a damaged record. */
export function readOriginalFiles(folder: string): readonly OriginalFile[] {
  if (!writesUserFiles(folder)) return [];
  try {
    const originals = originalsSchema.parse(JSON.parse(readFileSync(join(folder, ORIGINALS_FILE), 'utf8')));
    const project = readSurroundings(folder)?.project;
    if (project === undefined) return originals;
    const root = locateProject(project, folder);
    return originals.map(({ path, file }) => ({
      path: replaceFolderInPaths(path, project.shownAs, root),
      file,
    }));
  } catch {
    return [];
  }
}
