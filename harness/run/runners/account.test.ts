import { expect, test } from 'vitest';
import {
  stopsAtFailure,
  hasHiddenFailure,
  isUnreadable,
  passedTests,
  unfinishedRunner,
  whyFailuresAreMissing,
} from './account.ts';
import { linesOf } from './formats/blocks.ts';
import type { TestResults } from './read-reports.ts';
import { RUNNERS } from './runners.ts';
import { reportFrom } from './testing/report.ts';

test.each([
  ['go test -failfast', true],
  ['go test -failfast=false', false],
  ['./shop --gtest_fail_fast', true],
  ['./shop --gtest_fail_fast=0', false],
  ['cargo test --no-fail-fast', false],
  ['ctest --stop-on-failure', true],
  ['python3 -m unittest -vf', true],
  ['python3 -m unittest -kflush', false],
  ['mocha -b', true],
  ['make -b', false],
])('whether `%s` stops at its first failure is %s', (command, expected) => {
  expect(stopsAtFailure(command.split(' '))).toBe(expected);
});

function resultsOf(output: string, isDirect = false): TestResults {
  const runners = RUNNERS.filter(({ sign }) => linesOf(output).some(({ text }) => sign.test(text)));
  return { reports: runners.map((runner) => reportFrom(runner, output)), isDirect } as unknown as TestResults;
}

const GO_PASSED = '--- PASS: TestA (0.00s)';
const RUST_PASSED = 'running 1 test\ntest a ... ok\ntest result: ok. 1 passed; 0 failed;';

test.each<[output: string, isDirect: boolean, isHidden: boolean]>([
  ['1 failed in 1s\n1 passed in 1s', false, true],
  ['1 failed in 1s\n1 passed in 1s', true, false],
  ['1 passed in 1s\nTests: 1 failed, 1 total', false, true],
  ['1 passed in 1s\nTests: 1 failed, 1 total', true, false],
  [`[go test] a in .\n${GO_PASSED}\nPASS\n1 failed in 1s`, false, false],
])('exit code 0 after %j (from the runner itself: %s) hides a failure: %s', (output, isDirect, isHidden) => {
  expect(hasHiddenFailure(resultsOf(output, isDirect))).toBe(isHidden);
});

test.each([
  ['= test session starts =', 'pytest'],
  ['1 passed in 1s\nFAILED a.py::a', 'pytest'],
  ['FAILED a.py::a\n1 failed in 1s', undefined],
  [`[cargo test] a in .\n${RUST_PASSED}`, undefined],
])('a command that fails after %j has left unfinished: %s', (output, runner) => {
  expect(unfinishedRunner(resultsOf(output), true)).toBe(runner);
});

test.each([
  ['1 passed in 1s', false, false],
  ['2 failed in 1s', true, false],
  ['FAILED a.py::a\n2 failed in 1s', false, true],
  ['FAILED a.py::a\n1 failed in 1s', false, false],
])('of the failures in %j, all are unread: %s, some are: %s', (output, ...expected) => {
  const results = resultsOf(output);
  expect([isUnreadable(results.reports[0]!), whyFailuresAreMissing(results) !== undefined]).toEqual(expected);
});

const PACKAGES = `[go test] a.test in a\n${GO_PASSED}\n[go test] b.test in b\n${GO_PASSED}`;

test.each<[output: string, hasExited: boolean, passed: string[] | undefined]>([
  ['1 passed in 1s', true, undefined],
  ['1 skipped in 1s', true, []],
  ['ok 1 a\nok 2 b\nnot ok 3 b', true, ['a']],
  [`[cargo test] pool-0123456789abcdef in .\n${RUST_PASSED}`, true, ['pool:a']],
  [PACKAGES, true, ['a:TestA', 'b:TestA', 'a', 'b']],
  [PACKAGES, false, ['a:TestA', 'b:TestA', 'a']],
  [`${PACKAGES}\nFAIL b.test in b (exit code 1)`, true, ['a:TestA', 'b:TestA', 'a']],
])('%j (exited: %s) shows that %j have passed', (output, hasExited, passed) => {
  expect(passedTests(resultsOf(output), hasExited)).toEqual(passed);
});
