/** Finds what a replay must see differently from the present files, in order to start from the recorded state. */
import { lstatSync, readdirSync, type BigIntStats } from 'node:fs';
import { dirname, join } from 'node:path';
import { findBlob, hashOfFile, type Timespec } from '../../../tracer/index.ts';
import { locateProject } from '../project.ts';
import { readSurroundings } from '../surroundings.ts';
import { isProgramFile } from './program-files.ts';
import { readRecordedFiles, targetOf, readListedAncestors, type RecordedFile } from './recorded-files.ts';

export type Difference = { readonly path: string } & (
  | { readonly kind: 'hide' | 'unlist' }
  /** The recording has read other contents, which are not in this machine's cache. */
  | { readonly kind: 'lost' }
  | { readonly kind: 'backdate'; readonly modified: Timespec }
  /** A regular file without `blob` was never read, so only its size matters. */
  | { readonly kind: 'restore'; readonly file: RecordedFile; readonly blob?: string | undefined }
);

/**
 * Paths are those of the project's present place, and a folder comes before its entries. Once a program has changed, it
 * may need files that the recording lacked, so further programs and folders stay visible, and no contents are invented.
 */
export function differencesFromRecording(recording: string): Difference[] {
  const root = projectRootOf(recording);
  const files = new Map([
    ...readRecordedFiles(recording, root),
    ...(readListedAncestors(recording, root) ?? []),
  ]);
  const hasChangedProgram = [...files].some(
    ([path, { isProgram, sha256 }]) =>
      isProgram && sha256 !== undefined && (hashOfFile(path) ?? sha256) !== sha256,
  );
  for (const [folder, { entries = [] }] of [...files])
    for (const [name, kind] of hasChangedProgram ? [] : entries)
      if (!files.has(join(folder, name)) && name !== '__pycache__')
        files.set(join(folder, name), { kind, size: 0, target: '.' });
  const restoredFolders = new Set<string>();
  const mayBeNeeded = (path: string, now = statusOf(path)): boolean =>
    hasChangedProgram && now !== undefined && (now.isFile() ? isProgramFile(path, path) : true);

  function compare(path: string, file: RecordedFile): Difference[] {
    const now = restoredFolders.has(dirname(path)) ? undefined : statusOf(path);
    const { kind, modified, entries, sha256, isProgram, wasWritten } = file;
    if (kind === undefined)
      return now && (wasWritten || !mayBeNeeded(path, now)) ? [{ path, kind: 'hide' }] : [];
    if (now !== undefined && isAsRecorded(path, file, now)) {
      const names = new Set(entries?.map(([name]) => name));
      const added = (entries === undefined ? [] : namesIn(path)).filter((name) => !names.has(name));
      // Python would take its bytecode for out of date, and `make` would not build a changed program.
      const keepsTime = path.endsWith('.py') || (hasChangedProgram && isProgram);
      const isTouched =
        modified && BigInt(modified[0]) * 1_000_000_000n + BigInt(modified[1]) !== now.mtimeNs;
      return [
        ...(isTouched && !keepsTime ? [{ path, kind: 'backdate', modified } as const] : []),
        ...added
          .map((name) => ({ path: join(path, name), kind: 'unlist' }) as const)
          .filter((one) => !mayBeNeeded(one.path)),
      ];
    }
    if (kind === 'folder') restoredFolders.add(path);
    if (kind === 'folder' || (kind === 'link' && file.target !== undefined && !mayBeNeeded(path, now)))
      return [{ path, kind: 'restore', file }];
    if (kind !== 'file' || isProgram) return [];
    const blob = sha256 === undefined ? undefined : findBlob(sha256);
    const isKnown = sha256 === undefined ? file.size !== undefined && !hasChangedProgram : blob !== undefined;
    if (isKnown) return [{ path, kind: 'restore', file, blob }];
    return sha256 === undefined ? [] : [{ path, kind: 'lost' }];
  }

  return [...files]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .flatMap(([path, file]) => compare(path, file));
}

/** Returns the paths of the files whose recorded contents a replay gets instead of the present ones. */
export function restoredFiles(recording: string): readonly string[] {
  return differencesFromRecording(recording).flatMap((one) =>
    one.kind === 'restore' && one.blob ? [one.path] : [],
  );
}

/** Returns the paths of the data files that differ from the recording, and that a replay cannot restore. */
export function unrestoredFiles(recording: string): readonly string[] {
  return differencesFromRecording(recording).flatMap(({ kind, path }) => (kind === 'lost' ? path : []));
}

/** Returns whether a seed has listed folders above its project, whose entries a replay here cannot restore. */
export const lacksAncestors = (recording: string): boolean =>
  readListedAncestors(recording, projectRootOf(recording)) === undefined;

function projectRootOf(recording: string): string | undefined {
  const project = readSurroundings(recording)?.project;
  return project && locateProject(project, recording);
}

function isAsRecorded(
  path: string,
  { kind, mode, size, sha256, target }: RecordedFile,
  now: BigIntStats,
): boolean {
  // Of a file that was only listed, nothing but the name is known.
  if (mode === undefined) return true;
  if (kind === 'link') return targetOf(path) === target;
  if (kind !== 'file') return kind !== 'folder' || now.isDirectory();
  if (!now.isFile() || Number(now.size) !== size) return false;
  return sha256 === undefined || hashOfFile(path) === sha256;
}

function statusOf(path: string): BigIntStats | undefined {
  try {
    return lstatSync(path, { bigint: true, throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
