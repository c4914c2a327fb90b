/** Covers folders of the user's with overlays inside a sandbox, so that changes to them end with it. */
import { spawn } from 'node:child_process';
import { accessSync, constants, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { isBelow } from '../../../../platform/sandbox/container/paths.ts';
import { SANDBOX_STDIO, sandboxCommand, sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';

/** Takes the folder to cover, the one that stays writable, and a command. The layers are assembled on a temporary mount. */
const OVERLAY_SCRIPT = `(set -e
mount -t tmpfs faultline /dev/pts; cd /dev/pts; mkdir lower upper work kept
mount --bind "$1" lower; mount --bind "$2" kept
chmod "$(stat -c %a lower)" upper; chown "$(stat -c %u:%g lower)" upper 2>/dev/null || true
layers=lowerdir=lower,upperdir=upper,workdir=work
[ "$(id -u)" = 0 ] || layers=$layers,userxattr
mount -t overlay -o $layers faultline "$1"
mount --bind kept "$2"; cd /; umount -l /dev/pts)
[ $? = 0 ] && cd "$PWD" && shift 2 && exec "$@"`;

/** Folders of the operating system, and those with sockets, which cannot be reached through an overlay. */
const SYSTEM_FOLDER = /^\/(s?bin|boot|dev|etc|lib\w*|lost\+found|proc|run|snap|sys|tmp|usr)$/;

const trials = new Map<string, Promise<boolean>>();

/** Like `sandboxCommand`. Only the changes to `kept` reach the real `folders`. */
export function overlaidSandboxCommand(
  argv: readonly string[],
  folders: readonly string[],
  kept: string,
): readonly string[] {
  return sandboxCommand([
    ...folders.flatMap((folder) => ['sh', '-c', OVERLAY_SCRIPT, 'faultline', folder, resolve(kept)]),
    ...argv,
  ]);
}

/** Returns the outermost of the projects, the home folder and the writable folders near the root that can be covered. */
export async function foldersToOverlay(...projects: readonly string[]): Promise<readonly string[]> {
  const top = subfoldersOf('/').filter((path) => !SYSTEM_FOLDER.test(path));
  const candidates = [...projects, homedir(), ...top, ...top.flatMap(subfoldersOf)].filter(isWritable);
  const folders: string[] = [];
  for (const path of candidates.map((one) => realpathSync(one)).sort())
    if (!folders.some((outer) => isBelow(path, outer)) && (await canOverlay(path))) folders.push(path);
  return folders;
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

export function canOverlay(folder: string): Promise<boolean> {
  if (!trials.has(folder)) trials.set(folder, tryOverlay(folder));
  return trials.get(folder)!;
}

async function tryOverlay(folder: string): Promise<boolean> {
  // An overlay would hide the mounts below its folder.
  if (
    folder === '/' ||
    readFileSync('/proc/self/mounts', 'utf8').includes(` ${folder.replaceAll(' ', '\\040')}/`)
  )
    return false;
  const [program, ...args] = overlaidSandboxCommand(['true'], [folder], folder);
  const child = spawn(program!, args, { stdio: [...SANDBOX_STDIO], env: sandboxEnvironment() });
  return new Promise((settle) =>
    child.once('error', () => settle(false)).once('exit', (code) => settle(code === 0)),
  );
}
