/** Detects a process that can do nothing until it receives more input. */
import { readdirSync, readFileSync } from 'node:fs';

/** The number of the `read` system call on Linux. */
const READ_SYSCALL = ({ x64: 0, arm64: 63 } as { readonly [arch: string]: number })[process.arch];

/**
 * Whether the process has one thread and no children, and is in `read` on stdin. Returns false if /proc does not say.
 */
export function isBlockedOnStdin(pid: number | undefined): boolean {
  try {
    return (
      readFileSync(`/proc/${pid}/syscall`, 'utf8').startsWith(`${READ_SYSCALL} 0x0 `) &&
      readdirSync(`/proc/${pid}/task`).length === 1 &&
      readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8') === ''
    );
  } catch {
    return false;
  }
}
