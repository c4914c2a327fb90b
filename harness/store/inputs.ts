/** Reads the inputs of a recorded run, and finds those that have changed. */
import { readFileSync, existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { z } from 'zod';
import { INPUTS_FILE, findBlob, hashOfFile, type Input, TRACER_FOLDER } from '../../tracer/index.ts';
import { restoredFiles } from './files/differences.ts';
import { readOriginalFiles } from './files/original-files.ts';
import { readRecordedFiles, realPathOf } from './files/recorded-files.ts';
import { isWithin, locateProject, replaceFolderInPaths } from './project.ts';
import { isSafeFile } from './run-files.ts';
import { readSurroundings } from './surroundings.ts';
import { homedir } from 'node:os';

const recordedInputsSchema = z.array(
  z.object({
    path: z.string(),
    kind: z.enum(['executable', 'library', 'file']),
    sha256: z.string(),
    isContained: z.literal(true).optional(),
  }),
);

export interface ChangedInput extends Pick<Input, 'path' | 'kind'> {
  /** The two hashes. */
  readonly recorded: string;
  readonly now: string;
}

/** Returns the inputs at their present paths. Returns none if the run has no record of them. */
function readInputs(folder: string): readonly Input[] {
  const file = join(folder, INPUTS_FILE);
  let inputs: readonly Input[];
  try {
    inputs = isSafeFile(folder, file)
      ? recordedInputsSchema.parse(JSON.parse(readFileSync(file, 'utf8')))
      : [];
  } catch {
    return [];
  }
  const project = readSurroundings(folder)?.project;
  if (project === undefined) return inputs;
  const root = locateProject(project, folder);
  const moved = inputs.map((input) => ({
    ...input,
    path: replaceFolderInPaths(input.path, project.shownAs, root),
  }));
  if (!project.shownAs.startsWith('/var/')) return moved;
  // The tracer takes the files below `/var` for the system's, but a project may lie there, as on Jenkins.
  const listed = new Set(moved.map(({ path }) => path));
  const ofProject = [...readRecordedFiles(folder, root)].flatMap(([path, { sha256, wasWritten }]): Input[] =>
    sha256 === undefined || wasWritten || listed.has(path) || !isWithin(path, root)
      ? []
      : [{ path, kind: 'file', sha256 }],
  );
  return [...moved, ...ofProject];
}

export const inputPathsOf = (folder: string): readonly string[] => readInputs(folder).map(({ path }) => path);

export const hasInputChanged = (folder: string, file: string): boolean =>
  inputsOnDisk(folder).some(
    ({ path, sha256 }) => realPathOf(path) === realPathOf(file) && hashOfFile(path) !== sha256,
  );

const restoredOriginals = (folder: string): readonly string[] =>
  readOriginalFiles(folder).flatMap(({ path, file }) => (file?.sha256 && !findBlob(file.sha256) ? [] : path));

/** Returns the inputs of the run in `folder` that have changed, except those that a replay restores. */
export function inputsChangedOnDisk(folder: string): readonly ChangedInput[] {
  const restored = new Set([...restoredFiles(folder), ...restoredOriginals(folder)]);
  return inputsOnDisk(folder).flatMap(({ path, kind, sha256 }) => {
    const now = restored.has(realPathOf(path)) ? undefined : hashOfFile(path);
    return now === undefined || now === sha256 ? [] : [{ path, kind, recorded: sha256, now }];
  });
}

/** Returns the inputs of the run in `folder` that this machine lacks at their paths. A replay may still restore or find them. */
export function inputsMissingOnDisk(folder: string): readonly string[] {
  const missing = inputsOnDisk(folder).filter(({ path }) => !existsSync(path));
  const restored = new Set(missing.length === 0 ? [] : restoredFiles(folder));
  return missing.map(({ path }) => path).filter((path) => !restored.has(path));
}

/** Leaves out the files of containers and of the tracer, and places those of the home folder in this user's. */
function inputsOnDisk(folder: string): readonly Input[] {
  return readInputs(folder).flatMap((input) => {
    const path = inOwnHome(input.path);
    return path === input.path && (input.isContained === true || isWithin(path, TRACER_FOLDER))
      ? []
      : { ...input, path };
  });
}

/** Returns the files that a recording read and its replay did not, because this machine lacks them. */
export function inputsMissingFrom(recording: string, replay: string): readonly string[] {
  const names = new Set(readInputs(replay).map(({ path }) => basename(path)));
  const restored = new Set(restoredFiles(recording));
  return readInputs(recording)
    .filter(
      ({ path, isContained }) =>
        !names.has(basename(path)) && (isContained !== true || path.startsWith(TRACER_FOLDER)),
    )
    .map(({ path }) => inOwnHome(path))
    .filter((path) => !existsSync(path) && !restored.has(path));
}

const inOwnHome = (path: string): string =>
  replaceFolderInPaths(path, join(TRACER_FOLDER, 'home'), homedir());

/** Returns the inputs of a replay that differ from those of its recording, which may have had them in another folder. */
export function inputsChangedBetween(recording: string, replay: string): readonly ChangedInput[] {
  const restored = new Set(restoredOriginals(replay));
  const before = readInputs(recording);
  const after = readInputs(replay).filter(({ path }) => !restored.has(path));
  const paths = new Set(after.map(({ path }) => path));
  // The names of libraries end with their versions.
  const nameOf = (path: string): string => basename(path).replace(/\.so[.\d]*$/, '');
  return after.flatMap(({ path, kind, sha256 }) => {
    const samePath = before.filter((input) => input.path === path);
    const moved = before.filter((input) => !paths.has(input.path) && nameOf(input.path) === nameOf(path));
    const earlier = samePath.length > 0 ? samePath : moved;
    return earlier.length === 0 || earlier.some((input) => input.sha256 === sha256)
      ? []
      : [{ path: inOwnHome(path), kind, recorded: earlier[0]!.sha256, now: sha256 }];
  });
}

export type InputDigests = { readonly [path: string]: string };

const DIGEST_LENGTH = 8;

/** Returns short digests of the inputs that a run has just read from this machine. */
export function inputDigestsOf(folder: string): InputDigests {
  const inputs = readInputs(folder).filter(({ isContained }) => isContained !== true);
  return Object.fromEntries(inputs.map(({ path, sha256 }) => [path, sha256.slice(0, DIGEST_LENGTH)]));
}

/** Returns a function that leaves out the inputs that it was given before. */
export function createNewInputFilter(): (inputs: InputDigests) => InputDigests {
  const seen = new Map<string, string>();
  return (inputs) =>
    Object.fromEntries(
      Object.entries(inputs).filter(([path, digest]) => seen.get(path) !== digest && seen.set(path, digest)),
    );
}

/** Returns the paths that now have other contents. */
export function pathsChangedSince(inputs: InputDigests): readonly string[] {
  return Object.keys(inputs).filter((path) => hashOfFile(path)?.startsWith(inputs[path]!) === false);
}
