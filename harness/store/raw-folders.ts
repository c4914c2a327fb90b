/** A run writes to a *raw folder* outside the results until its secrets are hidden, so that nothing unfiltered is there if it is killed. */
import {
  chmodSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  statfsSync,
  statSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { cacheFolder } from '../../platform/node/cache-folder.ts';
import { makeFolder } from '../../platform/os/make-folder.ts';

/** For so long, the folder of a killed run stays for the user to look at. */
const KEPT_MS = 24 * 60 * 60 * 1000;

const prepared = new Set<string>();

/** Unlike `/tmp`, `/var/tmp` is on a disk. */
function parentCandidates(): readonly string[] {
  const name = `faultline-running-${process.getuid?.() ?? 'user'}`;
  const temporary = [...(process.platform === 'linux' ? ['/var/tmp'] : []), tmpdir()];
  return [cacheFolder('running') ?? [], temporary.map((folder) => join(folder, name))].flat();
}

function canOthersEnter(folder: string): boolean {
  return (
    (statSync(folder).mode & 0o001) !== 0 && (dirname(folder) === folder || canOthersEnter(dirname(folder)))
  );
}

export const isInRawFolder = (path: string): boolean => /[\\/]\d+-raw\w{6}([\\/]|$)/.test(path);

/** Root's programs may run as other users. If none does, `XDG_CACHE_HOME` applies even where only root can enter it. */
export function createRawFolder({ hasOtherUsers = true } = {}): string {
  let failure: unknown;
  const candidates = parentCandidates();
  const mustBeOpen = process.getuid?.() === 0 && (hasOtherUsers || !process.env['XDG_CACHE_HOME']);
  for (const parent of candidates)
    try {
      prepare(parent);
      if (mustBeOpen && parent === cacheFolder('running') && !openCache(parent)) continue;
      return realpathSync(mkdtempSync(join(parent, `${process.pid}-raw`)));
    } catch (error) {
      failure = error;
    }
  throw failure;
}

/** Lets other users pass through the folders above `parent` that Faultline has made for itself. Returns whether they can reach it. */
function openCache(parent: string): boolean {
  const own = dirname(realpathSync(parent));
  const folders = readdirSync(dirname(own)).length === 1 ? [own, dirname(own)] : [own];
  if (canOthersEnter(own)) return true;
  if (basename(own) !== 'faultline' || !canOthersEnter(dirname(folders.at(-1)!))) return false;

  // The other parts of the cache hold the user's code, and stay private.
  for (const entry of readdirSync(own, { withFileTypes: true }))
    if (entry.isDirectory() && entry.name !== basename(parent)) chmodSync(join(own, entry.name), 0o700);
  for (const folder of folders) chmodSync(folder, statSync(folder).mode | 0o011);
  return true;
}

/** Returns the space in bytes that a run has while it is in progress. */
export function freeRawSpace(options: Parameters<typeof createRawFolder>[0]): number {
  try {
    const folder = createRawFolder(options);
    const { bavail, bsize } = statfsSync(folder);
    removeRawFolder(folder);
    return bavail * bsize;
  } catch {
    return Infinity;
  }
}

function prepare(parent: string): void {
  makeFolder(parent);
  if (lstatSync(parent).uid !== (process.getuid?.() ?? 0))
    throw new Error(`${parent} belongs to another user`);
  // Others may pass through, but cannot list the random names.
  chmodSync(parent, 0o711);
  if (prepared.has(parent)) return;

  prepared.add(parent);
  for (const name of readdirSync(parent)) {
    const modified = lstatSync(join(parent, name), { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
    if (Date.now() - modified > KEPT_MS && !isRunning(parseInt(name))) removeRawFolder(join(parent, name));
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

export function removeRawFolder(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  } catch {
    // A node has left something that cannot be removed, which must not cost the run its verdict.
  }
}
