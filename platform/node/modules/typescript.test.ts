/**
 * Compares the loader with `tsc` and with Node.js.
 *
 * @module-tag deep
 */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execaNode } from 'execa';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { compileModule } from './compile.ts';
import { importAgain } from './import-file.ts';

const parent = temporaryFolder('typescript');
const LEGACY = { experimentalDecorators: true, target: 'es2021' };
const ES_MODULE = "Object.defineProperty(exports, '__esModule', { value: true }); exports.default = 'inner';";

/** Returns the path of the first file. */
function save(files: Record<string, string>): string {
  const folder = mkdtempSync(join(parent, 'case-'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return join(folder, Object.keys(files)[0]!);
}

const resultOf = async (files: Record<string, string>): Promise<unknown> =>
  (await importAgain(save(files)))['default'];

test.each<[string, string, object?]>([
  [
    'a parameter property',
    'class C { q = this.n + 1; constructor(private n: number) {} } export default new C(2).q',
    { target: 'es2021' },
  ],
  [
    'an assigned field',
    'let seen; class A { set x(v: number) { seen = v } } class B extends A { x = 4 } new B(); export default seen',
    { target: 'es2021' },
  ],
  [
    'a field without a value',
    'class C { x?: number } export default Object.keys(new C())',
    { useDefineForClassFields: false },
  ],
  ['a defined field', 'class C { x?: number } export default Object.keys(new C())'],
  [
    'a standard decorator',
    'const twice = (f: any, c: any) => () => c.kind + 2 * f(); class C { @twice m() { return 2 } } export default new C().m()',
  ],
  [
    'a standard field decorator',
    'const more = () => (v: number) => v + 1; class C { @more x = 3; accessor y = 1 } export default [new C().x, new C().y]',
  ],
  [
    'a legacy field decorator',
    'let seen; const d = (_: any, k: string) => { seen = k }; class C { @d x = 3 } export default [new C().x, seen]',
    LEGACY,
  ],
  [
    'a parameter decorator',
    'let seen; const d = (_: any, k: any, i: number) => { seen = i }; class C { m(a: 1, @d b: 2) {} } export default seen',
    LEGACY,
  ],
  [
    'decorator metadata',
    `let seen; (Reflect as any).metadata = (k: string, v: any) => () => { if (k === 'design:paramtypes') seen = v[0].name };
    const d = () => {}; class Db {} @d class C { constructor(db: Db) {} } delete (Reflect as any).metadata; export default seen`,
    { ...LEGACY, emitDecoratorMetadata: true },
  ],
  ['`using`', 'let seen; { using r = { [Symbol.dispose]() { seen = 1 } }; } export default seen'],
])('%s means what it does to tsc', async (_, source, given) => {
  const compilerOptions = { target: 'es2022', module: 'esnext', ...given };
  const { outputText } = ts.transpileModule(source, {
    compilerOptions: ts.convertCompilerOptionsFromJson(compilerOptions, '.').options,
  });
  const { stdout } = await execaNode(
    save({
      'print.mjs': "console.log(JSON.stringify((await import('./a.mjs')).default))",
      'a.mjs': outputText,
    }),
    { nodeOptions: [] },
  );

  const files = {
    'a.ts': source,
    'tsconfig.json': '{ "extends": "./base.json" }',
    'base.json': JSON.stringify({ compilerOptions }),
  };
  expect(JSON.stringify(await resultOf(files))).toBe(stdout);
});

test.each([
  ['no tsconfig.json', {}],
  ['a tsconfig.json for other files', { 'tsconfig.json': '{ "include": ["src"] }' }],
])('with %s, both kinds of decorator work, and the guess is reported', async (_, settings) => {
  const decorators = [
    'const twice = (_: any, __: string, d: PropertyDescriptor) => { const f = d.value; d.value = () => 2 * f(); };',
    'const twice = (f: any, _: ClassMethodDecoratorContext) => () => 2 * f();',
  ];
  for (const decorator of decorators) {
    const files = {
      'a.ts': `${decorator} class C { @twice m() { return 2 } } export default new C().m();`,
      ...settings,
    };

    expect(await resultOf(files)).toBe(4);
    expect(compileModule(save(files), false).guessesDecorators).toBe(true);
  }
  expect(
    compileModule(save({ 'a.ts': '/**\n * @param a\n */ class C {}', ...settings }), false).guessesDecorators,
  ).toBe(false);
});

test('a statement keeps its line, although fields and decorators are moved', async () => {
  const source = `const d = () => {};
    const line = () => Number(/a\\.ts:(\\d+)/g[Symbol.match](new Error().stack!)[1].slice(5));
    @d class C {
      first() { return line(); }

      @d second() {
        return line();
      }
      @d late = 1;
    }
    export default [new C().first(), new C().second(), line()];`;

  for (const compilerOptions of [LEGACY, {}])
    expect(await resultOf({ 'a.ts': source, 'tsconfig.json': JSON.stringify({ compilerOptions }) })).toEqual([
      4, 7, 11,
    ]);
});

const withOptions = (compilerOptions: object) => ({ 'tsconfig.json': JSON.stringify({ compilerOptions }) });
const COMMONJS = withOptions({ module: 'commonjs' });

test.each<[string, Record<string, string>, unknown]>([
  [
    'a function from `import * as`',
    {
      'a.ts': "import * as f from './f.cjs'; export default [f(), f.more];",
      'f.cjs': 'module.exports = () => 1; module.exports.more = 2;',
      ...COMMONJS,
    },
    [1, 2],
  ],
  [
    'fields without a target',
    { 'a.ts': 'class C { x?: number } export default Object.keys(new C());', ...COMMONJS },
    [],
  ],
  [
    'the paths of a referenced project',
    {
      'a.ts': "export { default } from '@app/b';",
      'b.ts': 'export default 1;',
      'tsconfig.json': '{ "files": [], "references": [{ "path": "./tsconfig.app.json" }] }',
      'tsconfig.app.json': '{ "compilerOptions": { "paths": { "@app/*": ["./*"] } } }',
    },
    1,
  ],
  [
    'merged namespaces',
    {
      'a.ts': 'namespace N { export let a = 1; } namespace N { export const b = a + 1; } export default N.b;',
    },
    2,
  ],
  [
    'a string that looks like code',
    {
      'a.mjs': `const { url } = import.meta; export default ['import.meta', 'await jitiImport("x")', typeof url];`,
    },
    ['import.meta', 'await jitiImport("x")', 'string'],
  ],
])('%s', async (_, files, expected) => {
  expect(await resultOf(files)).toEqual(expected);
});

test.each([
  [false, 'String Number String String String Array Date Object String Array'],
  [true, 'String Number String Object Object Array Object Object String Array'],
])('decorator metadata follows types into other files, with `strict: %s`', async (strict, expected) => {
  const file = save({
    'a.ts': `import { Role, type Level as Rank } from './index'; import type { Id } from './types';
      const seen: string[] = []; // é
      (Reflect as any).metadata = (key: string, value: any) => () => void (key === 'design:type' && seen.push(value.name));
      const d = () => {};
      type Name = string | null; type Ids = Id[];
      class C { @d a: Role; @d b: Rank; @d c: Id; @d e: Name; @d f: string | null; @d g: Ids; @d h: Date | null; @d i: Role | Rank; @d j: Role.A; @d k: readonly string[] }
      delete (Reflect as any).metadata;
      export default seen.join(' ');`,
    'index.ts': "export * from './types';",
    'types.ts':
      "export enum Role { A = 'a' } export enum Level { Low } export type Id = string & { brand: 1 };",
    ...withOptions({ ...LEGACY, emitDecoratorMetadata: true, strict }),
  });
  expect((await importAgain(file))['default']).toBe(expected);

  writeFileSync(join(file, '../types.ts'), 'export enum Role { A } export enum Level {} export type Id = 1;');
  expect((await importAgain(file))['default']).toMatch(/^Number Number Number/);
});

test.each([
  ["import { Options } from './types';", 'Options | undefined', 'Object'],
  ["import { Name } from './types.js';", 'Name | null', 'String'],
  ["import * as Types from './types';", 'Types.Options', 'Object'],
  ["import Options from 'only-types';", 'Options<1> | undefined', 'Object'],
  ["import { Shape } from './fails';", 'Shape | undefined', 'Object'],
  ["import { Db } from './db';", 'Db | undefined', 'Db'],
])('for decorator metadata, `%s` is loaded only if it has a value', async (head, type, expected) => {
  const files = {
    'a.ts': `${head} let seen; (Reflect as any).metadata = (key: string, types: any) => () => { if (key === 'design:paramtypes') seen = types[0].name };
      const d = () => {}; @d class C { constructor(given: ${type}) {} } delete (Reflect as any).metadata; export default seen;`,
    'types.d.ts': 'export interface Options {} export type Name = string;',
    'fails.ts': "export interface Shape {} throw new Error('loaded');",
    'db.ts': 'export interface Db {} export class Db {}',
    ...withOptions({ ...LEGACY, emitDecoratorMetadata: true }),
  };

  expect(await resultOf(files)).toBe(expected);
});

test('metadata names a class once its missing module exists', async () => {
  const file = save({
    'a.ts': `import { Db } from './db'; let seen; (Reflect as any).metadata = (_: string, type: any) => () => { seen = type.name };
      const d = () => {}; class C { @d db: Db } delete (Reflect as any).metadata; export default seen;`,
    ...withOptions({ ...LEGACY, emitDecoratorMetadata: true }),
  });
  expect((await importAgain(file))['default']).toBe('Object');

  writeFileSync(join(file, '../db.ts'), 'export class Db {}');
  expect((await importAgain(file))['default']).toBe('Db');
});

const IS_MODULE = { 'package.json': '{ "type": "module" }' };

test.each([
  ["import { type Plugin } from './plugin.ts';", true],
  ["import { type Plugin } from './plugin.ts'; class Host {}", true],
  ["import { unused } from './plugin.ts'", true],
  ["import type { Plugin } from './plugin.ts';", false],
  ["import { Plugin } from './plugin.ts';", false],
  ["import { type Options } from './types'; class Host {}", false],
])('beside a project with verbatimModuleSyntax, `%s` loads its module: %s', async (head, expected) => {
  const files = {
    'a.ts': `${head}\nimport { loaded } from './state.ts'; export default loaded.length > 0;`,
    'plugin.ts':
      "import { loaded } from './state.ts'; loaded.push(1); export type Plugin = 1; export const unused = 1;",
    'state.ts': 'export const loaded = [];',
    'types.d.ts': 'export interface Options {}',
    'tsconfig.json': '{ "compilerOptions": { "verbatimModuleSyntax": true }, "include": ["src"] }',
    ...IS_MODULE,
  };

  expect(await resultOf(files)).toBe(expected);
});

test.each<[object, string, string[], boolean]>([
  [{}, '', ['x'], false],
  [{ outDir: 'dist', erasableSyntaxOnly: true }, '', ['x'], false],
  [{ outDir: 'dist' }, '', [], true],
  [{}, 'constructor(private n = 1) {}', ['n'], false],
])(
  'without a target, an ES module with %j and `%s` has the fields %j',
  async (options, member, fields, isGuess) => {
    const files = {
      'a.ts': `class C { x?: number; ${member} } export default Object.keys(new C());`,
      ...withOptions({ module: 'esnext', ...options }),
      ...IS_MODULE,
    };

    expect(await resultOf(files)).toEqual(fields);
    expect(compileModule(save(files), false).guessesFields).toBe(isGuess);
  },
);

test.each([
  '{ "extends": "absent" }',
  '{ "compilerOptions": { "paths": { "*": ["no-base/*"] } } }',
  '{ "compilerOptions": { "paths": { "./b.mjs": ["./c.mjs"], "#b": ["./c.mjs"] } } }',
  '[1',
])('JavaScript ignores the tsconfig.json %s', async (text) => {
  const files = {
    'a.mjs': "import b from '#b'; export default [b, await import('absent').catch(({ code }) => code)];",
    'b.mjs': 'export default 1;',
    'c.mjs': 'export default 2;',
    'package.json': '{ "imports": { "#b": "./b.mjs" } }',
    'tsconfig.json': text,
  };

  expect(await resultOf(files)).toEqual([1, 'ERR_MODULE_NOT_FOUND']);
});

test('JavaScript has `paths` for an import that Node.js would not find', async () => {
  const files = {
    'a.mjs': "export { default } from '@app/b';",
    'b.ts': 'export default 1;',
    ...withOptions({ paths: { '@app/*': ['./*'] } }),
  };

  expect(await resultOf(files)).toBe(1);
});

test('a syntax error names its line', async () => {
  await expect(resultOf({ 'a.ts': 'class C {}\n\n\n\nlet a: = 1;\n' })).rejects.toThrow(/a\.ts:5\)/);
});

test.each([
  ['a.mjs', {}, { default: 'inner' }],
  ['a.mts', {}, { default: 'inner' }],
  ['a.ts', { 'package.json': '{ "type": "module" }' }, { default: 'inner' }],
  ['a.ts', { 'tsconfig.json': '{ "compilerOptions": { "module": "commonjs" } }' }, 'inner'],
  ['a.cts', {}, 'inner'],
])('%s with %j imports the default of compiled CommonJS as %j', async (name, settings, expected) => {
  const files = {
    [name]: "import lib from './lib.cjs'; export default lib;",
    'lib.cjs': ES_MODULE,
    ...settings,
  };

  expect(await resultOf(files)).toEqual(expected);
});

test.each([
  ['a.mjs', 'b.mjs', 'export const other = 1;'],
  ['a.ts', 'b.ts', 'export const other = 1;'],
  ['a.mjs', 'b.cjs', 'exports.other = 1;'],
])('%s cannot use a name that %s does not export', async (importer, name, text) => {
  const files = { [importer]: `import { LIMIT } from './${name}'; export default 2 > LIMIT;`, [name]: text };

  await expect(resultOf(files)).rejects.toThrow(/no export named LIMIT/);
});

test('a type, and a name that CommonJS adds later, may be imported', async () => {
  const files = {
    'a.ts':
      "import { Size } from './b.ts'; import { late, fill } from './c.cjs'; export { Size }; const size: Size = 1; fill(); export default size + late;",
    'b.ts': 'export type Size = number; export const other = 1;',
    'c.cjs': 'exports.fill = () => { exports.late = 2; };',
  };

  expect(await resultOf(files)).toBe(3);
});

test.each<[string, Record<string, string>, string[]]>([
  ['an installed 5', { 'node_modules/typescript/package.json': '{ "version": "5.9.3" }' }, []],
  ['an installed 7', { 'node_modules/typescript/package.json': '{ "version": "7.1.2" }' }, ['x']],
  ['a required 6', { 'package.json': '{ "devDependencies": { "typescript": "^6.0.0" } }' }, ['x']],
  [
    'an alias of 6',
    { 'package.json': '{ "devDependencies": { "typescript": "npm:@typescript/typescript6@6.0.2" } }' },
    ['x'],
  ],
  ['a required 5', { 'package.json': '{ "dependencies": { "typescript": "~5.4" } }' }, []],
])(
  'without a target, a field without a value follows the TypeScript of the project: %s',
  async (_, files, keys) => {
    const main = 'class C { x?: number } export default Object.keys(new C())';
    const config = '{ "compilerOptions": { "module": "commonjs", "outDir": "dist" } }';

    expect(await resultOf({ 'main.ts': main, 'tsconfig.json': config, ...files })).toEqual(keys);
  },
);
