/** Tests run what `build/transpile.js` writes, so it must leave no old code behind. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../build/paths.js';

/** Creates a repository with the given files, and builds it. */
async function builtRepository(...files: string[]) {
  const root = mkdtempSync(join(tmpdir(), 'faultline-transpile-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const at = (path: string) => join(root, path);
  const write = (path: string, text = 'export const value = 1;') => {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), text);
  };
  const script = "import('./build/transpile.js').then((build) => build.transpileChanged())";
  const build = () => execa(process.execPath, ['-e', script], { cwd: root });

  for (const file of ['build/transpile.js', 'build/paths.js', 'package.json', 'tsconfig.base.json'])
    cpSync(join(ROOT, file), at(file));
  symlinkSync(join(ROOT, 'node_modules'), at('node_modules'));
  for (const file of files) write(file);
  await build();

  // File times advance in ticks, and an edit must fall into a later one than the build.
  const now = () => (write('dist/bundled/main.js'), statSync(at('dist/bundled/main.js')).ctimeMs);
  await expect.poll(now).toBeGreaterThan(now());
  return { at, write, build, has: (path: string) => existsSync(at(path)) };
}

test('the output of a deleted source is removed with the bundle, and other files stay', async () => {
  const deleted = ['nemesis/a.ts', 'checkers/porcupine/src/b.ts'];
  const outputs = ['dist/nemesis/a.js', 'checkers/porcupine/dist/b.js', 'dist/bundled'];
  const kept = ['dist/nemesis/c.js', 'dist/harness/views/html/page.min.js'];
  const { at, build, has } = await builtRepository(...deleted, 'nemesis/c.ts', kept[1]!);
  await build();
  expect(outputs.filter(has)).toEqual(outputs);

  for (const file of deleted) rmSync(at(file));
  await build();

  expect([...outputs, ...kept].filter(has)).toEqual(kept);
});

test('a source that is replaced by an older copy is built again', async () => {
  const { at, write, build } = await builtRepository('nemesis/a.ts');

  write('backup', 'export const value = 2;');
  utimesSync(at('backup'), 1, 1);
  renameSync(at('backup'), at('nemesis/a.ts'));
  await build();

  expect(readFileSync(at('dist/nemesis/a.js'), 'utf8')).toContain('value = 2');
});

test('a source with a syntax error has no output', async () => {
  const { write, build, has } = await builtRepository('nemesis/a.ts');

  write('nemesis/a.ts', 'export const value = ;');

  await expect(build()).rejects.toThrow('Unexpected token');
  expect(has('dist/nemesis/a.js')).toBe(false);
});
