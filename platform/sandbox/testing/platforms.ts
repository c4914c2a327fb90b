/** Imitates the limits of the platforms on which developers work, for one command and its descendants. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { packagePath } from '../../node/built.ts';
import { UNSHARE_FLAGS, worksInSandbox } from './sandbox.ts';

export const PLATFORMS = {
  'Linux as root': ['linux', 'root'],
  'Docker as root': ['docker', 'root'],
  'Docker as a user': ['docker', 'user'],
  'a dev container as root': ['dev-container', 'root'],
  'a dev container as a user': ['dev-container', 'user'],
  'Ubuntu 24.04': ['ubuntu', 'user'],
} as const;

/** Only the protection of files in real time differs here. */
const VARIANTS = { 'Docker without Landlock': ['docker-no-landlock', 'root'] } as const;

export type Platform = keyof typeof PLATFORMS | keyof typeof VARIANTS;

/** Requires root, a C compiler, `pgrep`, namespaces, and a checkout that other users can read. */
export function canImitatePlatforms(): boolean {
  return (
    process.getuid?.() === 0 &&
    worksInSandbox('command -v cc && command -v pgrep') &&
    spawnSync('test', ['-r', packagePath('package.json'), '-a', '-x', process.execPath], {
      uid: 65_534,
      gid: 65_534,
    }).status === 0
  );
}

/**
 * Builds a helper in `folder`, and returns the arguments to put before a command. As in a container, the command has
 * its own processes and network, so that a test of a guard cannot reach those of the machine.
 */
export function platformPrefix(platform: Platform, folder: string): readonly string[] {
  const helper = join(folder, 'restrict');
  if (!existsSync(helper))
    execFileSync('cc', ['-o', helper, packagePath('platform/sandbox/testing/restrict.c')]);
  return ['unshare', ...UNSHARE_FLAGS, '--ipc', helper, ...{ ...PLATFORMS, ...VARIANTS }[platform]];
}
