/** Writes into the store what a command has changed, and what it has seen of the user's files. */
import { chmodSync, writeFileSync } from 'node:fs';
import {
  bytesOf,
  CHANGES_FILE,
  OBSERVATIONS_FILE,
  type BytePath,
  type FileChange,
  type Observation,
} from '../client/files/protocol.ts';
import type { FileView } from './file-view.ts';
import { joinPath } from './folder.ts';
import { describe, extendedAttributesOf, kindOfType, listFolder, statusOf, type Status } from './native.ts';

/** The files of the system, which a replay does not restore. */
const SYSTEM_FOLDER = /^\/(dev|etc|run|s?bin|lib\w*|usr\/(?!src|local)[^/]+|usr\/local\/(?!src)[^/]+)(\/|$)/;

/** Call after all programs have ended. */
export function writeReport(view: FileView): void {
  const write = (name: string, value: unknown): void =>
    writeFileSync(bytesOf(`${view.store}/${name}`), JSON.stringify(value));
  write(CHANGES_FILE, changesOf(view));
  write(OBSERVATIONS_FILE, observationsOf(view));
}

/** A folder comes before its entries. */
function changesOf({ copies, tree }: FileView): FileChange[] {
  const after = new Map<BytePath, Status>();
  const modesByKey = new Map<string, number>();
  const examine = (source: BytePath): Status => {
    const status = statusOf(tree.shortcuts.shorten(source))!;
    if (!modesByKey.has(status.key)) modesByKey.set(status.key, status.mode);
    // The harness must be able to read and remove whatever the command has left.
    const access = status.kind === 'folder' ? 0o700 : 0o400;
    if ((status.mode & access) !== access) chmodSync(bytesOf(status.source), status.mode | access);
    return { ...status, source, mode: modesByKey.get(status.key)! };
  };
  const addEntries = (path: BytePath, copy: BytePath): void => {
    for (const name of listFolder(tree.shortcuts.shorten(copy)).keys()) {
      const status = examine(`${copy}/${name}`);
      after.set(joinPath(path, name), status);
      if (status.kind === 'folder') addEntries(joinPath(path, name), status.source);
    }
  };
  for (const [path, { original, separateCopy }] of tree.originalFolders) {
    if (original === undefined || separateCopy === undefined) continue;
    const status = examine(separateCopy);
    if (copies.before.has(path)) after.set(path, status);
    addEntries(path, separateCopy);
  }
  return [...new Set([...copies.before.keys(), ...after.keys()])].sort().flatMap((path) => {
    const old = copies.before.get(path);
    const now = after.get(path);
    const origin = copies.byCopy.get(now?.key ?? '')?.original;
    const change = {
      path,
      before: old && describe(old),
      after: now && describe(now),
      origin: origin && describe(origin),
      looksUnchanged: old && now && origin?.key === old.key && attributesOf(old) === attributesOf(now),
    };
    return old === undefined && now === undefined ? [] : [change];
  });
}

function attributesOf({ source, mode, user, group, size, modified }: Status): string {
  // The copies of an ordinary user are all the user's own.
  const owner = process.getuid!() === 0 && [user, group];
  return JSON.stringify([mode, size, modified, owner, [...extendedAttributesOf(source)]]);
}

function observationsOf({ copies, tree }: FileView): Observation[] {
  return [...tree.originalFolders].flatMap(([path, folder]) => {
    if (SYSTEM_FOLDER.test(path)) return [];
    return [...folder.seen].map(([name, status]): Observation => {
      const listed = tree.originalFolders.get(joinPath(path, name))?.originalEntries;
      return {
        path: joinPath(path, name),
        file: status && describe(status),
        wasRead: copies.read.has(status?.key ?? '') || undefined,
        entries: listed && [...listed].map(([entry, { type }]) => [entry, kindOfType(type)] as const),
      };
    });
  });
}
