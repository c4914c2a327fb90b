/** Translates the paths of programs that run from images, which have their own root and see disks through bind mounts. */
import { readlinkSync, realpathSync } from 'node:fs';
import type { MountPoint } from '../../../platform/sandbox/container/container-files.ts';
import { isBelow, resolveBelow } from '../../../platform/sandbox/container/paths.ts';

export class ContainerPaths {
  /** The mounts below each container's root, latest first. */
  readonly #mounts = new Map<string, readonly MountPoint[]>();

  set(root: string, mounts: readonly MountPoint[]): void {
    this.#mounts.set(root, mounts.toReversed());
  }

  /** Returns the real path of a folder that `pathOf` has returned for thread `tid`. */
  realFolder(folder: string, tid: number | undefined): string {
    const root = tid === undefined || this.#mounts.size === 0 ? '/' : readlinkSync(`/proc/${tid}/root`);
    if (!this.#mounts.has(root)) return realpathSync.native(folder);
    const cwd = `/proc/${tid}/cwd`;
    const path = isBelow(folder, cwd) ? readlinkSync(cwd) + folder.slice(cwd.length) : folder;
    // A path that was relative already starts with the root.
    return resolveBelow(root, isBelow(path, root) ? path.slice(root.length) : path);
  }

  /** Returns the path of the same file outside any container. */
  sourceOf(path: string): string {
    for (const [root, mounts] of this.#mounts) {
      const mount = isBelow(path, root) ? mounts.find((one) => isBelow(path, one.path)) : undefined;
      if (mount?.source) return mount.source + path.slice(mount.path.length);
    }
    return path;
  }
}
