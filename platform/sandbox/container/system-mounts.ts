/** Builds the `/dev` and `/proc` that all containers of a run share. */
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCommand } from '../run-command.ts';
import { SDK_FOLDER } from './enter.ts';

const DEVICE_NAMES = ['null', 'zero', 'full', 'random', 'urandom', 'tty'];
const DEVICE_LINKS = {
  fd: '/proc/self/fd',
  stdin: '/proc/self/fd/0',
  stdout: '/proc/self/fd/1',
  stderr: '/proc/self/fd/2',
  ptmx: 'pts/ptmx',
};
/** Files through which root could change the machine without any capability. */
const READ_ONLY_PROC_PATHS = ['sys', 'sysrq-trigger', 'irq', 'bus', 'fs'];

export async function mount(...args: readonly string[]): Promise<void> {
  await runCommand(['mount', '--no-mtab', ...args]);
}

/** Creates `folder/dev` and `folder/proc`. */
export async function createSystemMounts(folder: string): Promise<void> {
  const dev = join(folder, 'dev');
  const proc = join(folder, 'proc');
  for (const path of [proc, join(dev, 'pts'), join(dev, 'shm'), join(folder, SDK_FOLDER)])
    mkdirSync(path, { recursive: true });
  for (const [name, target] of Object.entries(DEVICE_LINKS)) symlinkSync(target, join(dev, name));
  for (const name of DEVICE_NAMES) {
    writeFileSync(join(dev, name), '');
    await mount('--bind', `/dev/${name}`, join(dev, name));
  }
  await mount('-t', 'devpts', '-o', 'newinstance,ptmxmode=666', 'devpts', join(dev, 'pts'));
  await mount('-t', 'proc', 'proc', proc);
  for (const path of READ_ONLY_PROC_PATHS.map((name) => join(proc, name)).filter(existsSync))
    await mount('--bind', '-o', 'ro', path, path);
}
