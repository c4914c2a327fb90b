import { expect, test } from 'vitest';
import { stopsAtFailure } from './account.ts';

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
