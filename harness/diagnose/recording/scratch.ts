/** A temporary folder that is removed even if this process is killed. */
import { spawn } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** `read` returns when this process ends. A replay that is being killed may still create files, so it tries again. */
const CLEANUP_SCRIPT = 'read -r _; for _ in 1 2 3 4 5; do rm -rf -- "$@" && break; sleep 1; done';

export interface Scratch {
  /** For run folders. Nodes that run as another user can enter it. */
  readonly runs: string;
  /** Only this user can enter it. */
  readonly sockets: string;
  remove(): void;
}

export function createScratch(parent = tmpdir()): Scratch {
  const folder = mkdtempSync(join(parent, 'faultline-debug-'));
  const remove = removeAtExit(folder);
  const runs = join(folder, 'runs');
  const sockets = join(folder, 'sockets');
  chmodSync(folder, 0o711);
  mkdirSync(runs, 0o711);
  mkdirSync(sockets, 0o700);
  return { runs, sockets, remove };
}

/** Returns a function that removes `path` at once. */
export function removeAtExit(path: string): () => void {
  const remover = spawn('sh', ['-c', CLEANUP_SCRIPT, 'faultline', path], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  remover.on('error', () => undefined).unref();
  return () => {
    rmSync(path, { recursive: true, force: true, maxRetries: 3 });
    remover.kill('SIGKILL');
  };
}
