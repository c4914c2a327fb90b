/**
 * Decides whether `exec` ends with a *final run*: one more run of a seed, on the real files.
 *
 * The changes of a seed are never copied back, because they were made without the locks of other programs and with a
 * private `/tmp`. Only the command itself changes the user's files. The seed shows what it is going to do, so a run that
 * would do damage is not started.
 */
import { existsSync, lstatSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { freeBytes } from '../../../platform/os/free-space.ts';
import { fromBytePath, hashOfFile, type FileChange } from '../../../tracer/index.ts';

export type Obstacle =
  /** The command would fail halfway. */
  | { readonly kind: 'no space'; readonly path: string; readonly needed: number; readonly free: number }
  /** The user has given input, which a traced command does not get, as in `sort -o FILE < INPUT`. */
  | { readonly kind: 'emptied without input'; readonly path: string }
  /** A traced command cannot see other processes, so it would take their lock files for stale. */
  | { readonly kind: 'live lock file'; readonly path: string; readonly pid: number };

const LOCK_FILE_NAME = /(^|[._-])(pid|lock|lck)(file)?$/i;
const MAX_LOCK_FILE_BYTES = 1024;
const BLOCK_BYTES = 512;

export function isRealChange({ before, after, looksUnchanged }: FileChange): boolean {
  if (looksUnchanged !== true) return true;
  return hashOfFile(fromBytePath(before!.source)) !== hashOfFile(fromBytePath(after!.source));
}

export function findObstacle(changes: readonly FileChange[], lacksInput = false): Obstacle | undefined {
  const emptied = changes.find(
    ({ before, after }) => before?.kind === 'file' && before.size > 0 && after?.size === 0,
  );
  if (lacksInput && emptied !== undefined)
    return { kind: 'emptied without input', path: fromBytePath(emptied.path) };
  return changes.map(liveLockFile).find((obstacle) => obstacle !== undefined) ?? fullFileSystem(changes);
}

function liveLockFile({ path: bytes, before }: FileChange): Obstacle | undefined {
  const path = fromBytePath(bytes);
  if (before?.kind !== 'file' || before.size > MAX_LOCK_FILE_BYTES || !LOCK_FILE_NAME.test(basename(path)))
    return undefined;
  try {
    const pid = Number(/^\s*(\d+)(\s|$)/.exec(readFileSync(path, 'latin1'))?.[1]);
    // An earlier traced run leaves a low id, which may be that of a kernel thread. Those have no command line.
    return readFileSync(`/proc/${pid}/cmdline`).length > 0
      ? { kind: 'live lock file', path, pid }
      : undefined;
  } catch {
    return undefined;
  }
}

function fullFileSystem(changes: readonly FileChange[]): Obstacle | undefined {
  const counted = new Set<string>();
  const bytesOf = (file: FileChange['after']): number => {
    if (file?.kind !== 'file' || counted.has(file.key)) return 0;
    counted.add(file.key);
    const source = fromBytePath(file.source);
    return existsSync(source) ? lstatSync(source).blocks * BLOCK_BYTES : 0;
  };
  const growthByDevice = new Map<number, { readonly path: string; needed: number }>();
  for (const { path: bytes, before, after } of changes) {
    let path = dirname(fromBytePath(bytes));
    while (!existsSync(path)) path = dirname(path);
    const { dev } = statSync(path);
    const growth = growthByDevice.get(dev) ?? { path, needed: 0 };
    growth.needed += bytesOf(after) - bytesOf(before);
    growthByDevice.set(dev, growth);
  }
  for (const { path, needed } of growthByDevice.values()) {
    const free = freeBytes(path);
    if (needed > free) return { kind: 'no space', path, needed, free };
  }
  return undefined;
}
