/** Ties a process group to the life of this process, where no PID namespace does that. */
import { spawn } from 'node:child_process';

/** The shell's input is a pipe whose other end only this process holds, so `read` returns when this process ends. */
const GUARD_SCRIPT = 'read -r _; kill -9 -"$0"';

/**
 * Kills the group of `leader`, a child that was started with `detached`, when this process ends in any way. Returns a
 * function that removes the tie; call it as soon as the group has ended, because its ID may be reused.
 */
export function killGroupOnParentExit(leader: number): () => void {
  const guard = spawn('sh', ['-c', GUARD_SCRIPT, String(leader)], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  guard.on('error', () => undefined).unref();
  return () => void guard.kill('SIGKILL');
}

export function killGroup(leader: number): void {
  try {
    process.kill(-leader, 'SIGKILL');
  } catch {
    // The process group is already empty.
  }
}
