import { expect, test } from 'vitest';
import { CTEST_TESTS } from './ctest-tests.ts';
import { nodeTests } from './node-tests.ts';
import { pytestTests } from './pytest-tests.ts';
import { GO_TESTS, rustTests } from './test-programs.ts';

const NODE_TESTS = nodeTests(process.execPath, '.');
const RUST_TESTS = rustTests(() => ['a', 'ab']);

test.each([
  ['-test.run Stop/fast -test.short', 'TestStop', '-test.run=^TestStop$/fast -test.short', GO_TESTS],
  ['pool --test-threads 2 --exact', 'pool::stops', '--test-threads 2 --exact pool::stops', RUST_TESTS],
  ['-R c -j2', 'c++', String.raw`-j2 -R ^c\+\+$`, CTEST_TESTS],
  [
    '--import tsx --test a.ts b.ts',
    'b.ts:f()',
    String.raw`--import tsx --test --test-name-pattern=^f\(\)$ b.ts`,
    NODE_TESTS,
  ],
  [
    '-q . --ignore ..',
    'suite/suite.ts::test_a',
    'suite.ts::test_a -q --ignore ..',
    pytestTests(import.meta.dirname),
  ],
])('the arguments `%s` keep their options when they are narrowed to %s', (args, name, expected, selector) => {
  expect(selector.only(args.split(' '), name).join(' ')).toBe(expected);
});

test.each([
  ['-test.skip=Net', '-test.skip=^a$|^b$|Net', GO_TESTS],
  ['--skip net', '--exact  a ab --skip a --skip b', RUST_TESTS],
  ['-E net', '-E ^a$|^b$|net', CTEST_TESTS],
])('the tests that `%s` leaves out stay out when more are skipped', (args, expected, selector) => {
  expect(selector.except!(args.split(' '), ['a', 'b']).join(' ')).toBe(expected);
});

test('a skipped subtest of Go is anchored at each level', () => {
  expect(GO_TESTS.except!([], ['TestA/x', 'TestB'])).toEqual(['-test.skip=^TestA$/^x$|^TestB$']);
});
