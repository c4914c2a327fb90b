import { expect, test } from 'vitest';
import type { Fault } from '../faults.ts';
import { crashingFunction, raisingFunction } from './crashing-function.ts';
import { endingOf } from './ending.ts';
import { isOrderlyExit, isCrash } from './exits.ts';
import { originOfExit } from './logged-crashes.ts';

test.each([
  ['it exited with code 1: bad flag', true],
  ['it exited with code 2: panic: nil map', false],
  ['it was killed by SIGSEGV', false],
])('whether "%s" is an orderly exit: %s', (reason, isOrderly) => {
  expect(isOrderlyExit(endingOf({ reason }))).toBe(isOrderly);
});

test.each([
  ['KeyError', 'apply'],
  ['out of memory', undefined],
])('the function that identifies the crash "%s" is %s', (error, name) => {
  expect(crashingFunction(error, ['  at get (node:fs:1)', '  at apply (a.js:1)'])).toBe(name);
  expect(raisingFunction(error, ['Traceback:', '  File "a.py", line 1, in apply'])).toBe(name);
});

test.each([
  ['/app/node_modules/faultline/dist/bundled/index.js:1:1', undefined],
  ['/app/server.js:1:1', 'Generator.next'],
])('a built-in function that %s has called gives a crash the name %s', (caller, name) => {
  expect(crashingFunction('Error', ['    at Generator.next (<anonymous>)', `    at ${caller}`])).toBe(name);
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

test.each([
  ['compact', "1: KeyError: 'a'", true],
  ['remove-member', "1: KeyError: 'a'", true],
  ['compact', "0: KeyError: 'a'", false],
  ['compact', '1: Error: stopping', false],
])('after the action %s, an exit with code %s is a crash: %s', (run, end, isViolation) => {
  const faults = [{ name: 'do', mayHalt: [], outcome: 'on', parameters: { run } } as unknown as Fault];
  const exit = { node: 'n1', how: 'exited', time: 2, reason: `it exited with code ${end}` };
  expect(isCrash(exit, { faults, hasServed: true, isRestartDisturbed: false, callErrors: [] })).toBe(
    isViolation,
  );
});

test.each([
  ['exited with code 1', 'apply'],
  ['was killed by SIGSEGV', undefined],
])('if a node %s after a traceback, the function of its crash is %s', (end, name) => {
  const lines = ['Traceback:', '  File "a.py", line 1, in apply', "KeyError: 'a'"];
  const exit = { node: 'n1', how: 'exited', time: 2, reason: `it ${end}: KeyError: 'a'` };
  expect(originOfExit(exit, () => [{ node: 'n1', file: 'output.log', lines }]).function).toBe(name);
});
