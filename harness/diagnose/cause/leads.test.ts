/** Where the search for a race looks, and which further operations its description shows. Numbers are positions in the log. */
import { expect, test } from 'vitest';
import type { TimerRecord } from '../../../tracer/index.ts';
import { suspectOperations, findDecisiveStep } from './decisive-step.ts';
import { callsOnFile, findFileConflicts } from './file-conflicts.ts';
import { conflictOf } from './operations.ts';
import { refusePair } from './refusals.ts';
import { callsInReverse, relatedOperations } from './related.ts';
import { firstOfPeers, suspectTimers } from './suspect-timers.ts';
import { operationLog } from './testing/operation-log.ts';

test.each<[name: string, script: string, conflicts: number[][]]>([
  ['one thread changes what another reads', '1 stat() /a; 2 unlink() /a', [[0, 1]]],
  ['both only read', '1 stat() /a; 2 stat() /a', []],
  ['only one finds the file', '1 stat()=ENOENT /a; 2 stat() /a', [[0, 1]]],
  ['neither finds the file', '1 stat()=ENOENT /a; 2 stat()=ENOENT /a', []],
  ['one thread makes both calls', '1 stat() /a; 1 unlink() /a', []],
  ['the calls are 10 ms apart', '1 stat() /a @0; 2 unlink() /a @10', [[0, 1]]],
  ['the calls are further apart', '1 stat() /a @0; 2 unlink() /a @11', []],
  ['an old call precedes the conflict', '1 stat() /a @0; 1 stat() /a @20; 2 unlink() /a @21', [[1, 2]]],
  ['the file is a device', '1 write() /dev/null; 2 write() /dev/null', []],
  ['the object is a descriptor', '1 write() 3; 2 write() 3', []],
  [
    'two files have conflicts',
    '1 write() /a; 2 write() /a; 1 write() /b; 2 write() /b',
    [
      [2, 3],
      [0, 1],
    ],
  ],
  [
    'the earlier of them has an error',
    '1 mkdir() /a; 2 mkdir()=EEXIST /a; 1 write() /b; 2 write() /b',
    [
      [0, 1],
      [2, 3],
    ],
  ],
  [
    'one file has two conflicts',
    '1 write() /a @0; 2 write() /a @1; 1 write() /a @50; 2 write() /a @51',
    [[2, 3]],
  ],
  [
    'the first of them starts with an error',
    '1 stat()=ENOENT /a @0; 2 write() /a @1; 1 write() /a @50; 2 write() /a @51',
    [[0, 1]],
  ],
])('the conflicts on files if %s', (_, script, expected) => {
  const { log, positionsOf } = operationLog(script);
  expect(findFileConflicts(log, 3).map(({ calls }) => positionsOf(calls))).toEqual(expected);
});

test('a race on a file is shown with its reads, writes and calls by name, but not with lookups or other files', () => {
  const { log, early, late, positionsOf } = operationLog(
    '1 open("a") /a; 1 fstat() /a; 1 read() /a; 1 open("b") /b; <2 flock() /a; 2 close() /a; >1 write() /a; 3 write() /a',
  );
  expect(positionsOf(callsOnFile(log, [early, late], early.objects[0]!))).toEqual([4, 0, 2, 6]);
});

// With a limit of 1, the suspects are one call, one start of a step with a conflict in memory, and the start of the decisive step.
test.each<[name: string, script: string, suspects: number[]]>([
  ['a call whose object another thread uses next', '1 runs; +1 write() 3; 2 read() 3; 3 runs', [1, 3]],
  ['the start of a step that writes what another reads', '1 runs; +1 writes a; 2 reads a; 3 runs', [0, 3]],
  ['the start of a step that reads what another writes', '1 runs; +1 reads a; 2 writes a; 3 runs', [0, 3]],
  ['the end of a process', '1 runs; +1 exit_group(); 2 runs; 3 runs', [1, 3]],
  ['not two reads', '1 runs; +1 reads a; 2 reads a; 3 runs', [3]],
  ['not two uses by one thread', '1 runs; +1 write() 3; 1 read() 3; 3 runs', [3]],
])('the suspects near a decisive step include %s', (_, script, expected) => {
  const { log, positionsOf } = operationLog(script);
  expect(positionsOf(suspectOperations(log, 2, 1))).toEqual(expected);
});

test.each<[name: string, script: string, related: number[], data?: string]>([
  [
    'the last use of a descriptor, and its reopening',
    '1 read() 3; 2 open() 3; <2 write() 3; >1 write() 3',
    [0, 1],
  ],
  ['no reopening for memory', '1 reads a; 2 writes a; <2 writes a; >1 writes a', [0]],
  [
    'what was torn down before the end of the process',
    '1 writes a; 2 reads a; <2 write() 2; >1 exit_group()',
    [0, 1],
    'a',
  ],
  [
    'no teardown that is older than the last step',
    '1 writes a; 1 runs; 2 reads a; <2 write() 2; >1 exit_group()',
    [0, 2],
  ],
  ['no teardown that is only a read', '1 reads a; 2 writes a; <2 write() 2; >1 exit_group()', [0, 1]],
  [
    'no teardown of data that the other side only writes',
    '1 writes a; 2 writes a; <2 write() 2; >1 exit_group()',
    [],
  ],
  ['no counter that both sides write', '1 writes n; 2 writes n; <2 writes a; >1 reads a', []],
  [
    'a conflict three uses before the swap',
    '1 writes n; 1 reads b; 1 reads c; 1 reads d; 1 runs; 2 reads n; <2 writes a; >1 reads a',
    [0, 5],
  ],
  [
    'an older conflict with the early operation itself',
    '1 writes n; 1 reads b; 1 reads c; 1 reads d; 1 reads e; <2 writes n; >1 runs',
    [0, 5],
  ],
  [
    'no other conflict if the shared object has a history',
    '1 reads a; 1 writes n; 2 reads n; <2 writes a; >1 writes a',
    [0],
  ],
  [
    'no inner lock as guarded data',
    '<2 call:lock m; 2 call:lock n; 2 call:unlock m; >1 call:lock m; 1 call:lock n',
    [],
  ],
  ['no conflict within one step', '1 writes n; +2 reads n; <2 writes a; >1 reads a', []],
  [
    'no guarded data after the unlock',
    '<2 call:lock m; 2 call:unlock m; 2 writes a; >1 call:lock m; 1 reads a',
    [],
  ],
  [
    'no guarded counters if there are several',
    '<2 call:lock m; 2 writes a; 2 writes b; 2 call:unlock m; >1 call:lock m; 1 writes a; 1 writes b',
    [],
  ],
  [
    'guarded data that only the late side writes',
    '<2 call:lock m; 2 writes n; 2 reads a; 2 call:unlock m; >1 call:lock m; 1 writes n; 1 writes a',
    [2, 6],
    'a',
  ],
  [
    'no plain access as the other lock of a deadlock',
    '1 writes n; <2 call:lock m; 2 call:lock n; >1 call:lock m',
    [],
  ],
])('the related operations are %s', (_, script, expected, data) => {
  const { log, early, late, positionsOf } = operationLog(script);
  const related = relatedOperations(log, early, late, early.kind === 'call');
  expect([positionsOf(related.operations), related.data?.name]).toEqual([expected, data]);
});

test.each<[script: string, pairs: number[][]]>([
  ['<2 reads f; >1 writes f; 1 call:signal c; 2 call:lock m; 2 call:wait c', [[2, 4]]],
  ['<2 reads f; >1 writes f; 2 call:wait c; 1 call:signal c', []],
  ['<2 reads f; >1 writes f; 1 writes c; 2 writes c', []],
])('the calls in reverse order of "%s" are %j', (script, expected) => {
  const { log, early, late, positionsOf } = operationLog(script);
  expect(callsInReverse(log, early, late).map(positionsOf)).toEqual(expected);
});

/** Parses `thread:time+duration`. */
const timersOf = (text: string): readonly TimerRecord[] =>
  text.split(' ').map((timer, number) => {
    const [thread = 0, time = 0, duration = 0] = timer.split(/[:+]/).map(Number);
    return { number, actor: { pid: 1, thread }, time, duration };
  });

test.each<[timers: string, first: number[]]>([
  ['1:0+10 2:1+10 3:2+10', [0]],
  ['1:0+10 1:1+10', []],
  ['1:0+10 2:10+10', []],
  ['1:0+10 2:1+20', []],
])('of the timers %s, %j are lengthened with their peers', (timers, expected) => {
  expect(firstOfPeers(timersOf(timers)).map(({ number }) => number)).toEqual(expected);
});

test('only the four nearest timers of one kind are suspects, and kinds take turns', () => {
  const timers = timersOf('1:0+1 1:1+1 1:2+1 1:3+1 1:4+1 2:0+50');
  expect(suspectTimers(timers, [5]).map(({ number }) => number)).toEqual([4, 5, 3, 2, 1]);
});

test('a failure needs no step if twelve schedules from the start have it', async () => {
  let runs = 0;
  expect([await findDecisiveStep({ fails: async () => ++runs > 0 }, [1, 2]), runs]).toEqual([undefined, 12]);
});

test.each([16, 400, 792])(
  'step %i of 800 is decisive after at least six failing schedules from it, in under 30 runs',
  async (step) => {
    const starts: number[] = [];
    const found = await findDecisiveStep(
      { fails: async ({ reschedules }) => (starts.push(reschedules!.after), reschedules!.after >= step) },
      Array.from({ length: 800 }, (_, index) => index + 1),
    );
    expect(found).toBe(step - 1);
    expect(starts.filter((start) => start === step).length).toBeGreaterThanOrEqual(6);
    expect(starts.length).toBeLessThan(30);
  },
);

test('the last step needs no confirmation, because no schedule differs after it', async () => {
  let runs = 0;
  expect([await findDecisiveStep({ fails: async () => ++runs > 1 }, [1, 2]), runs]).toEqual([1, 1]);
});

test('two reads do not conflict, and a call on an address conflicts with an access to it', () => {
  const [read, call] = operationLog('1 reads a; 2 call:free a').log;
  const sized = {
    ...read!,
    objects: [{ ...read!.objects[0]!, range: { region: 'heap', start: 0, end: 8 } }],
  };
  expect(
    [read!, call!, { ...sized, isReadOnly: false }].map((other) => conflictOf(sized, other)?.key),
  ).toEqual([undefined, 'a', 'a']);
});

test.each([
  [9, true],
  [10, false],
])('a conflict at %i ms only shifts a timer that expires at 10 ms: %s', (time, isRefused) => {
  const { log, early, late } = operationLog('<2 writes a; >1 reads a');
  expect(
    refusePair({ pair: [early, late], log, suspected: undefined, time, timerExpiry: 10 }) !== undefined,
  ).toBe(isRefused);
});
