/**
 * `files.json` records the state of the files that a seed has looked at, without their contents. Those are in the private
 * cache, and so is the part of the record about files outside the project.
 */
import { readFileSync, readlinkSync, realpathSync, writeFileSync } from 'node:fs';
import { join, relative, delimiter } from 'node:path';
import { z } from 'zod';
import {
  findBlob,
  fromBytePath,
  hashOfFile,
  readChanges,
  readObservations,
  saveBlob,
  type Observation,
  TRACER_FOLDER,
} from '../../../tracer/index.ts';
import { isWithin } from '../project.ts';
import { isSafeFile } from '../run-files.ts';
import { isProgramFile } from './program-files.ts';
import { homedir } from 'node:os';
import { holdsVariableValue } from './written-files.ts';
import { storeFile } from '../writer/files.ts';

const FILES_FILE = 'files.json';
/** What one recording keeps at most. A replay sees further files as they are then. */
const LIMITS = { paths: 20_000, bytes: 256 * 1024 ** 2 } as const;
/** Python makes these from the sources. */
const DERIVED_PATH = /\/__pycache__(\/|$)/;

const hashSchema = z.string().regex(/^[0-9a-f]{64}$/);
const kindSchema = z.enum(['file', 'folder', 'link', 'fifo', 'socket', 'device']);
const fileSchema = z.object({
  /** Absent if there was no such file. */
  kind: kindSchema.optional(),
  mode: z.int().min(0).max(0o7777).optional(),
  size: z.int().min(0).optional(),
  modified: z
    .tuple([z.int(), z.int().min(0).max(999_999_999)])
    .readonly()
    .optional(),
  sha256: hashSchema.optional(),
  target: z.string().optional(),
  /** The entries of a folder that was listed. */
  entries: z.array(z.tuple([z.string().regex(/^(?!\.\.?$)[^/\0]+$/), kindSchema])).optional(),
  isProgram: z.literal(true).optional(),
  /** Whether the seed itself has created, changed or removed the file. */
  wasWritten: z.literal(true).optional(),
});
const filesSchema = z.array(z.tuple([z.string(), fileSchema]));
const recordSchema = z.object({
  project: filesSchema,
  outside: hashSchema.optional(),
  /** The entries of the folders above the project, if the seed has listed any, as esbuild does to resolve an import. */
  ancestors: hashSchema.optional(),
  /** The hidden entries that the home folder lacked. Another user's must not configure a replay. */
  absentFromHome: z.array(z.string()).optional(),
});

const ancestorsSchema = z.object({ root: z.string(), folders: filesSchema });

export type RecordedFile = z.infer<typeof fileSchema>;

export interface RecordingScope {
  /** The project's root, as the seed saw it. */
  readonly root: string | undefined;
  /** Faultline's own folders, which are no input of the seed. */
  readonly ownFolders: readonly string[];
  /** A file that is a program whatever its name. */
  readonly script: string | undefined;
}

/** Writes the record of the run whose store is `store` into `folder`. */
export function recordFiles(
  folder: string,
  store: string,
  { root, ownFolders, script }: RecordingScope,
): void {
  const written = new Set(readChanges(store).map(({ path }) => path));
  let bytesLeft: number = LIMITS.bytes;
  const describe = ({ path: bytes, file, wasRead, entries }: Observation, path: string): RecordedFile => {
    const wasWritten = written.has(bytes) || undefined;
    if (file === undefined) return { wasWritten };
    const { kind, mode, size, modified } = file;
    const source = fromBytePath(file.source);
    const common = { kind, mode, modified, wasWritten };
    if (kind === 'link') return { ...common, target: targetOf(source) };
    if (kind !== 'file')
      return { ...common, entries: entries?.map(([name, type]) => [fromBytePath(name), type]) };
    const isProgram = (!wasWritten && (path === script || isProgramFile(path, source))) || undefined;
    const isHashed = (wasRead === true || isProgram === true) && size <= bytesLeft;
    const sha256 = isHashed ? hashOfFile(source) : undefined;
    if (isHashed) bytesLeft -= size;
    if (sha256 !== undefined && !isProgram) saveBlob(source, sha256);
    // Without a hash or a size, a replay leaves the file as it is.
    return { ...common, size: wasRead && !sha256 ? undefined : size, sha256, isProgram };
  };
  const project: [string, RecordedFile][] = [];
  const outside: [string, RecordedFile][] = [];
  const folders: [string, RecordedFile][] = [];
  for (const observation of readObservations(store).slice(0, LIMITS.paths)) {
    const path = fromBytePath(observation.path);
    if (
      (DERIVED_PATH.test(path) && observation.file !== undefined) ||
      path.includes('\uFFFD') ||
      ownFolders.some((own) => isWithin(path, own))
    )
      continue;
    if (root !== undefined && isWithin(path, root))
      project.push([relative(root, path), describe(observation, path)]);
    else if (root === undefined || !isWithin(root, path)) outside.push([path, describe(observation, path)]);
    else if (observation.entries !== undefined)
      folders.push([path, { kind: 'folder', entries: describe(observation, path).entries }]);
  }
  const home = realPathOf(homedir());
  const absentFromHome = outside
    .filter(([path, { kind }]) => kind === undefined && path.startsWith(`${home}/.`))
    .map(([path]) => relative(home, path))
    .filter((path) => !holdsVariableValue(path));
  const savePrivately = (name: string, value: unknown): string | undefined => {
    const file = join(store, name);
    writeFileSync(file, JSON.stringify(value));
    const hash = hashOfFile(file)!;
    return saveBlob(file, hash) && hash;
  };
  const record = {
    project,
    outside: savePrivately('outside.json', outside),
    ancestors: folders.length === 0 ? undefined : savePrivately('ancestors.json', { root, folders }),
    absentFromHome,
  };
  storeFile(join(folder, FILES_FILE), `${JSON.stringify(record)}\n`);
}

/** Returns the folders above the project that a seed has listed, or undefined if it did so on another machine or in another place. */
export function readListedAncestors(
  folder: string,
  root: string | undefined,
): readonly [string, RecordedFile][] | undefined {
  const file = join(folder, FILES_FILE);
  try {
    if (!isSafeFile(folder, file)) return [];
    const { ancestors } = recordSchema
      .pick({ ancestors: true })
      .parse(JSON.parse(readFileSync(file, 'utf8')));
    if (ancestors === undefined) return [];
    const blob = findBlob(ancestors);
    if (blob === undefined) return undefined;
    const listed = ancestorsSchema.parse(JSON.parse(readFileSync(blob, 'utf8')));
    return listed.root === root ? listed.folders : undefined;
  } catch {
    return [];
  }
}

/** Returns the files by their paths, with the project at `root`. Returns none for a damaged or missing record. */
export function readRecordedFiles(folder: string, root: string | undefined): Map<string, RecordedFile> {
  const file = join(folder, FILES_FILE);
  try {
    if (!isSafeFile(folder, file)) return new Map();
    const {
      project,
      outside,
      absentFromHome = [],
    } = recordSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
    const list = outside === undefined ? undefined : findBlob(outside);
    const listed =
      list === undefined
        ? absentHere(absentFromHome)
        : filesSchema.parse(JSON.parse(readFileSync(list, 'utf8')));
    // Each run has a new tracer's folder, which holds the link to the home folder and what SDKs and runners report.
    const others = listed.filter(([path]) => !isWithin(path, TRACER_FOLDER));
    if (root === undefined) return new Map(others);
    return new Map([
      ...others.filter(([path]) => !isWithin(root, path) && !isWithin(path, root)),
      ...project
        .map(([path, one]) => [join(root, path), one] as const)
        .filter(([path]) => isWithin(path, root)),
    ]);
  } catch {
    return new Map();
  }
}

/** Places paths in this user's home folder. A folder with this machine's programs stays visible. */
function absentHere(paths: readonly string[]): [string, RecordedFile][] {
  const home = realPathOf(homedir());
  const needed = [process.execPath, ...(process.env['PATH'] ?? '').split(delimiter).filter(Boolean)];
  return paths
    .map((path) => join(home, path))
    .filter(
      (path) => isWithin(path, home) && !needed.some((one) => isWithin(one, path) || isWithin(path, one)),
    )
    .map((path) => [path, {}]);
}

export function targetOf(link: string): string | undefined {
  try {
    return readlinkSync(link);
  } catch {
    return undefined;
  }
}

/** Returns `path` itself if it does not exist. */
export function realPathOf(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path;
  }
}
