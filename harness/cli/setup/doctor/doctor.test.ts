/** Tests the built `faultline doctor` command on the current machine. */
import { execa } from 'execa';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runDiagnostic, type Section } from '../../../run/doctor/finding.ts';
import { HOST_NAMES } from '../../../hosts/registry.ts';

const cliPath = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-doctor-test-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function runDoctor(...args: string[]) {
  return execa(process.execPath, [cliPath, 'doctor', ...args], {
    cwd: folder,
    reject: false,
    env: { NO_COLOR: '1' },
  });
}

test(
  'doctor reports each item with a measurement or a reason, and leaves no files',
  { tags: ['deep'] },
  async () => {
    const run = await runDoctor('--json');
    const { works, sections } = JSON.parse(run.stdout) as { works: boolean; sections: Section[] };
    expect(run.exitCode, run.stdout).toBe(0);
    expect(works).toBe(true);
    const findings = sections.flatMap((section) => section.findings);
    const names = [
      'Node',
      'processors',
      'memory',
      'clock',
      'open files',
      '/proc',
      'gdb',
      'loopback addresses',
      'ports',
      'network namespaces',
      'results',
      'fsync',
      'terminal',
      'characters',
      'engine',
      ...HOST_NAMES.map((host) => `host ${host}`),
    ];
    expect(findings.map(({ name }) => name)).toEqual(names);
    for (const { name, state, found, hint } of findings) {
      expect(found, name).not.toBe('');
      if (state === 'poor' || state === 'missing') expect(hint, name).toBeTruthy();
    }
    expect(findings.find(({ name }) => name === 'host sim')).toMatchObject({
      state: 'ok',
      found: expect.stringContaining('faults: partition, pause') as unknown,
    });
    expect(readdirSync(folder)).toEqual([]);
  },
);

test('the text output of doctor ends with what the user can do', { tags: ['deep'] }, async () => {
  const run = await runDoctor();
  expect(run.exitCode, run.stdout).toBe(0);
  expect(run.stdout).toMatch(/^ {2}✓ Node /m);
  expect(run.stdout).toMatch(
    /host ssh [^]*\nOn this machine you can\n(?: {2}✓ .*\n)* {2}✓ test JavaScript systems/,
  );
});

test(
  'doctor reports an unwritable results folder with advice and exit code 255',
  { tags: ['deep'] },
  async () => {
    writeFileSync(join(folder, 'file'), '');
    const run = await runDoctor('--out', join(folder, 'file', 'results'));
    expect(run.exitCode).toBe(255);
    expect(run.stdout).toContain('→ choose another directory with --out DIR');
    expect(run.stdout.trimEnd().split('\n').at(-1)).toBe(
      'some features do not work on this machine: results',
    );
  },
);

test('doctor reports a probe that fails as one of its results', async () => {
  const failing = () => Promise.reject(new Error('no such thing\n    at somewhere'));
  const expectedDiagnostic = { name: 'disk', found: 'could not be checked: no such thing' };
  expect(await runDiagnostic('disk', failing, true)).toMatchObject([
    { ...expectedDiagnostic, state: 'missing', needed: true },
  ]);
  expect(await runDiagnostic('disk', failing, false)).toMatchObject([
    { ...expectedDiagnostic, state: 'poor' },
  ]);
});
