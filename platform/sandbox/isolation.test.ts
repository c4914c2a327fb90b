/** @module-tag deep */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { compiledFile } from '../node/built.ts';
import type { Isolation } from './isolation.ts';
import { canImitatePlatforms, platformPrefix, type Platform } from './testing/platforms.ts';

const NO_NAMESPACES = { users: 'none', mounts: false, pids: false, network: false } as const;
const WITHOUT_PIDS = { mounts: true, pids: false, network: true, fixedAddresses: true } as const;

describe.runIf(canImitatePlatforms())('machineIsolation', () => {
  test.for<readonly [Platform, Isolation]>([
    ['Docker as root', { ...NO_NAMESPACES, fixedAddresses: false }],
    ['Ubuntu 24.04', { ...NO_NAMESPACES, fixedAddresses: true }],
    ['a dev container as root', { ...WITHOUT_PIDS, users: 'all' }],
    ['a dev container as a user', { ...WITHOUT_PIDS, users: 'own' }],
  ])('finds what is allowed in %s', ([platform, expected]) => {
    const folder = mkdtempSync(join(tmpdir(), 'faultline-isolation-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const script = 'import(process.argv[1]).then((it) => console.log(JSON.stringify(it.machineIsolation())))';
    const module = compiledFile(import.meta.url, 'isolation.js').href;
    const [program, ...args] = [...platformPrefix(platform, folder), process.execPath, '-e', script, module];
    expect(JSON.parse(execFileSync(program, args, { encoding: 'utf8' }))).toEqual(expected);
  });
});
