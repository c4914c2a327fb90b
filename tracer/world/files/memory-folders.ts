/**
 * Keeps data folders in memory during a run. A new file system numbers and lists its files in the same way every time,
 * which a disk's does not.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, openSync } from 'node:fs';
import type { World } from '../world.ts';

/** The capacity of one folder. */
const FOLDER_CAPACITY = '4g';

export class MemoryFolders {
  /** The path of each covered folder, and a path that still leads to the original. */
  readonly #folders = new Map<string, string>();

  /** Where nothing can be mounted, the copy lies in the run's private folder. */
  add(folder: string, { mounts, isolation, fileStatus }: World): void {
    const original = `/proc/${process.pid}/fd/${openSync(mounts.realPath(folder), 'r')}/.`;
    const copy = mounts.mountEmpty(folder, 0o755, `,size=${FOLDER_CAPACITY}`);
    cpSync(original, copy, { recursive: true, verbatimSymlinks: true });
    this.#folders.set(copy, original);
    if (!isolation.mounts) fileStatus.inodeNumbers.addFolder(copy);
  }

  /** Call after all programs have ended. */
  writeBack(): void {
    const copy = 'find "$1" -mindepth 1 -delete && cp -a --sparse=always "$0/." "$1"';
    for (const [folder, original] of this.#folders)
      spawnSync('sh', ['-c', copy, folder, original], { stdio: 'inherit' });
  }
}
