/**
 * Runs a command in a sandbox with its own network, mount, IPC and PID namespaces. Nothing in the sandbox
 * outlives its parent process. The sandbox's init process reads a pipe whose other end only the parent holds, and exits
 * when the pipe closes for any reason. The kernel then kills the remaining processes and removes the sandbox's network,
 * mounts and firewall rules.
 */
import type { StdioOptions } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** File descriptor of that pipe in the sandbox's init process. */
export const PARENT_PIPE_FD = 3;

/**
 * The init process. A separate shell, so that it still reacts when the command hangs. The background jobs that it
 * starts have no terminal and need none. The kernel's core files would put the environment into a node's data folder.
 */
const INIT_SCRIPT = `ulimit -S -c 0
"$@" ${PARENT_PIPE_FD}<&- & main=$!
(read -r _ <&${PARENT_PIPE_FD}; kill -9 $main) >/dev/null 2>&1 & watch=$!
wait $main 2>/dev/null; code=$?
kill -9 $watch 2>/dev/null
exit $code`;

const NAMESPACE_FLAGS = ['--net', '--mount', '--ipc', '--pid', '--fork', '--kill-child', '--mount-proc'];

/** `stdio` of the process that is started with `sandboxCommand`; more descriptors may follow. */
export const SANDBOX_STDIO = ['ignore', 'pipe', 'pipe', 'pipe'] as const satisfies StdioOptions;

/** Returns the command that runs `argv` in a sandbox. Non-root users also get a user namespace. */
export function sandboxCommand(argv: readonly string[]): readonly string[] {
  const asUser = process.getuid?.() === 0 ? [] : ['--user', '--map-current-user', '--keep-caps'];
  return ['unshare', ...asUser, ...NAMESPACE_FLAGS, ...commandWithoutNamespaces(argv)];
}

/** Returns whether this process is in a sandbox. Check before changing mounts or routes, to protect the machine's. */
export function isInSandbox(): boolean {
  return isInitProcess(1);
}

/** Returns whether a process is the init process of a sandbox, with or without namespaces. */
export function isInitProcess(pid: number): boolean {
  return readFileSync(`/proc/${pid}/cmdline`, 'utf8').startsWith(`sh\0-c\0${INIT_SCRIPT}\0`);
}

/** Like `sandboxCommand`, but without namespaces: only `argv` itself is killed when the parent ends. */
export function commandWithoutNamespaces(argv: readonly string[]): readonly string[] {
  return ['sh', '-c', INIT_SCRIPT, 'faultline', ...argv];
}

/** Folders that contain `ip`, `nft` and many servers, but are often missing from a non-root user's PATH. */
const ADMIN_FOLDERS = ['/usr/local/sbin', '/usr/sbin', '/sbin'];

/**
 * Returns the harness's environment for programs, with the sbin folders on PATH and without NODE_OPTIONS. It also lacks the harness's
 * working directory, which is not the program's, and whose length would move the heap in a replay from another folder.
 */
export function sandboxEnvironment(): Record<string, string> {
  const { NODE_OPTIONS: _, PWD: __, OLDPWD: ___, PATH = '/usr/bin:/bin', ...rest } = process.env;
  if (process.platform === 'win32') return { ...(rest as Record<string, string>), PATH };
  const folders = PATH.split(':');
  const path = [...folders, ...ADMIN_FOLDERS.filter((folder) => !folders.includes(folder))].join(':');
  return { ...(rest as Record<string, string>), PATH: path };
}
