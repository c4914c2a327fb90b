/** Covers folders of the user's with overlays inside a sandbox, so that changes to them end with it. A project that allows none becomes read-only. */
import { spawn } from 'node:child_process';
import { accessSync, constants, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { isBelow } from '../../../../platform/sandbox/container/paths.ts';
import { SANDBOX_STDIO, sandboxCommand, sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import type { Covers } from '../../definition.ts';

/** Takes a folder with mounts below it, which an overlay would hide, the folder that stays writable, and a command. */
const READ_ONLY_SCRIPT = String.raw`(set -e
mount --bind "$2" "$2"; mount --rbind "$1" "$1"
cut -d ' ' -f 5 /proc/self/mountinfo | sort -u | while read -r escaped; do
  path=$(printf %b "$(printf %s "$escaped" | sed 's/\\/\\0/g')")
  case $path/ in "$2"/*) ;; "$1"/*) mount -o remount,bind,ro "$path" ;; esac
done)
[ $? = 0 ] && cd "$PWD" && shift 2 && exec "$@"`;

/** Folders of the operating system, and those with sockets, which cannot be reached through an overlay. */
const SYSTEM_FOLDER = /^\/(s?bin|boot|dev|etc|lib\w*|lost\+found|proc|run|snap|sys|tmp|usr)$/;

const trials = new Map<string, Promise<boolean>>();

/** Like `sandboxCommand`. Of the covered folders, only `kept` can be changed for good. */
export function coveredSandboxCommand(
  argv: readonly string[],
  covers: Covers,
  kept: string,
): readonly string[] {
  const foldersOf = (wanted: Covers[number]['kind']): readonly string[] =>
    covers.flatMap(({ folder, kind }) => (kind === wanted ? folder : []));
  const copied = foldersOf('copy');
  return sandboxCommand([
    ...(copied.length === 0 ? [] : ['sh', '-c', overlayScript(copied), 'faultline', resolve(kept)]),
    ...foldersOf('read-only').flatMap((folder) => [
      'sh',
      '-c',
      READ_ONLY_SCRIPT,
      'faultline',
      folder,
      resolve(kept),
    ]),
    ...argv,
  ]);
}

/**
 * The script takes the folder that stays writable, and a command. The layers are assembled on a temporary mount. Every run covers
 * a dozen folders, so each gets as few processes as possible.
 */
function overlayScript(folders: readonly string[]): string {
  const isRoot = process.getuid!() === 0;
  const overlays = folders.map((folder, at) => {
    const { mode, uid, gid } = statSync(folder);
    const upper = `/dev/pts/upper${at}`;
    const work = `/dev/pts/work${at}`;
    const isOurs = uid === process.getuid!() && gid === process.getgid!();
    // The lower layer is `.`, because a path in an option would need escapes.
    const mount = (option: string): string =>
      `mount -t overlay -o lowerdir=.,upperdir=${upper},workdir=${work}${option} faultline ${shellWord(folder)}`;
    // Without `redirect_dir`, no existing folder can be renamed. The kernel refuses it in a user namespace.
    return `mkdir -m ${(mode & 0o7777).toString(8)} ${upper} ${work}
${isOurs ? '' : `chown ${uid}:${gid} ${upper} 2>/dev/null || true`}
cd ${shellWord(folder)}
${isRoot ? `${mount(',redirect_dir=on')} 2>/dev/null || ${mount('')}` : mount(',userxattr')}`;
  });
  return `(set -e
mount -t tmpfs faultline /dev/pts; mkdir /dev/pts/kept; mount --bind "$1" /dev/pts/kept
${overlays.join('\n')}
mount --bind /dev/pts/kept "$1"; umount -l /dev/pts)
[ $? = 0 ] && cd "$PWD" && shift && exec "$@"`;
}

/** Copies the outermost of the projects, the home folder and the writable folders near the root. Returns undefined if a project stays exposed. */
export async function coversFor(projects: readonly string[]): Promise<Covers | undefined> {
  const top = subfoldersOf('/').filter((path) => !SYSTEM_FOLDER.test(path));
  const candidates = [...projects, homedir(), ...top, ...top.flatMap(subfoldersOf)].filter(isWritable);
  const covers: Covers[number][] = [];
  for (const folder of candidates.map((one) => realpathSync(one)).sort()) {
    if (covers.some((outer) => isBelow(folder, outer.folder))) continue;
    if (await canOverlay(folder)) covers.push({ folder, kind: 'copy' });
    else if (folder === '/' && projects.includes(folder)) return undefined;
    else if (projects.includes(folder)) covers.push({ folder, kind: 'read-only' });
  }
  return covers;
}

function subfoldersOf(folder: string): readonly string[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
      entry.isDirectory() ? join(folder, entry.name) : [],
    );
  } catch {
    return [];
  }
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

export async function canOverlay(folder: string): Promise<boolean> {
  // An overlay would hide the mounts below its folder.
  if (
    folder === '/' ||
    readFileSync('/proc/self/mounts', 'utf8').includes(` ${folder.replaceAll(' ', '\\040')}/`)
  )
    return false;

  // A trial starts ten processes, and its result depends only on the file system and the permissions.
  const status = statSync(folder, { throwIfNoEntry: false });
  if (status === undefined) return false;
  const kind = [status.dev, status.uid, status.gid, status.mode].join();
  return trials.getOrInsertComputed(kind, () => tryOverlay(folder));
}

function tryOverlay(folder: string): Promise<boolean> {
  const [program, ...args] = coveredSandboxCommand(['true'], [{ folder, kind: 'copy' }], folder);
  const child = spawn(program!, args, { stdio: [...SANDBOX_STDIO], env: sandboxEnvironment() });
  return new Promise((settle) =>
    child.once('error', () => settle(false)).once('exit', (code) => settle(code === 0)),
  );
}
