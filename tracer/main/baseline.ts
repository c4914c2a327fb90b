/** The state of the sandbox before its first run. Restoring it keeps a run from depending on the runs before it. */
import { readdirSync, readFileSync } from 'node:fs';
import { sys } from '../kernel/libc.ts';
import { childrenOf } from '../kernel/stops.ts';

const F_GETFD = 1;
const MNT_DETACH = 2;
/** WNOHANG, for every kind of child. */
const WAIT_ANY_NOHANG = 0x40000001;
/** How many mounts may be stacked on one folder. */
const MAX_STACKED_MOUNTS = 8;

export class Baseline {
  readonly #mounts = mountTable();
  readonly #mountIds = new Set(parseMounts(this.#mounts).map(({ id }) => id));
  readonly #descriptors = new Set(openDescriptors());

  /**
   * Closes every descriptor and removes every mount of the run, so nothing that outlives a run may keep a descriptor.
   * Returns false if something else has changed, or if a child other than `keptPid` remains.
   */
  restore(keptPid: number | undefined): boolean {
    while (sys.wait4(-1, null, WAIT_ANY_NOHANG, null) > 0);
    for (const fd of openDescriptors()) if (!this.#descriptors.has(fd)) sys.close(fd);
    // The tracer adopts orphans, so every remaining process is its child or descends from one.
    return childrenOf(process.pid).every((pid) => pid === keptPid) && this.#unmountNewMounts();
  }

  #unmountNewMounts(): boolean {
    for (let round = 0; round <= MAX_STACKED_MOUNTS; round++) {
      const table = mountTable();
      if (table === this.#mounts) return true;
      // Detaching a mount also detaches those below it.
      for (const { id, parent, path } of parseMounts(table).reverse())
        if (!this.#mountIds.has(id) && this.#mountIds.has(parent)) sys.umount(path, MNT_DETACH);
    }
    return false;
  }
}

function mountTable(): string {
  return readFileSync('/proc/self/mountinfo', 'utf8');
}

function parseMounts(table: string): { id: string; parent: string; path: string }[] {
  return [...table.matchAll(/^(\d+) (\d+) \S+ \S+ (\S+)/gm)].map(([, id, parent, path]) => ({
    id: id!,
    parent: parent!,
    path: path!.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8))),
  }));
}

function openDescriptors(): readonly number[] {
  // The list includes the descriptor through which it was read.
  return readdirSync('/proc/self/fd')
    .map(Number)
    .filter((fd) => sys.fcntl(fd, F_GETFD, 0) >= 0);
}
