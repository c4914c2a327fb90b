import { expect, test } from 'vitest';
import type { Stop } from '../../../platform/disk/log/operations.ts';
import { stateAt } from '../../../platform/disk/log/state.ts';
import { allStops, historyOf, stateText } from '../../../platform/disk/log/testing/script.ts';
import { findCrashCause } from './cause.ts';
import { reduceStop } from './reduce.ts';
import { Rules, type ErrorOutcome } from './rules.ts';

function runOf(files: string, script: string) {
  const history = historyOf(files, script);
  return {
    history,
    initial: stateAt(history, { moment: 0 }),
    final: stateAt(history, { moment: history.end }),
  };
}

const save = (letters: string): string => `create t; write t 0 ${letters}; fsync t; rename t a`;

test.each<[name: string, files: string, script: string, breaches: string[]]>([
  ['a rewrite in place', 'a=o', 'truncate a 0; write a 0 n; fsync a', ['lost file /a']],
  ['a rename without a sync', 'a=o', 'create t; write t 0 n; rename t a', ['lost file /a']],
  ['a removal before the new file', 'a=o', 'remove a; create a; write a 0 n', ['lost file /a']],
  ['an input removed before the sync', 'a=o', 'create b; write b 0 n; remove a', ['lost input /a']],
  [
    'the second of two inputs removed before the sync',
    'a=o c=p',
    'create b; write b 0 n; fsync b; remove a; read c; create d; write d 0 m; remove c',
    ['lost input /c'],
  ],
  [
    'two copies, of which one is synced',
    'a=o c=p',
    'create b; write b 0 o; create d; write d 0 p; fsync d; remove a; remove c',
    ['lost input /a'],
  ],
  [
    'a stale lock',
    'lock=o',
    'create b; write b 0 n; fsync b; read lock; remove lock; create d; write d 0 m',
    [],
  ],
  ['an atomic save', 'a=o', save('xy'), []],
  ['three atomic saves', 'a=o', ['x', 'y', 'z'].map(save).join('; '), []],
  ['a compacted log that grows again', 'a=o', `${save('x')}; write a 1 y; write a 2 z`, []],
  [
    'an atomic save and then a rewrite in place',
    'a=o',
    `${save('x')}; truncate a 0; write a 0 y`,
    ['lost file /a'],
  ],
  ['a rewrite beside a backup', 'a=o', 'rename a b; create a; write a 0 n', []],
  ['a copy over a file', 'a=o b=n', 'truncate a 0; write a 0 n', []],
  ['a rewrite of an empty file', 'a=', 'create t; write t 0 xy; rename t a', []],
  ['an emptied file', 'a=o', 'truncate a 0', []],
  ['a removal alone', 'a=o', 'remove a', []],
  ['a moved file that is then edited', 'a=o', 'rename a b; write b 0 xy', []],
  ['an edit in place', 'a=oo', 'write a 0 xy', []],
  [
    'an input removed after the sync',
    'a=o',
    'create b; write b 0 n; fsync b; remove a; create log; write log 0 l',
    [],
  ],
])('the rules judge the states of %s', (_, files, script, expected) => {
  const run = runOf(files, script);
  const rules = new Rules(run);
  const breaches = allStops(run.history).flatMap((stop) =>
    rules.breaches(run.initial, stateAt(run.history, stop), 'none'),
  );
  expect([...new Set(breaches.map(({ rule, path }) => `${rule} ${path}`))]).toEqual(expected);
});

test.each<[files: string, script: string, error: ErrorOutcome, rules: string[]]>([
  ['a=o', save('x'), 'silent', ['silent failure']],
  ['a=o', save('x'), 'reported', ['lost file']],
  ['a=o', save('xz'), 'silent', []],
  ['a=o', 'remove a', 'reported', ['lost file']],
  ['', 'create t; write t 0 x', 'silent', []],
])('after a disk error, from "%s", "%s" (%s) breaks %j', (files, script, error, expected) => {
  const { initial, final } = runOf(files, script);
  expect(new Rules(runOf('a=o', save('xy'))).breaches(initial, final, error).map(({ rule }) => rule)).toEqual(
    expected,
  );
});

test.each<[script: string, accepted: RegExp, cause: object]>([
  ['truncate a 0; write a 0 xy; fsync a', /a=(oo|xy)/, { kind: 'emptied in place', operation: 0 }],
  ['remove a; create a; write a 0 xy', /a=(oo|xy)/, { kind: 'removed too early', operation: 0 }],
  [
    'create t; write t 0 xy; rename t a; create b',
    /a=(oo|xy)/,
    { kind: 'unsynced data', operation: 1, before: 2 },
  ],
  [`${save('xy')}; print`, /a=xy|quiet/, { kind: 'unsynced name', operation: 3, before: 4 }],
  ['write a 1 y; write a 0 x; fsync a', /a=(o.|xy)/, { kind: 'unsynced data', operation: 0, before: 1 }],
  ['write a 0 xy; fsync a', /a=(oo|xy)/, { kind: 'torn write', operation: 0 }],
  ['write a 0 x; fsync a; write a 1 y; fsync a', /a=(oo|xy)/, { kind: 'not atomic', operation: 0 }],
  ['print; write a 0 x; fsync a', /a=x|quiet/, { kind: 'early output', operation: 0 }],
  ['write a 0 x; fsync a fails; fsync a; print', /a=x|quiet/, { kind: 'failed sync', operation: 1 }],
])('every failing state of "%s" leads to the same cause', async (script, accepted, expected) => {
  const history = historyOf('a=oo', script);
  const isBad = (stop: Stop): boolean =>
    !accepted.test(stateText(history, stop) + (history.printedAt(stop.moment).length === 0 ? ' quiet' : ''));
  const fails = (stop: Stop): Promise<boolean> => Promise.resolve(isBad(stop));
  const failing = allStops(history).filter(isBad);
  expect(failing).not.toEqual([]);
  for (const stop of failing) {
    const reduced = await reduceStop(history, stop, fails);
    expect(isBad(reduced)).toBe(true);
    expect(await findCrashCause(history, reduced, fails), JSON.stringify(stop)).toEqual(expected);
  }
});

test('a file is lost although an equal one has not been replaced yet', () => {
  const run = runOf('a=o b=o', 'create s; write s 0 x; create t; write t 0 y; rename s a; rename t b');
  const state = stateAt(run.history, { moment: 5, lost: [{ from: 0 }] });
  expect(new Rules(run).breaches(run.initial, state, 'none')).toMatchObject([
    { rule: 'lost file', path: '/a' },
  ]);
});

test.each<[script: string, losesPower: boolean, outputs: string[]]>([
  ['create b; write b 0 x; create d; write d 0 y; fsync b; remove a', true, ['/d']],
  ['create b; write b 0 x; create d; write d 0 y; fsync b; remove a', false, []],
  ['create b; write b 0 x; remove a; create d; write d 0 y', false, ['/d']],
  ['create b; write b 0 x; fsync b; remove a; read c; create d; write d 0 y; fsync d; remove c', true, []],
])('"%s" (power loss: %s) leaves it open whether %j holds an input', (script, losesPower, outputs) => {
  const doubts = new Rules(runOf('a=o c=p', script)).doubtfulInputs(losesPower);
  expect(doubts.map(({ output }) => output)).toEqual(outputs);
});

test('a later state of the same damage has the cause of the first', async () => {
  const history = historyOf('a=o', 'remove a; create b; write b 0 n');
  const fails = (stop: Stop): Promise<boolean> => Promise.resolve(!/a=o|b=n/.test(stateText(history, stop)));
  expect(await findCrashCause(history, { moment: 2 }, fails)).toMatchObject({ operation: 0 });
});
