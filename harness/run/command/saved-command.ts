/** What the folder of a failing seed of `exec` or `go-test` records, so that other commands can run the seed again. */
import { existsSync, readFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { z } from 'zod';
import {
  HOLDS_FILE,
  INPUTS_FILE,
  OUTPUT_FILE,
  SUMMARY_FILE,
  compareRuns,
  hashOfFile,
} from '../../../tracer/index.ts';
import { CRASH_FILE } from '../../store/crash.ts';
import { locateProject, replaceFolderInPaths } from '../../store/project.ts';
import { migrateCommand, recordHolderOf } from '../../migrations/seeds.ts';
import { FORMAT_VERSION } from '../../store/format.ts';
import { COMMAND_FILE } from '../../store/seed-folders.ts';
import { readSurroundings } from '../../store/surroundings.ts';
import { keepBuild } from '../runners/build/build-store.ts';
import { faultlineBuild } from '../plan/environment.ts';
import type { CommandSurroundings } from '../plan/sandbox/surroundings.ts';
import type { SeedSettings } from './traced-runs.ts';
import type { Secrets } from '../../secrets/secrets.ts';
import { storeFile } from '../../store/writer/files.ts';
import { keepFolder, type KeptFolder } from '../../store/writer/folders.ts';

const goTestSchema = z.object({
  /** The package's folder relative to the working directory, and its name among the results. */
  package: z.string(),
  name: z.string(),
  /** The value of `--run`. */
  pattern: z.string(),
  test: z.string(),
  /** The seed as the user knows it. That of the tracer also depends on the test. */
  seed: z.int(),
  /** The file of a test that ran as WebAssembly. It is stored relative to the seed's folder. */
  module: z.string().exactOptional(),
});

const savedCommandSchema = z.object({
  format: z.literal(FORMAT_VERSION),
  faultline: z.string(),
  argv: z.array(z.string()).min(1).readonly(),
  cwd: z.string(),
  seed: z.int(),
  settings: z.object({
    timeout: z.number().positive(),
    limit: z.number().positive(),
    cpus: z.int().positive().exactOptional(),
    date: z.iso.datetime().exactOptional(),
    holds: z.boolean().exactOptional(),
    holdsIn: z.array(z.string()).readonly().exactOptional(),
    holdsFrom: z.string().exactOptional(),
    slowThreads: z.boolean().exactOptional(),
    failOnCrash: z.boolean().exactOptional(),
    only: z.string().optional(),
    skip: z.array(z.string()).readonly().optional(),
    quiet: z.literal(true).optional(),
    branches: z
      .array(z.object({ at: z.number(), seed: z.int() }))
      .readonly()
      .optional(),
  }),
  builtBy: z.array(z.string()).min(1).readonly().exactOptional(),
  goTest: goTestSchema.exactOptional(),
  sources: z.string().exactOptional(),
});

export type SavedGoTest = Readonly<z.infer<typeof goTestSchema>>;

export interface SavedCommand {
  /** The build of Faultline that ran the seed. Set when the command is saved. */
  readonly faultline?: string;
  /** The command that ran. For `go test` and `cargo test`, that is a script. */
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly seed: number;
  readonly settings: SeedSettings;
  /** The user's command, if it built what `argv` runs, or if `argv` has further options for its test runner. */
  readonly builtBy?: readonly string[];
  readonly goTest?: SavedGoTest;
  /** The digest of the sources at the time of the build, if there was one. */
  readonly sources?: string;
}

/** Keeps the finished run in the folder `draft` as a recording, in the series of folders that starts with `first`. */
export function keepSeed(
  draft: string,
  first: string,
  command: SavedCommand,
  {
    surroundings,
    secrets,
  }: { readonly surroundings: Pick<CommandSurroundings, 'save'>; readonly secrets: Secrets },
): KeptFolder {
  const isSameFile = (earlier: string, name: string): boolean =>
    hashOfFile(join(earlier, name)) === hashOfFile(join(draft, name));
  keepBuild(command.argv);
  return keepFolder(
    {
      path: draft,
      secrets,
      complete(destination) {
        storeFile(join(draft, COMMAND_FILE), commandText(command, destination));
        surroundings.save(draft, destination);
      },
      isSameAs: (earlier) =>
        [COMMAND_FILE, CRASH_FILE, INPUTS_FILE, OUTPUT_FILE].every((name) => isSameFile(earlier, name)) &&
        (compareRuns(earlier, draft)?.isExact ?? !existsSync(join(draft, SUMMARY_FILE))),
    },
    first,
  );
}

function commandText({ settings, goTest, ...command }: SavedCommand, folder: string): string {
  const saved = savedCommandSchema.parse({
    ...command,
    format: FORMAT_VERSION,
    faultline: faultlineBuild(),
    // The file that listed the holds may go away, but the seed's folder has those that took place.
    settings: { ...settings, ...(settings.holdsFrom !== undefined && { holdsFrom: HOLDS_FILE }) },
    ...(goTest && {
      goTest: { ...goTest, ...(goTest.module && { module: relative(folder, goTest.module) }) },
    }),
  });
  return `${JSON.stringify(saved, null, 2)}\n`;
}

/** Returns the command with its working directory where the project is now, or undefined if the record is damaged. */
export function readCommand(folder: string): SavedCommand | undefined {
  const holder = recordHolderOf(folder);
  try {
    const {
      format: _,
      cwd,
      settings,
      goTest,
      ...saved
    } = savedCommandSchema.parse(
      migrateCommand(JSON.parse(readFileSync(join(holder, COMMAND_FILE), 'utf8'))),
    );
    const project = readSurroundings(holder)?.project;
    const isListed = settings.holdsFrom !== undefined || holder !== folder;
    return {
      ...saved,
      cwd: project ? replaceFolderInPaths(cwd, project.path, locateProject(project, holder)) : cwd,
      settings: { ...settings, ...(isListed && { holdsFrom: join(folder, HOLDS_FILE) }) },
      ...(goTest && {
        goTest: { ...goTest, ...(goTest.module && { module: resolve(folder, goTest.module) }) },
      }),
    };
  } catch {
    return undefined;
  }
}

/** Returns whether a recorded run had these settings, so that a difference from it needs another explanation. */
export function hadSettings(folder: string, settings: SeedSettings): boolean {
  const recorded = readCommand(folder);
  const textOf = (one: SeedSettings): string =>
    JSON.stringify(savedCommandSchema.shape.settings.parse({ ...one, holdsFrom: '' }));
  return recorded?.faultline === faultlineBuild() && textOf(recorded.settings) === textOf(settings);
}
