import { expect, test } from 'vitest';
import type { Fault } from '../faults.ts';
import { crashingFunction, raisingFunction } from './crashing-function.ts';
import { isOrderlyExit, isCrash } from './exits.ts';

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

test.each<[how: string, fault: Partial<Fault>, isViolation: boolean]>([
  ['exited', { name: 'disk', mayHalt: ['n1'] }, false],
  ['halted', { name: 'disk', mayHalt: ['n1'], endTime: 1 }, false],
  ['exited', { name: 'disk', mayHalt: ['n1'], endTime: 1 }, true],
  ['exited', { name: 'upgrade' }, false],
  ['exited', { name: 'clock', targets: ['n2'] }, true],
  ['exited', { name: 'clock', targets: ['n2'], outcome: 'starting' }, false],
  ['exited', { name: 'clock', targets: null, outcome: 'failed' }, false],
  ['exited', { name: 'clock', outcome: 'skipped' }, true],
])('a node that has %s in good order after %j has crashed: %s', (how, fault, isViolation) => {
  const faults = [{ mayHalt: [], targets: ['n1'], outcome: 'on', ...fault } as Fault];
  expect(
    isCrash(
      { node: 'n1', how, time: 2, reason: 'it exited with code 1' },
      { faults, hasServed: true, isRestartDisturbed: false, callErrors: [] },
    ),
  ).toBe(isViolation);
});
