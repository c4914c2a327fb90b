/** Private namespaces for a test. Mounts, settings and traffic are visible only inside, and disappear with them. */
import { execFile, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { promisify } from 'node:util';
import { childrenOf } from '../../os/testing/proc.ts';

const isRoot = process.getuid?.() === 0;
export const UNSHARE_FLAGS = [
  ...(isRoot ? [] : ['--user', '--map-current-user', '--keep-caps']),
  '--net',
  '--mount',
  '--pid',
  '--fork',
  '--kill-child',
  '--mount-proc',
];

export class TestSandbox {
  readonly #initProcess: ChildProcess;
  /** Arguments to put before a command to run it in the sandbox. */
  readonly commandPrefix: readonly string[];

  private constructor(init: ChildProcess, pid: number) {
    this.#initProcess = init;
    const user = isRoot ? [] : ['--preserve-credentials'];
    this.commandPrefix = ['nsenter', '--target', String(pid), '--all', ...user];
  }

  static async open(): Promise<TestSandbox> {
    const init = spawn('unshare', [...UNSHARE_FLAGS, 'sh', '-c', 'echo ready; exec cat'], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    await new Promise((resolve) => init.stdout.once('data', resolve));
    const [pid] = childrenOf(init.pid!);
    if (pid === undefined) throw new Error('the sandbox failed to start');
    return new TestSandbox(init, pid);
  }

  /** Runs a shell script and returns its stdout. Throws if the script fails. */
  async run(script: string): Promise<string> {
    const [program = '', ...args] = this.commandPrefix;
    const { stdout } = await promisify(execFile)(program, [...args, 'sh', '-ec', script]);
    return stdout;
  }

  async close(): Promise<void> {
    const whenExited = new Promise((resolve) => this.#initProcess.once('exit', resolve));
    this.#initProcess.kill('SIGKILL');
    await whenExited;
  }
}

/** Returns whether a script succeeds in such namespaces. Tests use this to check for optional features. */
export function worksInSandbox(script: string): boolean {
  return spawnSync('unshare', [...UNSHARE_FLAGS, 'sh', '-ec', script], { stdio: 'ignore' }).status === 0;
}
