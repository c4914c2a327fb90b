import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isAtLeast } from '../../../../systems/programs/kit/version.ts';
import { resolveRelease, parseVersion } from './release.ts';

/** Returns a folder with the given shell scripts. */
function createScriptFolder(scripts: { readonly [path: string]: string }): string {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-release-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [path, body] of Object.entries(scripts)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  }
  return folder;
}

test.each([
  ['etcd Version: 3.4.23\nGo Version: go1.19.8', '3.4.23'],
  ['Valkey server v=9.1.0 sha=00000000:0', '9.1.0'],
  ['postgres (PostgreSQL) 15.8 (Debian 15.8-0+deb12u1)', '15.8'],
  ['postgres (PostgreSQL) 18beta1', '18beta1'],
  ['db version v4.2.6', '4.2.6'],
  ['version 30GB 4.18 linux amd64', '4.18'],
  ['store RELEASE.2025-01-20\nLicense: AGPLv3 - https://www.gnu.org/licenses/agpl-3.0.html', undefined],
  ['Apache License, Version 2.0\nstore 1.4', '1.4'],
  ['usage: server [options]', undefined],
])(
  "a program's version number is extracted from its version output, if that has one: %j",
  (output, version) => {
    expect(parseVersion(output)).toBe(version);
  },
);

test('versions are compared numerically, and an unknown version counts as the newest', () => {
  const versions = ['9.5.4', '9.6', '10.1', '18beta1', undefined];
  expect(versions.map((version) => isAtLeast(version, '9.6'))).toEqual([false, true, true, true, true]);
});

test.each(['', 'bin'])(
  'executables and their aliases are looked up in the release folder %j',
  async (subfolder) => {
    const prefix = createScriptFolder({ 'bin/fork': 'echo fork 2.1.0' });
    const needs = [
      { name: 'server', aliases: ['fork'], version: ['-v'] },
      { name: 'sh', isTool: true },
    ];
    const { programs, version, env } = await resolveRelease(needs, { bin: join(prefix, subfolder) });
    expect(programs).toEqual([{ name: 'fork', path: join(prefix, 'bin/fork'), version: '2.1.0' }]);
    expect(version).toBe('2.1.0');
    expect(env['PATH']?.split(':')[0]).toBe(join(prefix, 'bin'));
  },
);

test('an executable that is missing from the release under test is never taken from PATH', async () => {
  const bin = createScriptFolder({ server: '' });
  await expect(resolveRelease([{ name: 'server' }, { name: 'ls' }], { bin })).rejects.toThrow(
    `${bin} has no executable ls`,
  );
  await expect(resolveRelease([], { bin: join(bin, 'server') })).rejects.toThrow('is not a folder');
});

test('the version of a script is its digest, and the script is not run', async () => {
  const bin = createScriptFolder({ server: 'touch "$0.ran"; echo 1.0' });
  const { programs, version } = await resolveRelease([{ name: 'server' }], { bin });
  expect(programs[0]?.version).toMatch(/^sha256:[0-9a-f]{12}$/);
  expect(version).toBeUndefined();
  expect(existsSync(join(bin, 'server.ran'))).toBe(false);
});
