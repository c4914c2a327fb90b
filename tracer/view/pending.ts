/** Selects the changes of a run that are to be made to the user's files. */
import { closeSync, openSync, readSync } from 'node:fs';
import { dirname } from 'node:path';
import {
  bytesOf,
  isSameTime,
  type BytePath,
  type FileChange,
  type LocatedFile,
} from '../client/files/protocol.ts';
import { extendedAttributesOf, statusOf } from './native.ts';

const CHUNK_BYTES = 1 << 20;

export interface PendingChange extends FileChange {
  /** Whether `after` has the contents of `origin`. */
  readonly hasOldContents: boolean;
}

/** `conflicts` are the changes to files that someone else has changed after `since`, in ms since 1970. */
export function selectChanges(
  changes: readonly FileChange[],
  since: number,
): { pending: PendingChange[]; conflicts: FileChange[] } {
  const [pending, conflicts]: [PendingChange[], FileChange[]] = [[], []];
  const folders = new Map<BytePath, 'blocked' | 'new'>();
  for (const change of changes) {
    const { path, before, after } = change;
    const parent = folders.get(dirname(path));
    const origin = change.origin && isIntact(change.origin, since) ? change.origin : undefined;
    const hasOldContents = origin !== undefined && hasSameContents(origin, after!);
    const isSameFile =
      before?.kind === 'folder' ? after?.kind === 'folder' : before?.key === change.origin?.key;
    // Opening a file for writing makes a copy, even if nothing is written.
    const mayBeUnchanged = before && after && isSameFile && (origin === undefined || hasOldContents);
    if (mayBeUnchanged && hasSameAttributes(before, after)) continue;
    const now = parent === 'new' ? undefined : statusOf(path);
    if (now === undefined && after === undefined) continue;
    // Another command may have put the same file into a cache.
    const isThere = before === undefined && now?.kind === 'file' && after?.kind === 'file';
    if (isThere && hasSameContents(now, after)) continue;
    if (parent === 'blocked' || !isAsSeen(change, now, since)) {
      folders.set(path, 'blocked');
      conflicts.push(change);
      continue;
    }
    if (after?.kind === 'folder' && now?.kind !== 'folder') folders.set(path, 'new');
    const model = origin === undefined ? (isSameFile ? now : undefined) : statusOf(origin.source);
    pending.push({ path, before: now, after: after && withRealOwner(after, model), origin, hasOldContents });
  }
  return { pending, conflicts };
}

/** An ordinary user's sandbox knows only one group, so a file keeps that of `model`, or gets that of its folder. */
function withRealOwner(file: LocatedFile, model: LocatedFile | undefined): LocatedFile {
  if (process.getuid!() === 0 || file.group !== process.getgid!()) return file;
  return { ...file, group: model?.group ?? -1 };
}

function isAsSeen({ before, after }: FileChange, now: LocatedFile | undefined, since: number): boolean {
  if (before === undefined) return now === undefined || (now.kind === 'folder' && after?.kind === 'folder');
  return before.kind === 'folder' ? now?.kind === 'folder' : isIntact(before, since);
}

function isIntact({ source, key, size, changed }: LocatedFile, since: number): boolean {
  const now = statusOf(source);
  const isOld = changed[0] * 1000 + changed[1] / 1e6 < since;
  return isOld && now?.key === key && now.size === size && isSameTime(now.changed, changed);
}

export function hasSameAttributes(one: LocatedFile, other: LocatedFile): boolean {
  const textOf = ({ source, mode, user, group, kind, size, modified }: LocatedFile): string =>
    JSON.stringify([
      [mode, modified, kind === 'file' && size],
      // The copies of an ordinary user are all the user's own.
      process.getuid!() === 0 && [user, group],
      [...extendedAttributesOf(source)],
    ]);
  return textOf(one) === textOf(other);
}

function hasSameContents(one: LocatedFile, other: LocatedFile): boolean {
  if (one.kind !== 'file' || one.size !== other.size) return one.kind !== 'file';
  const [first, second] = [one, other].map(({ source }) => readChunks(source));
  try {
    for (const chunk of first!)
      if (!chunk.equals((second!.next().value as Buffer | undefined) ?? Buffer.of())) return false;
    return true;
  } catch {
    // The user may be allowed to write the file, but not to read it.
    return false;
  } finally {
    second!.return(undefined);
  }
}

/** Each chunk is valid until the next one is read. */
export function* readChunks(path: BytePath): Generator<Buffer, void> {
  const [fd, buffer] = [openSync(bytesOf(path), 'r'), Buffer.allocUnsafe(CHUNK_BYTES)];
  try {
    for (let length; (length = readSync(fd, buffer)) > 0;) yield buffer.subarray(0, length);
  } finally {
    closeSync(fd);
  }
}
