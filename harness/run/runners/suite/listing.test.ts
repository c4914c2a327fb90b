/** Which tests are read from a runner's listing, and how the programs of a build are told apart. */
import { writeFileSync, chmodSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';
import type { TestBuild } from '../build/build-tests.ts';
import type { TestProgram } from '../build/build-tool.ts';
import { builtTests } from './built-suite.ts';
import { CTEST_TESTS } from './ctest-tests.ts';
import { nodeTests } from './node-tests.ts';
import { pytestTests } from './pytest-tests.ts';
import { builtSuite } from './suite.ts';
import { GO_TESTS, rustTests, selectorOfProgram } from './test-programs.ts';
import {
  isAtMost,
  membersOf,
  testsNamed,
  type Activity,
  type ListedTest,
  type Listing,
  type TestSelector,
} from './test-selector.ts';

const folder = temporaryFolder('listing');
const IDLE: Activity = { threads: 0, processes: 1, waits: 0, cpus: 2 };
const listing = (text: string, fields: Partial<Listing> = {}): Listing => ({
  hasPassed: true,
  hasExited: true,
  lines: text.split('\n'),
  report: text,
  activity: IDLE,
  ...fields,
});
const wordsOf = (text: string): readonly string[] => text.split(' ').filter(Boolean);
const list = (selector: TestSelector, args: string, result: Listing): Promise<readonly ListedTest[]> =>
  selector.list(wordsOf(args), async () => result);
const treeOf = (tests: readonly ListedTest[]): string =>
  tests
    .map((one) => (membersOf(one).length === 0 ? one.name : `${one.name}(${treeOf(membersOf(one))})`))
    .join(' ');

function program(name: string, contents: string): string {
  writeFileSync(join(folder, name), contents, 'latin1');
  return join(folder, name);
}

const GOOGLE_PROGRAM = program('google', '\x7fELF This program contains tests written using');
const RUST_PROGRAM = program('rust', '\x7fELF argument for --test-threads');
const SELECTORS = {
  ctest: CTEST_TESTS,
  go: GO_TESTS,
  rust: rustTests(() => []),
  google: selectorOfProgram(GOOGLE_PROGRAM)!,
  node: nodeTests(process.execPath, folder),
  pytest: pytestTests(folder),
};
program('a.py', '');
const GO_LIST = 'TestA\nBenchmarkB\nok';
const PYTEST_LIST = 'a.py::f[1]\na.py::f[2]\na.py::g\nb.py::h\n\nb.py::warned';

test.each<[runner: keyof typeof SELECTORS, args: string, output: string, tests: string]>([
  ['ctest', '', '  Test #1: a', 'a'],
  ['ctest', '--rerun-failed', '  Test #1: a', ''],
  ['go', '', GO_LIST, 'TestA'],
  ['go', '-test.run=A|B', GO_LIST, 'TestA'],
  ['go', '-test.run=A/x', GO_LIST, 'TestA'],
  ['go', '-test.run=A/x|B', GO_LIST, ''],
  ['go', '-test.bench=.', GO_LIST, ''],
  ['rust', '', 'a: test\nb: benchmark', 'a'],
  ['rust', '--list', 'a: test', ''],
  ['rust', '--bench', 'a: test', ''],
  [
    'google',
    '',
    '  Stray\nPool.\n  Stops\n  Runs/0  # GetParam() = 1\nlog\n  Indented',
    'Pool.Stops Pool.Runs/0',
  ],
  ['google', '--gtest_list_tests', 'Pool.\n  Stops', ''],
  ['node', '', '["a.js",[["f",true],["g",false]]]\n', 'a.js:f a.js:g'],
  ['node', '', '["b.js",[]]\n["a.js",[["f",false]]]\n', 'a.js(a.js:f) b.js'],
  ['node', '--test-shard=1/2', '["a.js",[]]\n', ''],
  ['pytest', '', PYTEST_LIST, 'a.py(a.py::f(a.py::f[1] a.py::f[2]) a.py::g) b.py::h'],
  ['pytest', 'a.py::f a.py::g', PYTEST_LIST, 'a.py::f(a.py::f[1] a.py::f[2]) a.py::g b.py::h'],
  ['pytest', 'a.py::f[1]', 'a.py::f[1]\n', 'a.py::f[1]'],
  ['pytest', '--pyargs', PYTEST_LIST, ''],
])('%s with `%s` lists %j as: %s', async (runner, args, output, tests) => {
  expect(treeOf(await list(SELECTORS[runner], args, listing(output)))).toBe(tests);
  expect(
    await list(SELECTORS[runner], args, listing(output, { hasPassed: false, hasExited: false })),
  ).toEqual([]);
});

test.each<[args: string, activity: Partial<Activity>, isQuiet: boolean]>([
  ['--test-threads=2', { threads: 1 }, true],
  ['--test-threads=2', { threads: 2 }, false],
  ['--test-threads=2', { threads: 1, cpus: 1 }, false],
  ['--test-threads=1', { threads: 1 }, false],
])('a test of Rust with %s and %j is quiet: %s', async (args, activity, isQuiet) => {
  const [one] = await list(SELECTORS.rust, args, listing('a: test'));
  expect(one!.isQuiet({ ...IDLE, ...activity })).toBe(isQuiet);
});

test('any further thread, process or wait makes a test active', () => {
  const changes = [{}, { threads: 1 }, { processes: 2 }, { waits: 1 }];
  expect(changes.map((change) => isAtMost(IDLE)({ ...IDLE, ...change }))).toEqual([
    true,
    false,
    false,
    false,
  ]);
});

test.each([
  ['a script', program('script', '#!/bin/sh testing: warning: no tests to run')],
  ['another program', program('other', '\x7fELF')],
  ['a missing file', join(folder, 'missing')],
])('%s has no tests to select', (_, file) => {
  expect(selectorOfProgram(file)).toBeUndefined();
});

test('with `--exact`, the filters of Rust stay as they are when tests are skipped', () => {
  expect(SELECTORS.rust.except!(['--exact', 'a', 'b'], ['b']).join(' ')).toBe('--exact a b --skip b');
});

test.each([
  ['a.py::f', 'a.py::f(a.py::f[1] a.py::f[2])'],
  ['b.py', 'b.py::h'],
  ['b', ''],
])('the name %s selects: %s', async (name, tests) => {
  expect(treeOf(testsNamed(name, await list(SELECTORS.pytest, '', listing(PYTEST_LIST))))).toBe(tests);
});

const goPackage = (path: string): Partial<TestProgram> => ({ kind: 'go test', cwd: join(folder, path) });
const BUILDS = {
  'one package': [goPackage('a')],
  packages: [goPackage('.'), goPackage('a')],
  crates: [
    { kind: 'cargo test', name: 'pool-0123456789abcdef', file: RUST_PROGRAM },
    { kind: 'cargo test', name: 'pool-fedcba9876543210', file: RUST_PROGRAM },
    { kind: 'doc test', name: 'rust_out', title: 'example', file: RUST_PROGRAM },
  ],
} satisfies Record<string, Partial<TestProgram>[]>;
const selectorOfBuild = (name: keyof typeof BUILDS): TestSelector =>
  builtTests(
    { programs: BUILDS[name].map((one) => ({ args: [], variables: {}, ...one })) } as unknown as TestBuild,
    folder,
  );

test.each<[build: keyof typeof BUILDS, tests: string]>([
  ['one package', 'TestA'],
  ['packages', 'TestA a:TestA'],
  ['crates', 'pool:f pool#2:f example'],
])('a build of %s has the tests %s', async (build, tests) => {
  expect(treeOf(await list(selectorOfBuild(build), '', listing('TestA\nf: test')))).toBe(tests);
});

test.each<[build: keyof typeof BUILDS, name: string, only: string, except: string]>([
  ['one package', 'TestA', "0='-test.run=^TestA$'", "0='-test.skip=^TestA$'"],
  ['packages', 'TestA', "0='-test.run=^TestA$'", "0='-test.skip=^TestA$'"],
  ['packages', 'a:TestA', "1='-test.run=^TestA$'", "1='-test.skip=^TestA$'"],
  ['packages', 'a', '1=', '1-'],
  ['crates', 'pool#2:f', '1=--exact f', '1=--exact --skip f'],
  ['crates', 'example', '2=', '2-'],
])('in a build of %s, %s is selected and skipped in its own program', (build, name, only, except) => {
  expect(selectorOfBuild(build).only([], name)).toEqual(['only', only]);
  expect(selectorOfBuild(build).except!([], [name])).toEqual(['all', except]);
});

test('a name without its program is refused with an example', () => {
  expect(() => selectorOfBuild('crates').only([], 'f')).toThrow('as in pool:f');
});

test('a test of Node.js is quiet unless it waits, and a file without tests is not', async () => {
  const tests = await list(SELECTORS.node, '', listing('["a.js",[["f",true],["g",false]]]\n["b.js",[]]'));
  expect(tests.map((one) => one.isQuiet(IDLE))).toEqual([false, true, false]);
});

test.each([
  [20, '[id].js'],
  [21, '[[]id].js'],
])('Node.js %i gets the file [id].js as %s', (version, word) => {
  const node = program(`node${version}`, `#!/bin/sh\necho v${version}.0.0`);
  chmodSync(node, 0o755);
  expect(nodeTests(node, folder).only([], '[id].js')).toEqual([word]);
});

test('a program of Rust that cannot list its tests is not run with a wrong filter', () => {
  expect(() => selectorOfProgram(RUST_PROGRAM)!.except!(['a'], ['b'])).toThrow('cannot list the tests');
});

test.each([
  ['go test', true],
  [undefined, false],
])('a build of the kind %s is a suite: %s', (kind, isSuite) => {
  const build = {
    programs: [{ kind, name: 'a', cwd: folder, args: [], variables: {} }],
  } as unknown as TestBuild;
  expect(builtSuite(build, folder) !== undefined).toBe(isSuite);
});
