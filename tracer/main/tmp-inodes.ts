/**
 * Keeps the inode numbers of new files in `/tmp` independent of the machine. Each entry of the machine's `/tmp` has used
 * one number for its mount point (`isolation.ts`), and programs such as Git write these numbers to files.
 */
import { constants, fstatSync } from 'node:fs';
import { MAX_TMP_ENTRIES } from './isolation.ts';
import { sys } from '../kernel/libc.ts';
import type { World } from '../world/world.ts';

/** Leaves room for the entries that a run needs beyond the maximum. */
const LAST_RESERVED_INODE = MAX_TMP_ENTRIES + 24;
const TMP_PATH = Buffer.from('/tmp\0');
const UNNAMED_FILE = 0x400000 | constants.O_DIRECTORY | constants.O_WRONLY;

const worldsWithReservedInodes = new WeakSet<World>();

/** Call before a program may create a file. This takes a few ms, which a run that creates none is spared. */
export function reserveTmpInodes(world: World): void {
  if (!world.isolation.mounts || world.view !== undefined || worldsWithReservedInodes.has(world)) return;
  worldsWithReservedInodes.add(world);
  const fd = sys.openat(0, TMP_PATH, UNNAMED_FILE);
  if (fd < 0) return;
  const { ino } = fstatSync(fd);
  sys.close(fd);
  for (let used = ino; used < LAST_RESERVED_INODE; used++) sys.close(sys.openat(0, TMP_PATH, UNNAMED_FILE));
}
