/** Reads and writes what a fault can interrupt in a run: each node's file operations, and its kinds of send. */
import { existsSync, readFileSync } from 'node:fs';
import type { FileTraces } from '../../nemesis/moments/file-trace.ts';
import type { RunFolder } from './run-folder.ts';
import type { SendKind } from '../../nemesis/moments/sends.ts';
import { storeFile } from './writer/files.ts';

export function writeFileOperations(folder: RunFolder, traces: FileTraces): void {
  if (Object.keys(traces).length > 0) storeFile(folder.fileOperations, `${JSON.stringify(traces)}\n`);
}

/** Returns no nodes if the run did not trace file operations. */
export function readFileOperations(folder: RunFolder): FileTraces {
  if (!existsSync(folder.fileOperations)) return {};
  return JSON.parse(readFileSync(folder.fileOperations, 'utf8')) as FileTraces;
}

export function writeSendKinds(folder: RunFolder, kinds: readonly SendKind[] | undefined): void {
  if (kinds !== undefined) storeFile(folder.sends, `${JSON.stringify(kinds)}\n`);
}

export function readSendKinds({ sends }: RunFolder): readonly SendKind[] | undefined {
  if (!existsSync(sends)) return undefined;
  // A name with a hidden secret becomes a pattern, so that a search can still aim at the request.
  const kinds = JSON.parse(readFileSync(sends, 'utf8')) as SendKind[];
  return kinds.map((kind) => ({ ...kind, name: kind.name.replace(/\*\*\*.*/, '*') }));
}
