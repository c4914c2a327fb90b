/** Covers folders of the user's with overlays inside a sandbox, so that changes to them end with it. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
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
