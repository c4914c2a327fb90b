import { execa } from 'execa';
import { expect, test } from 'vitest';
import { lockstepAvailability } from '../../harness/hosts/programs/lockstep/support.ts';
import { packagePath } from '../../platform/node/built.ts';
import { canImitatePlatforms, platformPrefix } from '../../platform/sandbox/testing/platforms.ts';
import { buildFixtures } from '../client/holds/testing/compile.ts';

test(
  'a run with valid and invalid addresses is the same where process_vm_readv is refused',
  { tags: ['deep'] },
  async ({ skip }) => {
    skip(!(await lockstepAvailability()).available || !canImitatePlatforms());
    const cwd = await buildFixtures(
      ...['futex', 'time'].map(
        (name) => `cc -w -pthread -o ${name} '${packagePath(`tracer/calls/fixtures/${name}.c`)}'`,
      ),
    );
    const exec = [
      process.execPath,
      packagePath('dist/harness/cli/main.js'),
      'exec',
      '--seed',
      '1',
      '--json',
      '--',
    ];
    const hashOn = async (platform: string): Promise<string> => {
      const [program, ...prefix] = platformPrefix('Docker as root', cwd).with(-2, platform);
      const { stdout } = await execa(
        program!,
        [...prefix, ...exec, 'sh', '-c', './futex /tmp/one && ./time /tmp/two'],
        { cwd },
      );
      return JSON.parse(stdout).hashes[1];
    };
    const usual = await hashOn('docker');
    expect([usual, await hashOn('docker-20')]).toEqual([expect.any(String), usual]);
  },
);
