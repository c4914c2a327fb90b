import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { importFile } from './import-file.ts';
import { ModuleCopy } from './module-copy.ts';
import { ModuleGraph } from './module-graph.ts';

/** Returns the path of the first file. */
function project(files: Record<string, string>): string {
  const folder = temporaryFolder('modules');
  for (const [path, text] of Object.entries({ 'package.json': '{ "type": "module" }', ...files })) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return join(folder, Object.keys(files)[0]!);
}

const COUNTER = 'let count = 0; export const next = () => ++count;';

test('each copy has fresh variables in own files, linked packages and libraries', async () => {
  const root = project({
    'main.ts': `
      import * as own from './own.js';
      import * as linked from 'linked';
      import * as library from 'library';
      import old from './old.cjs';
      import data from './data.json' with { type: 'json' };
      export const next = async () =>
        [own.next(), linked.next(), old.next(), ++data.count, (await import('./lazy')).next(), library.next()];`,
    'own.ts': COUNTER,
    'lazy/index.ts': COUNTER,
    'old.cjs':
      "sloppy = require('./data.json'); let count = 0; exports.next = () => (delete globalThis.sloppy, ++count);",
    'data.json': '{ "count": 0 }',
    'packages/linked/package.json': '{ "exports": "./index.ts" }',
    'packages/linked/index.ts': COUNTER,
    'node_modules/library/package.json': '{ "type": "module", "exports": { "import": "./index.js" } }',
    'node_modules/library/index.js': COUNTER,
  });
  symlinkSync('../packages/linked', join(dirname(root), 'node_modules/linked'));
  const graph = new ModuleGraph(root, 'copied');
  const [first, second] = [1, 2].map(() => new ModuleCopy(graph).importNow()) as {
    next: () => Promise<number[]>;
  }[];

  expect(await first!.next()).toEqual([1, 1, 1, 1, 1, 1]);
  expect(await first!.next()).toEqual([2, 2, 2, 2, 2, 2]);
  expect(await second!.next()).toEqual([1, 1, 1, 1, 1, 1]);
});

test.each<[string, Record<string, string>]>([
  ['an enum', { 'a.ts': 'enum E { A = 6, B } export const value = E.B;' }],
  ['a namespace', { 'a.ts': 'namespace N { export const x = 7; } export const value = N.x;' }],
  [
    'a parameter property',
    { 'a.ts': 'class C { constructor(readonly x: number) {} } export const value = new C(7).x;' },
  ],
  [
    'a type among imports',
    {
      'a.ts': "import { T, x } from './b.js'; export const value: T = x;",
      'b.ts': 'export type T = 7; export const x = 7;',
    },
  ],
  [
    'JavaScript that imports TypeScript',
    { 'a.js': "export { value } from './b.js';", 'b.ts': 'export const value: number = 7;' },
  ],
  [
    'a top-level await',
    { 'a.ts': "export { value } from './b.ts';", 'b.ts': 'export const value = await (async () => 7)();' },
  ],
  [
    'a cycle',
    {
      'a.ts': "import { b } from './b'; export function a() { return 7; } export const value = b;",
      'b.ts': "import { a } from './a'; export const b = a();",
    },
  ],
  [
    'a live binding',
    {
      'a.ts': "import { x, add } from './b'; add(); export const value = x;",
      'b.ts': 'export let x = 6; export const add = () => x++;',
    },
  ],
  [
    'its own require',
    {
      'a.ts':
        "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url); export const value = require('./b.json');",
      'b.json': '7',
    },
  ],
  [
    'import.meta',
    { 'a.ts': "const { url } = import.meta; export const value = url.endsWith('/a.ts') && 7;" },
  ],
  ['a byte order mark and CRLF', { 'a.ts': '\uFEFF// seven\r\nexport const value: number = 7;\r\n' }],
  [
    'a computed export of a library',
    {
      'a.ts': "export { value } from 'old';",
      'node_modules/old/index.js': "module.exports['val' + 'ue'] = 7;",
    },
  ],
  [
    'the paths of tsconfig.json',
    {
      'a.ts': "export { value } from '@/b';",
      'src/b.ts': 'export const value = 7;',
      'tsconfig.json': '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }',
    },
  ],
  [
    'the default export of a library',
    {
      'a.ts': "import Seven from 'new'; export const { value } = new Seven();",
      'node_modules/new/index.mjs': 'export default class { value = 7 }',
      'node_modules/new/package.json': '{ "main": "index.mjs" }',
    },
  ],
  [
    'the default export of CommonJS',
    {
      'a.ts':
        "import three from 'old'; import four from './four.cjs'; export const value = three() + four();",
      'node_modules/old/index.js': 'module.exports = () => 3;',
      'four.cjs': 'module.exports = () => 4;',
    },
  ],
  [
    'the default export of a built-in module',
    {
      'a.ts':
        "import assert from 'node:assert'; import * as path from 'node:path'; assert(path.sep); export const value = 7;",
    },
  ],
  [
    'the default export of JSON',
    { 'a.ts': "import list from './b.json'; export const [value] = list;", 'b.json': '[7]' },
  ],
])('a file with %s loads', async (_, files) => {
  expect((await importFile(project(files)))['value']).toBe(7);
});

test('errors name the line of the source', async () => {
  const throwing = project({
    'a.ts': "enum E {\n  A,\n}\ninterface I {\n  x: E;\n}\nthrow new Error('here');",
  });
  await expect(importFile(throwing)).rejects.toHaveProperty(
    'stack',
    expect.stringMatching(/^Error: here\n.*a\.ts:7:/),
  );
  await expect(importFile(project({ 'a.ts': "import './b.js';", 'b.ts': '\n\nlet = = 1;' }))).rejects.toThrow(
    /b\.ts:3\)$/,
  );
  await expect(importFile(project({ 'a.ts': "import './gone.js';" }))).rejects.toThrow(
    /'\.\/gone\.js', which .*a\.ts imports/,
  );
});

test('the files of an installed compiler that starts the project are not taken for those of the user', () => {
  const root = project({
    'node_modules/compiler/bin.cjs': `require.extensions['.ts'] = (module, file) => module._compile('exports.ran = 1', file);
      module.exports = require('../../app.ts');`,
    'app.ts': '',
  });
  const graph = new ModuleGraph(root, 'copied');

  expect(new ModuleCopy(graph).importNow()['ran']).toBe(1);
  expect(graph.ownFiles).toEqual([]);
});

test('a hook that compiles with esbuild is replaced by the translation, and other hooks stay', () => {
  const root = project({
    'main.cjs': `require('esbuild-register');
      require.extensions['.sql'] = (module) => void (module.exports = 'query');
      exports.loaded = [require('./app.ts').port, require('./all.sql')];`,
    'node_modules/esbuild-register/index.js': "require.extensions['.ts'] = require('esbuild').transformSync;",
    'node_modules/esbuild/index.js': "exports.transformSync = () => { throw new Error('needs a thread'); };",
    'app.ts': 'export const port: number = 80;',
    'all.sql': '',
  });

  expect(new ModuleCopy(new ModuleGraph(root, 'copied')).importNow()['loaded']).toEqual([80, 'query']);
});
