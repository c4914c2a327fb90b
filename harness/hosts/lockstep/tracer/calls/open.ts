/** Opening files and reading their status. */
import { constants, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { STAT_SIZE, STATFS_SIZE } from '../world/file-status.ts';
import { errno } from '../kernel/libc.ts';
import { MISSING, REAL, systemFile } from '../world/system-files.ts';
import { PASS, type Outcome, type Task, type Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import { resize } from './durability.ts';
import { quiet, type Family, type Handler } from './handler.ts';
import { normalized, pathOf, type PathArgument } from './paths.ts';

const { O_CREAT, O_TRUNC, O_EXCL, O_WRONLY, O_RDWR, O_DIRECT } = constants;

function opening(argument: PathArgument, flagsAt: 1 | 2 | undefined): Handler {
  const flagsOf = (thread: Thread): number =>
    flagsAt === undefined ? O_CREAT | O_TRUNC | O_WRONLY : thread.int(flagsAt);
  return {
    isQuiet: (thread) => (flagsOf(thread) & (O_CREAT | O_TRUNC)) === 0,
    handle(thread, world) {
      const flags = flagsOf(thread);
      const path = pathOf(thread, argument);
      const contents =
        (flags & (O_WRONLY | O_RDWR)) === 0 ? systemFile(normalized(path, thread), thread, world) : REAL;
      if (contents !== REAL)
        return contents === MISSING ? -errno.ENOENT : substitute(thread, world, argument, contents);
      // File systems in memory refuse O_DIRECT on older kernels.
      const changes =
        flagsAt !== undefined && (flags & O_DIRECT) !== 0 ? { [flagsAt]: flags & ~O_DIRECT } : undefined;
      const execute = (): number => thread.execute(changes);
      return (
        (thread.isDriver ? undefined : change(world, thread, path, flags, execute)) ??
        (changes ? execute() : PASS)
      );
    },
  };
}

export const openCalls: Family = {
  open: opening({ path: 0 }, 1),
  openat: opening({ folder: 0, path: 1 }, 2),
  creat: opening({ path: 0 }, undefined),
  'stat lstat fstat': quiet((thread, { fileStatus }) =>
    rewrite(thread, 1, STAT_SIZE, (stat) => fileStatus.normalize(stat)),
  ),
  newfstatat: quiet((thread, { fileStatus }) =>
    rewrite(thread, 2, STAT_SIZE, (stat) => fileStatus.normalize(stat)),
  ),
  'statfs fstatfs': quiet((thread, { fileStatus }) =>
    rewrite(thread, 1, STATFS_SIZE, (statfs) => fileStatus.normalizeFileSystem(statfs)),
  ),
};

/** Returns undefined unless the call creates or truncates a file on a node's disk. */
function change(
  { disks }: World,
  { tid }: Thread,
  path: string,
  flags: number,
  execute: () => number,
): Task | undefined {
  const place = (flags & (O_CREAT | O_TRUNC)) === 0 ? undefined : disks.at(path, tid);
  if (place === undefined) return undefined;
  const { disk, file } = place;
  if (disk.stat(file) !== undefined)
    return (flags & O_TRUNC) === 0 || (flags & O_EXCL) !== 0 ? undefined : resize(place, 0, execute);
  if ((flags & O_CREAT) === 0) return undefined;
  // Another thread may create the file while this thread is held at a moment.
  const create = (): number => (disk.stat(file) === undefined ? disk.create(file, execute) : execute());
  return disk.operate({ operation: 'create', file }, create);
}

/** Opens a temporary file with `contents` in place of the requested one. */
function substitute(
  thread: Thread,
  { folder, clock }: World,
  { path }: PathArgument,
  contents: string,
): number {
  const file = join(folder, 'substitute');
  writeFileSync(file, contents, { encoding: 'latin1', mode: 0o444 });
  const fd = thread.execute({ [path]: clock.lend(Buffer.from(`${file}\0`)) });
  unlinkSync(file);
  return fd;
}

/** Runs the call and edits the structure that it has written to argument `index`. */
function rewrite(thread: Thread, index: number, size: number, edit: (struct: Buffer) => void): Outcome {
  if (thread.isDriver) return PASS;
  const result = thread.execute();
  if (result < 0) return result;
  const struct = thread.memory.struct(thread.arg(index), size);
  edit(struct);
  thread.memory.write(thread.arg(index), struct);
  return result;
}
