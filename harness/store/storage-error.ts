/** Explains why a run could not be recorded or stored: which disk is at fault, and where the run is now. */
import { statfsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { formatPath } from '../../platform/text/paths.ts';
import { shellWord } from '../../platform/text/shell-words.ts';

/** Its message is complete, so that it is printed as it is. */
export class StorageError extends Error {
  static readonly code = 'FAULTLINE_STORAGE';
  readonly code = StorageError.code;
}

interface Folders {
  readonly raw: string;
  readonly stored: string;
}

export function isDiskFull(error: unknown): boolean {
  return (
    error instanceof Error &&
    !(error instanceof StorageError) &&
    (['ENOSPC', 'EDQUOT'].includes(String((error as NodeJS.ErrnoException).code)) || isDiskFull(error.cause))
  );
}

/** The first failure to store something that this command has put off. */
let unstored: Error | undefined;

/** A command must print its verdict even if it cannot store everything. It then reports `error` last. */
export const noteUnstored = (error: Error): void => void (unstored ??= error);
export const hasUnstored = (): boolean => unstored !== undefined;

export function takeUnstored(): Error | undefined {
  const error = unstored;
  unstored = undefined;
  return error;
}

/** Notes the error of a full disk, and throws any other again. */
export function putOffFullDisk(error: unknown): undefined {
  if (!isDiskFull(error) && (error as StorageError | undefined)?.code !== StorageError.code) throw error;
  noteUnstored(error as Error);
}

/** Returns undefined if `store` has filled the disk. */
export function unlessDiskFull<Result>(store: () => Result): Result | undefined {
  try {
    return store();
  } catch (error) {
    return putOffFullDisk(error);
  }
}

export function rawDiskRemedy(): string {
  const reachable = process.getuid?.() === 0 ? ', which other users can enter' : '';
  return `set XDG_CACHE_HOME to a folder on another disk${reachable}`;
}

/** A failed write does not name its file, so the disk with less room is the full one. */
export function fullDiskOf({ raw, stored }: Folders): keyof Folders {
  const room = (folder: string): number => {
    const { bavail, bsize, files, ffree } = statfsSync(folder);
    return files > 0 && ffree === 0 ? 0 : bavail * bsize;
  };
  return room(raw) <= room(stored) ? 'raw' : 'stored';
}

/** `disk` is the one that was being written. */
export function describeStorageFailure(error: unknown, disk: keyof Folders, folders: Folders): string {
  const { raw, stored } = folders;
  if (!isDiskFull(error)) return `cannot store the run in ${formatPath(stored)}: ${(error as Error).message}`;

  const isShared = statSync(raw).dev === statSync(stored, { throwIfNoEntry: false })?.dev;
  const places = { raw: `${dirname(raw)}, where a run is recorded`, stored: formatPath(dirname(stored)) };
  const remedies = { raw: rawDiskRemedy(), stored: 'choose another place for the results with --out' };
  const remedy = isShared ? `${remedies.stored} and ${remedies.raw}` : remedies[disk];
  return `no space left on the disk of ${places[disk]}; free some space, or ${remedy}`;
}

export function describeKeptRun({ raw, stored }: Folders, isFiltered: boolean): string {
  return isFiltered
    ? `the whole run stays in ${raw} for a day; to complete its folder: cp -R ${shellWord(`${raw}/.`)} ${shellWord(formatPath(stored))}`
    : `the whole run stays in ${raw} for a day, and may hold secrets there`;
}
