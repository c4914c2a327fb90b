/** Chooses the heap of a worker thread for a history that may not fit in that of the main thread. */
import { statSync } from 'node:fs';
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { clientReports } from '../../../history/client-reports.ts';
import { findHistoryInFolder } from '../../../history/find.ts';

/** Worst-case heap bytes per byte of history, reached when there are few operations per key. */
const HEAP_PER_HISTORY_BYTE = 5;
/** Heap bytes per byte of history that are needed to explain a violation whose proof includes every operation. */
const HEAP_PER_EXPLAINED_BYTE = 30;
/** The typical compression ratio of a history. */
const COMPRESSION_RATIO = 8;
/** The fraction of the machine's memory to use at most. */
const MAX_MEMORY_SHARE = 0.75;

/**
 * Returns the heap size in MB for a history of `bytes`, or undefined if the current limit suffices or cannot be raised.
 */
export function requiredHeapMb(bytes: number, limit: number, memory: number): number | undefined {
  const maxBytes = MAX_MEMORY_SHARE * memory;
  return HEAP_PER_HISTORY_BYTE * bytes > limit && maxBytes > 1.1 * limit
    ? Math.round(maxBytes / 2 ** 20)
    : undefined;
}

/**
 * Returns the heap size in MB for the check of `files`, or undefined if they fit in any case. Keeps a limit that the user has set.
 * A full heap aborts the main thread, whereas a worker leaves the verdict that it has reached.
 */
export function chooseWorkerHeapMb(files: readonly string[]): number | undefined {
  const isSet = [...process.execArgv, process.env['NODE_OPTIONS'] ?? ''].some((text) =>
    /max[-_]old[-_]space[-_]size/.test(text),
  );
  const bytes = files.reduce((max, file) => Math.max(max, estimateHistoryBytes(file)), 0);
  const limit = getHeapStatistics().heap_size_limit;
  if (HEAP_PER_EXPLAINED_BYTE * bytes <= limit) return undefined;

  // The container's memory limit. Without a limit, Node returns 0 or a value above the physical memory.
  const allowed = process.constrainedMemory() || Infinity;
  const larger = isSet ? undefined : requiredHeapMb(bytes, limit, Math.min(totalmem(), allowed));
  return larger ?? limit / 2 ** 20;
}

function estimateHistoryBytes(path: string): number {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found?.isDirectory()) {
    const history = findHistoryInFolder(path);
    if (history === path)
      return clientReports(path).reduce((sum, part) => sum + estimateHistoryBytes(part), 0);
    return history === undefined ? 0 : estimateHistoryBytes(history);
  }
  return (found?.size ?? 0) * (/\.(?:gz|zst)$/.test(path) ? COMPRESSION_RATIO : 1);
}
