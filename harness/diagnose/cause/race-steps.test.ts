import { expect, test } from 'vitest';
import type { CodePlace, Operation } from '../../../tracer/index.ts';
import { actorName, nextOperation } from './operations.ts';
import { describeRace } from './race-steps.ts';
import { callsInReverse, relatedOperations } from './related.ts';
import { operationLog } from './testing/operation-log.ts';

/** With `isCutShort`, the failing run ends before the late operation. */
function describe(
  script: string,
  { isCutShort = false, variable }: { isCutShort?: boolean; variable?: string } = {},
) {
  const { log: all, early, late } = operationLog(script);
  const log = isCutShort ? all.slice(0, all.indexOf(late)) : all;
  const places = new Map<Operation, CodePlace>(
    all.map((one) => [one, { ...one.place!, variable: one === late ? variable : undefined }]),
  );
  return describeRace({
    pair: [early, late],
    log,
    next: [nextOperation(all, early), nextOperation(all, late)],
    related: {
      ifLock: relatedOperations(log, early, late, true),
      otherwise: relatedOperations(log, early, late, false),
    },
    reversed: callsInReverse(log, early, late),
    places,
  });
}

test.each<[script: string, object: string | undefined, actions: string]>([
  ['1 reads a; <2 reads a; 2 writes a; >1 updates a', 'a', 'reads a; reads a; writes a; updates a'],
  ['1 reads* a; <2 writes a; >1 writes a', 'a', 'writes a; writes a'],
  ['<2 close(3) 3; >1 read(3) 3', 'descriptor 3', 'calls close(3); calls read(3)'],
  ['<2 unlink() /a; >1 stat() /a', '/a', 'calls unlink(); calls stat()'],
  ['<2 runs; >1 exit_group(0)', undefined, 'continues; ends the process'],
  [
    '<2 call:runtime.closechan c; >1 call:runtime.chansend1 c',
    'channel c',
    'closes channel c; sends to channel c',
  ],
  [
    '<2 call:runtime.newproc; >1 call:runtime.selectgo',
    undefined,
    'starts a goroutine; selects on a channel',
  ],
  ['<2 call:monitorenter; >1 call:lock', undefined, 'enters a synchronized block; calls lock'],
  ['<2 call:free p; >1 call:strlen p', 'p', 'calls free on p; calls strlen on p'],
  ['<2 call:puts p; 2 writes p; >1 call:puts q', undefined, 'calls puts; calls puts'],
  ['<2 call:puts p; 3 writes p; >1 writes q', undefined, 'calls puts on p; writes q'],
  [
    '<2 call:lock m; 2 writes a; 2 call:unlock m; >1 call:lock m; 1 reads a',
    'a',
    'locks m; writes a; locks m; reads a',
  ],
  [
    '1 call:lock m; 1 call:unlock m; <2 call:lock m; 2 call:unlock m; >1 call:lock m',
    'm',
    'locks m; locks m; locks m',
  ],
  ['<2 reads f; >1 writes f; 1 call:cond_signal c; 2 call:cond_destroy c', 'f', 'reads f; writes f'],
  ['<2 reads f; >1 writes f; 1 call:cond_init c; 2 call:cond_wait c', 'f', 'reads f; writes f'],
])('"%s" is a race on %s', (script, expected, actions) => {
  const { object, steps } = describe(script);
  expect([object, steps.map(({ action }) => action).join('; ')]).toEqual([expected, actions]);
});

test('memory is named after a variable that any of its operations knows', () => {
  expect(describe('<2 writes x; >1 reads x', { variable: 'balance' }).object).toBe('balance');
});

test('a late operation that the failure has prevented comes last, and is marked', () => {
  const { steps } = describe('<2 writes a; >1 reads a', { isCutShort: true });
  expect(steps.map(({ actor, isMissed }) => [actor, isMissed])).toEqual([
    ['thread 2', undefined],
    ['thread 1', true],
  ]);
});

test.each<[script: string, lines: (number | undefined)[]]>([
  ['<2 writes a; 2 runs; >1 reads b; 1 runs', [1, 3]],
  ['<2 writes a; >1 reads b', [undefined, undefined]],
  ['<2 writes a; 2 runs; >1 reads a; 1 runs', [undefined, undefined]],
  ['<2 write() 3; 2 runs; >1 call:puts; 1 runs', [undefined, undefined]],
])('in "%s", the steps extend to the lines %j', (script, lines) => {
  expect(describe(script).steps.map(({ before }) => before?.line)).toEqual(lines);
});

test.each([
  [{ pid: 1, thread: 2 }, 'thread 2'],
  [{ pid: 1, thread: 2, goroutine: 7 }, 'goroutine 7'],
  [{ pid: 5, thread: 1 }, 'process 5'],
  [{ pid: 5, thread: 2 }, 'thread 2 of process 5'],
])('beside a thread of process 1, %j is %s', (actor, name) => {
  expect(actorName(actor, { pid: 1, thread: 1 })).toBe(name);
});

test('an access inside a library is described as the call that leads to it', () => {
  expect(describe('<2 writes* a; >1 reads a').steps.map(({ action }) => action)).toEqual([
    'calls f on a',
    'reads a',
  ]);
});
