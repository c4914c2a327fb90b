/**
 * Runs a corpus of current syntax under Node.js and under the loader, as JavaScript and as TypeScript, and compares the results.
 *
 * @module-tag deep
 */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaNode } from 'execa';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { importAgain } from './import-file.ts';

const parent = temporaryFolder('syntax');

const RESOURCE = `const log = [];
const open = (name) => ({ name, [Symbol.dispose]: () => log.push('closed ' + name) });
const openLater = async (name) => ({ name, [Symbol.asyncDispose]: async () => log.push('closed later ' + name) });`;

/** Each sample is a module `lib`, and optionally an expression over its namespace. By default, that lists its exports. */
const CORPUS: { readonly [name: string]: string | readonly [lib: string, use: string] } = {
  'using at the top level': `${RESOURCE} using a = open('é'), b = open('b'); export const { name } = a; export let n = 1; n++; export { log };`,
  'await using at the top level': `${RESOURCE} await using a = await openLater('a');\nusing\tb = open('b'); export default [a.name, b.name, ...log]; export { log };`,
  'an exported resource': [
    `${RESOURCE} using a = open('a'); export { a }; export function f() { return a.name } export class C { static n = a.name }`,
    '[lib.a.name, lib.f(), lib.C.n]',
  ],
  'using in blocks and loops': `${RESOURCE} { using a = open('a'); using none = null; } for (using b of [open('b'), open('c')]) log.push(b.name); for await (await using d of [openLater('d')]) log.push(d.name); export { log };`,
  'using and errors': `let seen; try { using a = { [Symbol.dispose]() { throw new Error('second') } }; throw new Error('first') } catch (e) { seen = [e instanceof SuppressedError, e.error.message, e.suppressed.message] } export { seen };`,
  'using as a name':
    'const using = [1]; export const a = using[0]; export const text = `using x = ${using}`;',
  'disposable stacks': `${RESOURCE} { using stack = new DisposableStack(); stack.use(open('a')); stack.defer(() => log.push('deferred')); } export { log };`,
  fields:
    'class A { a; b = 1; static c = this.name; #d = 2; static #e() { return 3 } static { A.f = A.#e() } has(o) { return #d in o } } export default [Object.keys(new A()), A.c, A.f, new A().has({})];',
  'a field over a setter':
    'let seen = 0; class A { set x(v) { seen = v } } class B extends A { x = 4 } export default [new B().x, seen];',
  'the names of default exports': ['export default function () {}', 'lib.default.name'],
  'the name of a default class': ['export default class {}', 'lib.default.name'],
  'the name of a default arrow': ['export default () => {};', 'lib.default.name'],
  'the names of exported functions': [
    'export const f = () => {}, C = class {}; export let g; g = function () {};',
    '[lib.f.name, lib.C.name, lib.g.name]',
  ],
  'live bindings': [
    'export let n = 0, m = 0; export function step() { n++; [m] = [n + 1]; n ||= 9; n **= 2; for (m of [m + 1]); }',
    '(lib.step(), lib.step(), [lib.n, lib.m])',
  ],
  'patterns in exports': 'export const { a, b: [c = 2, ...d], ...e } = { a: 1, b: [undefined, 3], f: 4 };',
  'strings as export names': `const a = 1; export { a as 'a b', a as default };`,
  'exports of namespaces': [
    "export * as path from 'node:path'; export { sep as 'the sep' } from 'node:path'; export * from 'node:querystring';",
    "[lib.path.sep, lib['the sep'], typeof lib.parse, 'default' in lib]",
  ],
  'import attributes':
    "import data from './data.json' with { type: 'json' }; export default [data, (await import('./data.json', { with: { type: 'json' } })).default];",
  'import.meta':
    "export default [import.meta.main, import.meta.filename.startsWith(import.meta.dirname), import.meta.url.slice(0, 5), import.meta.resolve('./data.json').endsWith('/data.json'), import.meta.resolve('fs')];",
  'strict mode and this':
    'let threw = false; try { Object.freeze({ a: 1 }).a = 2 } catch { threw = true } export default [threw, this === undefined, (function () { return this })() === undefined];',
  'a hashbang': '#!/usr/bin/env node\nexport default 1;',
  'top-level await':
    'const out = []; for await (const n of (async function* () { yield 1; yield* [2] })()) out.push(n); export default [out, await Array.fromAsync([Promise.resolve(3)])];',
  'operators and literals':
    'let a = null, b = 1; a ??= 2; b &&= 3; export default [a, b, a?.x?.[0]?.(), 1_000, String(2n ** 64n), 0o17, "\\u{1F600}".length];',
  'regular expressions':
    "export default [/[\\p{L}--[a-z]]/v.test('a'), /(?i:a)b/.test('Ab'), /(?<n>a)|(?<n>b)/.exec('b').groups.n, /b/d.exec('ab').indices[0], /(?<=a)./s.test('a\\n')];",
  templates:
    'const tag = (s) => s; const f = () => tag`a\\u${1}`; export default [f() === f(), f().raw, f()[0] ?? null];',
  'optional catch, labels and new.target':
    'function F() { this.t = new.target === F } let n = 0; a: for (;;) { try { throw 1 } catch { n++; break a } } export default [new F().t, n];',
  hoisting:
    'export const a = f(); export function f() { return typeof b } export var b = 1; let early; try { c } catch (e) { early = e.name } const c = 1; export { early };',
};

/** A class makes TypeScript take the way through SWC. */
const FORMS = [
  ['JavaScript', 'mjs', ''],
  ['TypeScript', 'mts', '\nconst typed: number = 1;'],
  ['TypeScript with a class', 'mts', '\nclass Typed { n?: number }'],
] as const;

test.for(Object.entries(CORPUS))('%s', async ([, sample]) => {
  const [lib, use = '{ ...lib }'] = typeof sample === 'string' ? [sample] : sample;
  const folder = mkdtempSync(join(parent, 'sample-'));
  writeFileSync(join(folder, 'data.json'), '{ "n": 1 }');
  const mains = FORMS.map(([, extension, more], at) => {
    writeFileSync(join(folder, `lib${at}.${extension}`), lib + more);
    const main = `import * as lib from './lib${at}.${extension}'; export default JSON.stringify(${use});`;
    writeFileSync(join(folder, `main${at}.mjs`), main);
    return `main${at}.mjs`;
  });
  const printing = mains.map((main) => `console.log((await import('./${main}')).default);`);
  writeFileSync(join(folder, 'print.mjs'), printing.join('\n'));
  const { stdout } = await execaNode('print.mjs', { cwd: folder, nodeOptions: [] });

  for (const [at, line] of stdout.split('\n').entries()) {
    const loaded = (await importAgain(join(folder, mains[at]!)))['default'] as string;
    expect.soft(JSON.parse(loaded), FORMS[at]![0]).toEqual(JSON.parse(line));
  }
});
