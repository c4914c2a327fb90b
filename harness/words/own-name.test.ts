import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { executableName, withRunnableCommands } from './own-name.ts';

test('printed commands start with a name of the executable that the shell can find', () => {
  const here = mkdtempSync(join(tmpdir(), 'faultline-name-'));
  const bin = join(here, 'node_modules', '.bin');
  try {
    for (const folder of [bin, join(here, 'bin')]) {
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, 'faultline'), '');
      chmodSync(join(folder, 'faultline'), 0o755);
    }
    const main = join(here, 'dist', 'main.js');
    expect(executableName({ file: main, path: join(here, 'bin'), cwd: here })).toBe('faultline');
    expect(executableName({ file: join(bin, 'faultline'), path: bin, cwd: here })).toBe('npx faultline');
    expect(executableName({ file: main, path: bin, cwd: here })).toBe('node dist/main.js');
    expect(executableName({ file: main, path: '', cwd: join(here, 'bin') })).toBe(`node ${main}`);
    // In a checkout, npx runs the binary that package.json declares, also from subfolders.
    writeFileSync(join(here, 'package.json'), '{ "bin": { "faultline": "dist/main.js" } }');
    expect(executableName({ file: main, path: '', cwd: join(here, 'bin') })).toBe('npx faultline');
    expect(executableName({ file: join(here, 'other.js'), path: '', cwd: here })).toBe('node other.js');
  } finally {
    rmSync(here, { recursive: true });
  }
});

test("the executable's name is substituted only once in each command of a compound line", () => {
  const line = withRunnableCommands('to reproduce: faultline replay results/p');
  // The name depends on whether `faultline` is on PATH.
  expect(line).toMatch(/^to reproduce: (faultline|npx faultline|node \S+) replay results\/p$/);
  expect(withRunnableCommands(line)).toBe(line);
});
