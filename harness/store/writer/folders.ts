/** Stores the raw folder of a run, after its checks have read it. Only a folder that has been filtered can be moved. */
import {
  closeSync,
  cpSync,
  existsSync,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  realpathSync,
  renameSync,
  rmSync,
  type Dirent,
} from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { readRunChunksSync } from '../../../history/chunks.ts';
import { withForwardSlashes } from '../../../platform/text/paths.ts';
import { hashOfFile, saveBlob } from '../../../tracer/index.ts';
import { hideInContents } from '../../secrets/formats.ts';
import type { Secrets } from '../../secrets/secrets.ts';
import { numbered } from '../seed-folders.ts';
import { formatOf, storeFile } from './files.ts';
import { createRawFolder, isInRawFolder } from '../raw-folders.ts';
import { describeStorageFailure, isDiskFull, noteUnstored, StorageError } from '../storage-error.ts';

const WITHHELD_FILE = 'withheld.txt';
const PIECE_BYTES = 256 * 1024;
/** So that a secret at the end of a piece is seen whole. */
const OVERLAP_BYTES = 4096;
/** The search for what a service has handed out is slow, so larger data is assumed to hold some. */
const MAX_SEARCHED_BYTES = 1024 * 1024;

export interface KeptFolder {
  readonly path: string;
  /** False if an earlier folder already held the same run. */
  readonly isNew: boolean;
}

interface Draft {
  /** The caller removes it if it is still there. */
  readonly path: string;
  readonly secrets: Secrets;
  /** Writes the files that depend on where the folder will be. */
  complete(destination: string): void;
  isSameAs(earlier: string): boolean;
}

/** Filters the folder, and returns the function that moves it into another one. See `moveEntries`. */
export function filterFolder(
  run: string,
  secrets: Secrets,
): (to: string, isWanted: (name: string) => boolean) => void {
  hideInRunFiles(run, secrets);
  withholdData(run, secrets);
  return (to, isWanted) => moveEntries(run, to, isWanted);
}

/** Moves a draft to the first free name of the series that starts with `first`, unless the series has the same run. */
export function keepFolder(draft: Draft, first: string): KeptFolder {
  const realFirst = join(realpathSync(dirname(first)), basename(first));
  for (let number = 1; ; number++) {
    const path = numbered(first, number);
    draft.complete(numbered(realFirst, number));
    filterFolder(draft.path, draft.secrets);
    try {
      if (!existsSync(path)) {
        moveEntry(draft.path, path);
        return { path, isNew: true };
      }
    } catch (error) {
      // Another command may have taken the name meanwhile.
      if (!existsSync(path)) return keepRaw(draft, path, error);
    }
    if (draft.isSameAs(path)) return { path, isNew: false };
  }
}

/** Keeps a raw folder that does not fit among the results, under a name that the caller does not remove. */
function keepRaw(draft: Draft, stored: string, cause: unknown): KeptFolder {
  if (!isDiskFull(cause) || !isInRawFolder(draft.path)) throw cause;
  const raw = createRawFolder({ hasOtherUsers: false });
  draft.complete(raw);
  filterFolder(draft.path, draft.secrets);
  renameSync(draft.path, raw);
  const failure = describeStorageFailure(cause, 'stored', { raw, stored });
  noteUnstored(new StorageError(`${failure}; the whole run stays in ${raw} for a day`, { cause }));
  return { path: raw, isNew: true };
}

/** Filters the records and the logs in place. */
export function hideInRunFiles(run: string, secrets: Secrets): void {
  for (const folder of [run, join(run, 'jobs'), ...subfoldersOf(join(run, 'nodes'))])
    for (const entry of entriesOf(folder)) {
      const file = join(folder, entry.name);
      const format = formatOf(file);
      if (format === undefined || !entry.isFile()) continue;
      if (readWholeLines(file).some((lines) => !hideInContents(lines, format, secrets).equals(lines)))
        storeFile(file, readWholeLines(file), { secrets });
    }
}

/** The files of the nodes and those that a command has written would be damaged by a change. If one holds a secret, it goes to the private cache. */
function withholdData(run: string, secrets: Secrets): void {
  const below = (folder: string): readonly string[] =>
    entriesOf(folder).flatMap((entry) =>
      entry.isDirectory() ? below(join(folder, entry.name)) : entry.isFile() ? join(folder, entry.name) : [],
    );
  const ofNodes = [join(run, 'nodes'), join(run, 'jobs')].flatMap(subfoldersOf).flatMap(subfoldersOf);
  const lines = [...ofNodes, join(run, 'written')]
    .flatMap(below)
    .filter((file) => holdsSecret(file, secrets))
    .map((file) => {
      const sha256 = hashOfFile(file);
      const copy = sha256 && saveBlob(file, sha256);
      rmSync(file);
      return `${withForwardSlashes(relative(run, file))}: ${copy ?? 'not kept'}\n`;
    });
  const heading =
    'These files may hold a secret, so they are in the cache of the machine that made the run:\n';
  if (lines.length > 0) storeFile(join(run, WITHHELD_FILE), heading + lines.join(''), { secrets });
}

function holdsSecret(file: string, secrets: Secrets): boolean {
  const piece = Buffer.allocUnsafe(PIECE_BYTES + OVERLAP_BYTES);
  let fd: number | undefined;
  try {
    fd = openSync(file, 'r');
    if (!secrets.issued.isEmpty && fstatSync(fd).size > MAX_SEARCHED_BYTES) return true;
    for (let at = 0, length; (length = readSync(fd, piece, 0, piece.length, at)) > 0; at += PIECE_BYTES) {
      const bytes = piece.subarray(0, length);
      if (secrets.occursIn(bytes.toString(secrets.isAscii ? 'latin1' : 'utf8'))) return true;
    }
    return false;
  } catch {
    return true;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

const subfoldersOf = (folder: string): readonly string[] =>
  entriesOf(folder).flatMap((entry) => (entry.isDirectory() ? join(folder, entry.name) : []));

/** Yields a file in pieces, of which none ends within a line. */
function* readWholeLines(file: string): Generator<Buffer> {
  let pending: Buffer[] = [];
  for (const chunk of readRunChunksSync(file))
    for (let at = 0; at < chunk.length; at += PIECE_BYTES) {
      const piece = chunk.subarray(at, at + PIECE_BYTES);
      const end = piece.lastIndexOf('\n') + 1;
      if (end > 0) {
        yield Buffer.concat([...pending, piece.subarray(0, end)]);
        pending = [];
      }
      // The reader reuses its buffer.
      if (end < piece.length) pending.push(Buffer.from(piece.subarray(end)));
    }
  if (pending.length > 0) yield Buffer.concat(pending);
}

/**
 * Moves what `from` holds into the folder `to`, the smallest files first. If something does not fit, it still stores all else
 * that does, leaves `from` complete, and throws the first error.
 */
function moveEntries(from: string, to: string, isWanted: (name: string) => boolean): void {
  const renamed: (readonly [from: string, to: string])[] = [];
  const errors: unknown[] = [];
  const move = (source: string, target: string, names: readonly string[]): void => {
    const entries = names.map((name) => {
      const stats = lstatSync(join(source, name));
      return { name, stats, size: stats.isDirectory() ? Number.MAX_VALUE : stats.size };
    });
    for (const { name, stats } of entries.sort((a, b) => a.size - b.size)) {
      const paths = [join(source, name), join(target, name)] as const;
      try {
        if (moveEntry(...paths) === 'renamed') renamed.push(paths);
      } catch (error) {
        errors.push(error);
        if (stats.isDirectory())
          attempt(() => {
            mkdirSync(paths[1], stats.mode);
            move(...paths, readdirSync(paths[0]));
          });
      }
    }
  };

  move(from, to, readdirSync(from).filter(isWanted));
  if (errors.length === 0) return;
  for (const [source, target] of renamed) attempt(() => renameSync(target, source));
  throw errors[0];
}

function attempt(step: () => void): void {
  try {
    step();
  } catch {
    // The failure that led here is the one to report.
  }
}

/** Like `renameSync`, also between file systems. There, it copies, and the caller removes `from`. */
function moveEntry(from: string, to: string): 'renamed' | 'copied' {
  try {
    renameSync(from, to);
    return 'renamed';
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
    const draft = join(to, '..', `.running-${process.pid}-${basename(to)}`);
    const filter = (path: string): boolean => {
      const stats = lstatSync(path);
      return stats.isFile() || stats.isDirectory() || stats.isSymbolicLink();
    };
    try {
      cpSync(from, draft, { recursive: true, verbatimSymlinks: true, preserveTimestamps: true, filter });
      renameSync(draft, to);
      return 'copied';
    } finally {
      rmSync(draft, { recursive: true, force: true });
    }
  }
}
