/** Tests whether the bundle or the compiled modules of a program are started, in a copy of the build. */
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type * as Built from './built.ts';

let folder: string;
beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-built-')));
  mkdirSync(join(folder, 'dist/harness/cli'), { recursive: true });
  mkdirSync(join(folder, 'dist/platform/node'), { recursive: true });
  mkdirSync(join(folder, 'dist/bundled'));
  cpSync(
    new URL('../../dist/platform/node/built.js', import.meta.url),
    join(folder, 'dist/platform/node/built.js'),
  );
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
});
afterEach(() => rmSync(folder, { recursive: true }));

const HOUR = 3600;
const touchAtHour = (hour: number, path: string): void => {
  writeFileSync(join(folder, path), '');
  utimesSync(join(folder, path), hour * HOUR, hour * HOUR);
};

async function loadBuiltModule(name: string): Promise<string> {
  const { builtModule } = (await import(
    pathToFileURL(join(folder, 'dist/platform/node/built.js')).href
  )) as typeof Built;
  const url = builtModule(pathToFileURL(join(folder, 'dist/harness/cli/main.js')).href, name);
  return url.href.slice(pathToFileURL(folder).href.length + 1);
}

test('a built module resolves to the bundle if that is newer than the compiler output', async () => {
  expect(await loadBuiltModule('start')).toBe('dist/harness/cli/start.js');
  touchAtHour(2, 'dist/bundled/start.js');
  expect(await loadBuiltModule('start')).toBe('dist/bundled/start.js');
  touchAtHour(1, 'dist/.tsbuildinfo');
  expect(await loadBuiltModule('start')).toBe('dist/bundled/start.js');
  expect(await loadBuiltModule('other')).toBe('dist/harness/cli/other.js');
  touchAtHour(3, 'dist/.tsbuildinfo');
  expect(await loadBuiltModule('start')).toBe('dist/harness/cli/start.js');
});
