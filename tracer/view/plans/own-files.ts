/** Tells the files that belong to a run of a plan from those of the user. */
import { readdirSync, realpathSync } from 'node:fs';
import { isBelow } from '../../../platform/sandbox/container/paths.ts';
import type { World } from '../../world/world.ts';

/** Call before the first program starts. The returned function takes a path without symbolic links. */
export function ownFileTest(
  { folder, mounts, isolation }: World,
  runFolders: readonly string[],
): (path: string) => boolean {
  const hasOwnMemory = isolation.mounts && readdirSync('/dev/shm').length === 0;
  const fixed = ['/proc', '/sys', realpathSync(folder), ...runFolders, ...(hasOwnMemory ? ['/dev/shm'] : [])];
  // Without mounts, the run's entries of `/tmp` really lie in `folder`.
  const sharedInTmp = isolation.mounts ? new Set(readdirSync('/tmp')) : undefined;
  return (path) =>
    fixed.some((own) => isBelow(path, own)) ||
    mounts.emptied.some((own) => isBelow(path, own)) ||
    (path.startsWith('/tmp/') && sharedInTmp?.has(path.split('/')[2]!) === false);
}
