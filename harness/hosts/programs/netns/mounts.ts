/** Sandbox setup shared by all hosts: a private folder and host name resolution. */
import { existsSync, lstatSync, mkdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { runSetup } from '../../../../platform/sandbox/setup-command.ts';
import { addressOf, CLIENTS_ADDRESS, type AddressedNodes } from '../../../../platform/sandbox/addresses.ts';

/**
 * Folders that the sandbox may cover with an empty tmpfs. `/run` is preferred, because that also hides the sockets of
 * the machine's services from the program under test.
 */
const TMPFS_CANDIDATES = ['/run', '/media', '/srv', '/mnt'];
export const SHARED_MEMORY = '/dev/shm';
const LOCAL_NAMES = '127.0.0.1 localhost\n::1 localhost\n';

/** Returns the folder to cover. `needed` lists paths that must stay visible. */
export function placeOfPrivateFolder(needed: readonly string[]): string {
  const place = TMPFS_CANDIDATES.find((folder) => isSafeToHide(folder, needed));
  if (place === undefined)
    throw new Error(`none of ${TMPFS_CANDIDATES.join(', ')} is usable as a mount point`);
  return place;
}

export async function createPrivateFolder(needed: readonly string[]): Promise<string> {
  const place = placeOfPrivateFolder(needed);
  await runSetup(['mount', '-t', 'tmpfs', '-o', 'mode=755', 'faultline', place]);
  const folder = join(place, 'faultline');
  mkdirSync(folder);
  return folder;
}

/** Gives the sandbox its own `/dev/shm`, so that the shared memory of a killed program ends with the run. */
export async function mountPrivateSharedMemory(needed: readonly string[]): Promise<void> {
  if (!isSafeToHide(SHARED_MEMORY, needed)) return;
  await runSetup(['mount', '-t', 'tmpfs', '-o', 'mode=1777,nosuid,nodev', 'faultline', SHARED_MEMORY]);
}

export function isSafeToHide(folder: string, needed: readonly string[]): boolean {
  return existsSync(folder) && !needed.some((path) => `${path}${sep}`.startsWith(`${folder}${sep}`));
}

/**
 * Writes the files through which programs find the nodes and `clients` by name into the private `folder`. Returns each with
 * the file that it must cover. With a name server, only `localhost` is left in `/etc/hosts`.
 */
export function writeResolverFiles(
  run: AddressedNodes,
  folder: string,
  nameServer: string | undefined,
): readonly (readonly [source: string, target: string])[] {
  const files =
    nameServer === undefined
      ? { hosts: LOCAL_NAMES + hostLines(run) }
      : { hosts: LOCAL_NAMES, 'resolv.conf': `nameserver ${nameServer}\n` };
  return Object.entries(files).map(([name, text]) => {
    const source = join(folder, name);
    const target = join('/etc', name);
    writeFileSync(source, text);
    restoreHiddenTarget(target, dirname(folder));
    return [source, target];
  });
}

/** With systemd, `/etc/resolv.conf` is a link into `/run`, which the sandbox has covered. A mount needs the link to lead somewhere. */
function restoreHiddenTarget(link: string, covered: string): void {
  if (existsSync(link) || lstatSync(link, { throwIfNoEntry: false }) === undefined) return;
  const target = resolve(dirname(link), readlinkSync(link));
  if (!target.startsWith(covered + sep)) return;
  mkdirSync(dirname(target), { recursive: true });
  writeFileSync(target, '');
}

function hostLines(run: AddressedNodes): string {
  const names = run.nodes.map((node) =>
    [addressOf(node, run), ...new Set([node, ...(run.identities[node]?.aliases ?? [])])].join(' '),
  );
  const lines = [`${CLIENTS_ADDRESS} clients`, ...names];
  return `${lines.join('\n')}\n`;
}

/** Bind-mounts a file or folder. */
export async function bindMount(from: string, to: string): Promise<void> {
  await runSetup(['mount', '--bind', from, to]);
}
