/** A private cache of the contents of files, by their hash. It is outside the results, which may be uploaded. */
import {
  chmodSync,
  constants,
  copyFileSync,
  existsSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { userCacheFolder } from '../../../platform/os/cache-folder.ts';
import { makeFolder } from '../../../platform/os/make-folder.ts';
import { hashOfFile } from '../inputs.ts';

/** Files are removed when no recording has needed them for this long, and the oldest ones above the size. */
const LIMITS = { ms: 30 * 86_400_000, bytes: 2 * 1024 ** 3 } as const;

/** The cache is pruned at most this often, in ms. The time of this file is that of the last pruning. */
const PRUNE_INTERVAL = 600_000;
const PRUNED_FILE = 'pruned';

export function blobFolder(): string {
  return join(userCacheFolder(), 'faultline', 'files');
}

/** Returns the path of the contents with this hash, if the cache has them. */
export function findBlob(sha256: string, folder = blobFolder()): string | undefined {
  try {
    const path = join(folder, sha256);
    utimesSync(path, new Date(), new Date());
    return path;
  } catch {
    return undefined;
  }
}

/** Copies a file into the cache, and returns its path there. Returns undefined if that fails. */
export function saveBlob(file: string, sha256: string, folder = blobFolder()): string | undefined {
  const known = findBlob(sha256, folder);
  if (known !== undefined) return known;
  let partial: string | undefined;
  try {
    const path = join(folder, sha256);
    makeFolder(folder, 0o700);
    prune(folder);
    copyFileSync(file, (partial = `${path}.${process.pid}`), constants.COPYFILE_FICLONE);
    chmodSync(partial, 0o600);
    if (hashOfFile(partial) === sha256) renameSync(partial, path);
    return existsSync(path) ? path : undefined;
  } catch {
    return undefined;
  } finally {
    if (partial !== undefined && existsSync(partial)) rmSync(partial);
  }
}

function prune(folder: string): void {
  const marker = join(folder, PRUNED_FILE);
  if (Date.now() - (statSync(marker, { throwIfNoEntry: false })?.mtimeMs ?? 0) < PRUNE_INTERVAL) return;
  writeFileSync(marker, '');
  const blobs = readdirSync(folder).flatMap((name) => {
    const stats = statSync(join(folder, name), { throwIfNoEntry: false });
    return stats === undefined ? [] : [{ name, size: stats.size, usedAt: stats.mtimeMs }];
  });
  let total = 0;
  for (const { name, size, usedAt } of blobs.sort((a, b) => b.usedAt - a.usedAt))
    if ((total += size) > LIMITS.bytes || usedAt < Date.now() - LIMITS.ms)
      rmSync(join(folder, name), { force: true });
}
