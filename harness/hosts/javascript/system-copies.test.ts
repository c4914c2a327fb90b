import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { simulate } from './sim/testing/simulate.ts';
import { SystemCopies } from './system-copies.ts';

/** Two nodes and a restarted one each evaluate `count` twice. Returns the results, and what the nodes share. */
async function countsOf(
  count: string,
  library = '',
  top = '',
  shared: readonly string[] = [],
): Promise<string> {
  const folder = temporaryFolder('copies');
  const main = /\bexport /.test(library) ? 'index.mjs' : 'index.js';
  const files = {
    'system.mjs': `import * as library from 'library'; ${top}
      const report = async (env) => env.log(String(await (${count})));
      const createNode = (env) => ({ onStart: () => [5, 10].map((ms) => setTimeout(report, ms, env)) });
      export default { asynchronous: true, shared: ${JSON.stringify(shared)}, createNode };`,
    [`node_modules/library/${main}`]: library,
    'node_modules/library/package.json': JSON.stringify({ main, dependencies: { inner: '*' } }),
    'node_modules/library/tsconfig.json': '{ "extends": "not-installed" }',
    'node_modules/inner/package.json': '{ "exports": { "import": "./a.mjs", "require": "./b.js" } }',
    'node_modules/inner/a.mjs': 'let count = 0; export const imported = () => ++count;',
    'node_modules/inner/b.js': 'let count = 0; exports.required = () => ++count;',
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }

  const copies = new SystemCopies(join(folder, 'system.mjs'));
  const system = await copies.describe();
  const copier = copies.copier();
  const { logs } = await simulate(
    system,
    async ({ host, until }) => {
      await until(20).then(() => host.crash('n1'));
      await host.restart('n1').then(() => until(40));
    },
    { nodes: 2, copier },
  );
  return [logs.map((line) => line.replace(/^n\d | \{\}$/g, '')).join(''), ...copier.sharedPackages].join(' ');
}

/** A module that exports one page of memory as `m`. */
const WASM = "Buffer.from('0061736d010000000503010001070501016d0200', 'hex')";

test.each<[string, string, string?, string?]>([
  ['globalThis', "'one' in globalThis ? ++one : (globalThis.one = 1)"],
  ['a global symbol', "++(global[Symbol.for('two')] ??= { count: 0 }).count"],
  ['a fixed global', '++fixed.count', "Object.defineProperty(globalThis, 'fixed', { value: { count: 0 } });"],
  ['a replaced global', 'atob()', 'let count = 0; globalThis.atob = () => ++count;'],
  [
    'an undeclared variable',
    'library.next()',
    "exports.next = () => (loose = typeof loose === 'undefined' ? 1 : loose + 1);",
  ],
  ['process', '(process.three = (imported.three ?? 0) + 1)', '', "import imported from 'node:process';"],
  ['the environment', "(process.env.FOUR = `${process.env.FOUR ?? ''}x`).length"],
  ['a lazy require', 'library.next()', "exports.next = () => require('inner').required();"],
  [
    'a dynamic import in CommonJS',
    'library.import()',
    "module.exports = { async import() { return (await import('inner')).imported(); } };",
  ],
  [
    'createRequire',
    'library.required()',
    "import { createRequire } from 'module'; export const { required } = createRequire(import.meta.url)('inner');",
  ],
  [
    'CommonJS with __esModule',
    'library.default.default()',
    "exports.__esModule = true; exports.default = require('inner').required;",
  ],
  ['a global of a module that awaits', '++five.count', '', 'await 0; globalThis.five ??= { count: 0 };'],
  [
    'the memory of WebAssembly',
    '++new Uint8Array(library.instance.exports.m.buffer)[0]',
    `export const { instance } = await WebAssembly.instantiate(${WASM});`,
  ],
])('nodes do not share %s', async (_, count, library, top) => {
  expect(await countsOf(count, library, top)).toBe('112212');
});

test('a listed package is shared with its dependencies, and a wrong name is an error', async () => {
  expect(await countsOf('imported()', '', "import { imported } from 'inner';", ['library'])).toBe(
    '123456 library,`shared` lists it',
  );
  await expect(countsOf('1', '', '', ['libary'])).rejects.toThrow('no such package');
});

test('a library whose import cannot be simulated is shared, and named', async () => {
  const library =
    'try { new MessageChannel().port1.close(); } catch {} let count = 0; exports.next = () => ++count;';
  expect(await countsOf('library.next()', library)).toBe('123456 library,importing it uses a MessageChannel');
});
