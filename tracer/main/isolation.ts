/** Removes the machine's influence on traced programs: addresses, limits, process ids and `/tmp`. */
import {
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { stableEnvironment } from '../client/environment.ts';
import { TRACER_FOLDER, type TracerStart } from '../client/protocol.ts';
import { throwIfError, sys } from '../kernel/libc.ts';
import { encodeLongs, readLong } from '../kernel/memory.ts';
import { Mounts } from '../world/mounts.ts';
import type { WorldOptions } from '../world/world.ts';
import { startLoopback } from './loopback.ts';

const TMP = '/tmp';
const SHARED_MEMORY = '/dev/shm';
const RECURSIVE_BIND = 0x1000 | 0x4000;
/** The maximum number of entries of the machine's `/tmp` that stay visible. Each needs a bind mount. */
export const MAX_TMP_ENTRIES = 1000;
const ADDR_NO_RANDOMIZE = 0x40000;
const PR_SET_CHILD_SUBREAPER = 36;
/** The namespaces that each run has to itself: network, IPC and host name. Its mounts are removed instead. */
export const RUN_NAMESPACES = 0x40000000 | 0x08000000 | 0x04000000;
const RLIMIT_NUMBERS = { stack: 3, core: 4, files: 7 } as const;
/** The first process id of a run. The threads of a driver that is kept between runs have the ids from `root` on. */
export const FIRST_PID = { root: 100, besideDriver: 200 } as const;
const LAST_PID = '/proc/sys/kernel/ns_last_pid';

/** Call once, inside a sandbox. */
export function isolateTracer({ isolation, scratch }: TracerStart): void {
  // Docker refuses this call (`Isolation.fixedAddresses`).
  sys.personality(ADDR_NO_RANDOMIZE);
  if (!isolation.mounts) mkdirSync(scratch, { mode: 0o711 });
  // Adopt orphaned processes, which the sandbox's init process would otherwise reap at unpredictable times.
  throwIfError('prctl', sys.prctl(PR_SET_CHILD_SUBREAPER, 1));
  setLimit(RLIMIT_NUMBERS.stack, 8 * 1024 * 1024);
  setLimit(RLIMIT_NUMBERS.core, 0);
  setLimit(RLIMIT_NUMBERS.files, 65_536);
}

/** Call before the first program of each run starts. */
export function isolateRun(
  { isolation, scratch, alias, usesRealFiles = false }: TracerStart,
  visiblePaths: readonly string[],
  firstPid: number,
  hasView: boolean,
): Pick<WorldOptions, 'isolation' | 'folder' | 'mounts' | 'numbering'> {
  if (isolation.network) {
    throwIfError('unshare', sys.unshare(RUN_NAMESPACES));
    startLoopback();
  }
  const folder = isolation.mounts ? mountPrivateFolders(visiblePaths) : emptyScratchFolder(scratch);
  const mounts = new Mounts(isolation.mounts, folder);
  if (!isolation.mounts) {
    // A command's view of files covers `/tmp` too.
    if (!hasView && !usesRealFiles)
      mounts.redirectNewEntries(TMP, 0o1777, new Set(readdirSync(TMP).filter(isSharedEntry)));
    mounts.redirect(TRACER_FOLDER, folder);
    if (!usesRealFiles && !needsSharedMemory(visiblePaths)) mounts.mountEmpty(SHARED_MEMORY, 0o1777);
    if (alias !== undefined) mounts.redirect(alias.shownAs, alias.path);
  }
  const areReal = isolation.pids && existsSync(LAST_PID);
  if (areReal) writeFileSync(LAST_PID, String(firstPid - 1));
  return { isolation, folder, mounts, numbering: { areReal, first: firstPid } };
}

/** Servers create these entries of `/tmp` themselves, and must not find those of the machine's servers. */
const isSharedEntry = (name: string): boolean =>
  !name.startsWith('hsperfdata_') && !name.startsWith('.s.PGSQL');

const needsSharedMemory = (visiblePaths: readonly string[]): boolean =>
  visiblePaths.some((path) => path.startsWith(`${SHARED_MEMORY}/`));

function mountPrivateFolders(visiblePaths: readonly string[]): string {
  if (!needsSharedMemory(visiblePaths)) mountEmptyTmpfs(SHARED_MEMORY);
  // Terminals are numbered from 0 in every run. Where this mount fails, they share the machine's numbers.
  sys.mount('devpts', '/dev/pts', 'devpts', 0, 'newinstance,ptmxmode=666,mode=620');
  mountPrivateTmp(visiblePaths);
  mkdirSync(TRACER_FOLDER, { mode: 0o755, recursive: true });
  mountEmptyTmpfs(TRACER_FOLDER);
  return TRACER_FOLDER;
}

function emptyScratchFolder(scratch: string): string {
  const folder = join(scratch, 'run');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { mode: 0o755 });
  return folder;
}

/** Returns `env` with a `HOME` that is the same for every user: a link in the run's private folder. */
export function linkFixedHomeFolder(
  env: Readonly<Record<string, string>>,
  folder: string,
): Record<string, string> {
  symlinkSync(env['HOME'] || '/', join(folder, 'home'));
  return stableEnvironment({ ...env, HOME: join(TRACER_FOLDER, 'home') });
}

/** Sets the soft limit, as far as the hard limit allows. */
function setLimit(resource: number, value: number): void {
  const limits = Buffer.alloc(16);
  sys.prlimit(0, resource, null, limits);
  const hardLimit = readLong(limits, 8);
  const softLimit = hardLimit < 0 ? value : Math.min(value, hardLimit);
  sys.prlimit(
    0,
    resource,
    encodeLongs(softLimit, resource === RLIMIT_NUMBERS.files ? softLimit : hardLimit),
    null,
  );
}

function mountEmptyTmpfs(folder: string): void {
  throwIfError(`mounting ${folder}`, sys.mount('faultline', folder, 'tmpfs', 0, 'mode=1777'));
}

/**
 * Gives the run its own `/tmp`, in which the machine's entries stay visible. Every run of a seed picks the same
 * "random" names, so a shared folder would let runs see each other's files.
 */
function mountPrivateTmp(visiblePaths: readonly string[]): void {
  const original = `/proc/self/fd/${openSync(TMP, 'r')}`;
  const isNeeded = (name: string): boolean => visiblePaths.some((path) => path.includes(`${TMP}/${name}`));
  const entries = readdirSync(TMP, { withFileTypes: true })
    .filter(({ name }) => isSharedEntry(name))
    .filter(({ name }, index) => index < MAX_TMP_ENTRIES || isNeeded(name));
  mountEmptyTmpfs(TMP);
  for (const entry of entries) {
    const from = join(original, entry.name);
    const to = join(TMP, entry.name);
    if (entry.isDirectory()) mkdirSync(to);
    else if (entry.isFile()) writeFileSync(to, '');
    else if (entry.isSymbolicLink() && existsSync(from)) symlinkSync(readlinkSync(from), to);
    // The mount fails if another program has just removed the entry. The mount point then stays empty.
    if (entry.isDirectory() || entry.isFile()) sys.mount(from, to, null, RECURSIVE_BIND, null);
  }
}
