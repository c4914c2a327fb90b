/**
 * System calls that create, rename and remove directory entries. On a node's disk, a fault can start at each of these
 * calls, and a power loss may undo them.
 */
import { errno } from '../kernel/libc.ts';
import { PASS } from '../world/thread.ts';
import { step, type Family, type Handler } from './handler.ts';
import { placeOf, type PathArgument } from './paths.ts';

const RENAME_EXCHANGE = 2;
const FIRST = { path: 0 } as const;
const FIRST_AT = { folder: 0, path: 1 } as const;
const SECOND_AT = { folder: 2, path: 3 } as const;

const creating = (argument: PathArgument): Handler =>
  step((thread, world) => {
    const place = placeOf(thread, world, argument);
    if (place === undefined || place.disk.stat(place.file) !== undefined) return PASS;
    const { disk, file } = place;
    return disk.operate({ operation: 'create', file }, () => disk.create(file, () => thread.execute()));
  });

const removing = (argument: PathArgument): Handler =>
  step((thread, world) => {
    const place = placeOf(thread, world, argument);
    if (place?.disk.stat(place.file) === undefined || place.file === '.') return PASS;
    const { disk, file } = place;
    return disk.operate({ operation: 'remove', file }, () => disk.remove(file, () => thread.execute()));
  });

const renaming = (source: PathArgument, target: PathArgument, flagsAt?: number): Handler =>
  step((thread, world) => {
    const [from, to] = [placeOf(thread, world, source), placeOf(thread, world, target)];
    // A node's disk is a separate mount, so the kernel refuses a rename into or out of the disk.
    if (from?.disk.stat(from.file) === undefined || from.disk !== to?.disk) return PASS;
    if (flagsAt !== undefined && (thread.int(flagsAt) & RENAME_EXCHANGE) !== 0) return -errno.EINVAL;
    const { disk, file } = from;
    return disk.operate({ operation: 'rename', file, to: to.file }, () =>
      disk.rename(file, to.file, () => thread.execute()),
    );
  });

export const nameCalls: Family = {
  'mkdir mknod': creating(FIRST),
  'mkdirat mknodat': creating(FIRST_AT),
  'link symlink': creating({ path: 1 }),
  linkat: creating(SECOND_AT),
  symlinkat: creating({ folder: 1, path: 2 }),
  'unlink rmdir': removing(FIRST),
  unlinkat: removing(FIRST_AT),
  rename: renaming(FIRST, { path: 1 }),
  renameat: renaming(FIRST_AT, SECOND_AT),
  renameat2: renaming(FIRST_AT, SECOND_AT, 4),
};
