/**
 * `surroundings.json` records what a run of programs took from its machine: the place of the project, and the names of
 * the environment variables. With it, a run folder replays in another checkout. It holds no secret.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { RESTORED_VARIABLES } from '../../tracer/index.ts';
import { isSafeFile } from './run-files.ts';
import { storeJson } from './writer/files.ts';

const SURROUNDINGS_FILE = 'surroundings.json';

const absolutePathSchema = z.string().regex(/^\/[^/]/);

const surroundingsSchema = z.object({
  project: z
    .object({
      /** The root of the project, and the run folder. */
      path: absolutePathSchema,
      runFolder: absolutePathSchema,
      /** The path at which programs saw the project. It differs from `path` in the replay of a moved project. */
      shownAs: absolutePathSchema,
      /** Some paths relative to the root, by which another copy of the project is recognized. */
      files: z.array(z.string()),
    })
    .optional(),
  /** The time at which the ages of files were measured under the tracer, in seconds since 1970. */
  referenceTime: z.int().optional(),
  /** What the `date` of a plan meant when it ran, in seconds since 1970. */
  startTime: z.int().optional(),
  /** The `TMPDIR` of a command, which is a part of the paths that it prints. */
  temporaryFolder: absolutePathSchema.optional(),
  /** Present for runs under the tracer. */
  environment: z
    .object({
      /** The length of each variable's value, in bytes. */
      lengths: z.record(z.string(), z.int().min(0).max(131_072)),
      values: z.record(z.string().regex(RESTORED_VARIABLES), z.string()),
    })
    .optional(),
});

export type Surroundings = z.infer<typeof surroundingsSchema>;
export type RecordedProject = NonNullable<Surroundings['project']>;

export function writeSurroundings(folder: string, surroundings: Surroundings): void {
  storeJson(join(folder, SURROUNDINGS_FILE), surroundings);
}

/** Returns undefined if the run folder has no such file, or if it is unreadable. */
export function readSurroundings(folder: string): Surroundings | undefined {
  const file = join(folder, SURROUNDINGS_FILE);
  try {
    return isSafeFile(folder, file)
      ? surroundingsSchema.safeParse(JSON.parse(readFileSync(file, 'utf8'))).data
      : undefined;
  } catch {
    return undefined;
  }
}
