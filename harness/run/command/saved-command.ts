/** What the folder of a failing seed of `exec` records, so that other commands can run the seed again. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { HOLDS_FILE } from '../../../tracer/index.ts';
import { locateProject, replaceFolderInPaths } from '../../store/project.ts';
import { readSurroundings } from '../../store/surroundings.ts';
import { keepBuild } from '../runners/build/build-store.ts';
import type { SeedSettings } from './traced-runs.ts';

const COMMAND_FILE = 'command.json';

const savedCommandSchema = z.object({
  argv: z.array(z.string()).min(1).readonly(),
  cwd: z.string(),
  seed: z.int(),
  settings: z.object({
    timeout: z.number().positive(),
    limit: z.number().positive(),
    cpus: z.int().positive().exactOptional(),
    holds: z.boolean().exactOptional(),
    holdsIn: z.array(z.string()).readonly().exactOptional(),
    holdsFrom: z.string().exactOptional(),
    failOnCrash: z.boolean().exactOptional(),
    branches: z
      .array(z.object({ at: z.number(), seed: z.int() }))
      .readonly()
      .optional(),
  }),
});

export interface SavedCommand {
  /** The command that ran. For `go test` and `cargo test`, that is a script. */
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly seed: number;
  readonly settings: SeedSettings;
}

export const isCommandFolder = (folder: string): boolean => existsSync(join(folder, COMMAND_FILE));

export function saveCommand(folder: string, command: Omit<SavedCommand, 'cwd'>, cwd = process.cwd()): void {
  const saved = savedCommandSchema.parse({ ...command, cwd });
  keepBuild(saved.argv);
  writeFileSync(join(folder, COMMAND_FILE), `${JSON.stringify(saved, null, 2)}\n`);
}

/**
 * Returns the command with its working directory where the project is now, or undefined if the record is damaged. To run
 * it as it was recorded, pass `folder` as `recording` to `createTracedRuns`.
 */
export function readCommand(folder: string): SavedCommand | undefined {
  try {
    const saved = savedCommandSchema.parse(JSON.parse(readFileSync(join(folder, COMMAND_FILE), 'utf8')));
    const project = readSurroundings(folder)?.project;
    const cwd = project
      ? replaceFolderInPaths(saved.cwd, project.path, locateProject(project, folder))
      : saved.cwd;
    // The file that listed the holds may be gone, but the seed's folder has those that took place.
    const listed = saved.settings.holdsFrom !== undefined && { holdsFrom: join(folder, HOLDS_FILE) };
    return { ...saved, cwd, settings: { ...saved.settings, ...listed } };
  } catch {
    return undefined;
  }
}
