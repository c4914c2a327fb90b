/** Reads and writes `file-operations.json`, the file operations of each node of a run. */
import { existsSync, readFileSync } from 'node:fs';
import type { FileTraces } from '../../nemesis/moments/file-trace.ts';
import type { RunFolder } from './run-folder.ts';

export function writeFileOperations(folder: RunFolder, traces: FileTraces): void {
  if (Object.keys(traces).length > 0) folder.write(folder.fileOperations, `${JSON.stringify(traces)}\n`);
}

/** Returns no nodes if the run did not trace file operations. */
export function readFileOperations(folder: RunFolder): FileTraces {
  if (!existsSync(folder.fileOperations)) return {};
  return JSON.parse(readFileSync(folder.fileOperations, 'utf8')) as FileTraces;
}
