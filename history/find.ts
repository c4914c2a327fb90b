/** Locates the history file, given a folder or a neighboring file. */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { clientReports, reportFolderOf } from './client-reports.ts';
import { NoHistoryError } from './malformed.ts';

/** File names in order of preference. Later files are derived from earlier ones or contain less information. */
const HISTORY_FILE_NAMES = [
  'history.jsonl',
  'history.edn',
  'history.json',
  'history.txt',
  'history.csv',
  'jepsen.log',
  'operations.json',
];
const COMPRESSION_SUFFIXES = ['', '.gz', '.zst'];
/** Jepsen's binary test files. A text history is stored next to them. */
const JEPSEN_BINARY_FILE = /^test\.(jepsen|fressian)$/;

/**
 * Resolves `path` to a history. Accepts a history file, a run folder, an etcd robustness report folder, a Jepsen store
 * folder or its `test.jepsen`, or `-` for standard input. Throws `NoHistoryError`.
 */
export function resolveHistoryPath(path: string): string {
  if (path === '-') return '/dev/stdin';
  if (!existsSync(path)) throw new NoHistoryError(`no history at ${path}: expected a run folder or a file`);
  if (statSync(path).isDirectory()) {
    const found = requireHistoryInFolder(path, 'expected a run folder or a file');
    return found === path ? path : resolveHistoryPath(found);
  }
  const report = reportFolderOf(path);
  if (report !== undefined) {
    const count = clientReports(report).length;
    throw new NoHistoryError(
      `${path} holds the operations of only one of ${count} clients, and its reads see the others’ writes; pass the folder that contains them all, ${report}`,
    );
  }
  if (!JEPSEN_BINARY_FILE.test(basename(path))) return path;
  return requireHistoryInFolder(dirname(path), `expected one beside ${basename(path)}, which is binary`);
}

/** Returns the history file in `folder`, the folder itself if it holds per-client files, or undefined. */
export function findHistoryInFolder(folder: string): string | undefined {
  const found = HISTORY_FILE_NAMES.flatMap((name) =>
    COMPRESSION_SUFFIXES.map((packed) => join(folder, name + packed)),
  ).find(existsSync);
  return found ?? (clientReports(folder).length > 0 ? folder : undefined);
}

function requireHistoryInFolder(folder: string, expected: string): string {
  const found = findHistoryInFolder(folder);
  // Refuse a named pipe or a device that was found in a folder, because reading it could block forever.
  if (found !== undefined && found !== folder && !statSync(found).isFile() && !statSync(found).isDirectory())
    throw new NoHistoryError(`${found} is not a regular file`);
  if (found !== undefined) return found;
  throw new NoHistoryError(
    `no history at ${folder}: ${expected} (${HISTORY_FILE_NAMES.join(', ')}, optionally compressed)`,
  );
}
