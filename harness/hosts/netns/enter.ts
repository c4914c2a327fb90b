/**
 * How a command gets into a stage: namespaces of its own for network, mounts, IPC and processes. Nothing in there
 * outlives the process that started it: the stage's first process reads a pipe whose other end only the starter holds, and
 * when that closes, however the starter ended, it ends, and the kernel kills everything else in the stage and
 * drops its network, mounts and rules.
 */
import type { StdioOptions } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** The pipe's place among the descriptors of the stage's first process. */
export const LIFELINE = 3;

/**
 * The first process: a shell, because it has to go on when the command hangs. What it starts in the background has
 * no terminal, and does not need one.
 */
const INIT = `"$@" ${LIFELINE}<&- & main=$!
(read -r _ <&${LIFELINE}; kill -9 $main) >/dev/null 2>&1 & watch=$!
wait $main; code=$?
kill -9 $watch
exit $code`;

const NAMESPACES = ['--net', '--mount', '--ipc', '--pid', '--fork', '--kill-child', '--mount-proc'];

/** `stdio` of the process that is started with `intoStage`; more descriptors may follow. */
export const STAGE_STDIO = ['ignore', 'pipe', 'pipe', 'pipe'] as const satisfies StdioOptions;

/** The words to start for `argv` to run in a stage. An ordinary user is in a user namespace of its own besides. */
export function intoStage(argv: readonly string[]): readonly string[] {
  const asUser = process.getuid?.() === 0 ? [] : ['--user', '--map-current-user', '--keep-caps'];
  return ['unshare', ...asUser, ...NAMESPACES, ...beside(argv)];
}

/** To be asked before mounts and routes are changed: elsewhere they would be the machine's own. */
export function isInStage(): boolean {
  return readFileSync('/proc/1/cmdline', 'utf8').startsWith(`sh\0-c\0${INIT}\0`);
}

/** The same where there are no namespaces: only `argv` itself ends with the process that started it. */
export function beside(argv: readonly string[]): readonly string[] {
  return ['sh', '-c', INIT, 'faultline', ...argv];
}

/** Where `ip`, `nft` and many servers are, and an ordinary user's PATH often is not. */
const ADMIN = ['/usr/local/sbin', '/usr/sbin', '/sbin'];

/** The harness's environment for programs: with the folders of system programs, without what is meant for Node. */
export function stageEnvironment(): Record<string, string> {
  const { NODE_OPTIONS: _, PATH = '/usr/bin:/bin', ...rest } = process.env;
  const folders = PATH.split(':');
  const path = [...folders, ...ADMIN.filter((folder) => !folders.includes(folder))].join(':');
  return { ...(rest as Record<string, string>), PATH: path };
}
