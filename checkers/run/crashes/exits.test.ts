import { expect, test } from 'vitest';
import { crashingFunction, raisingFunction } from './crashing-function.ts';
import { isOrderlyExit } from './exits.ts';

test.each([
  ['it exited with code 1: bad flag', true],
  ['it exited with code 2: panic: nil map', false],
  ['it was killed by SIGSEGV', false],
])('whether "%s" is an orderly exit: %s', (reason, isOrderly) => {
  expect(isOrderlyExit(reason)).toBe(isOrderly);
});

test.each([
  ['KeyError', 'apply'],
  ['out of memory', undefined],
])('the function that identifies the crash "%s" is %s', (error, name) => {
  expect(crashingFunction(error, ['  at get (node:fs:1)', '  at apply (a.js:1)'])).toBe(name);
  expect(raisingFunction(error, ['Traceback:', '  File "a.py", line 1, in apply'])).toBe(name);
});
