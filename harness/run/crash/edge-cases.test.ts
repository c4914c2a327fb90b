/** The exceptions of the rules, the causes and their descriptions, each beside the nearest case that is none. */
import { expect, test } from 'vitest';
import { lossAt } from '../../../platform/disk/log/loss.ts';
import type { Operation, Stop } from '../../../platform/disk/log/operations.ts';
import { stateText } from '../../../platform/disk/log/testing/script.ts';
import { findCrashCause, type CrashCause } from './cause.ts';
import { Describer } from './describe.ts';
import type { LoggedRun } from './logged-run.ts';
import { Recent } from './recent.ts';
import { reduceStop } from './reduce.ts';
import { Rules, type ErrorOutcome } from './rules.ts';
import { loggedRun } from './testing/scripted-command.ts';

/** `changes` replaces fields of the operations with these indices. */
const runOf = (script: string, changes: Readonly<Record<number, object>> = {}, files = 'a=oo'): LoggedRun =>
  loggedRun(files, script, (operations) =>
    operations.map((one, index): Operation => ({ ...one, ...changes[index] })),
  );
const REFUSED = { kind: 'refusal', error: 'EIO' };

test.each<[script: string, edited: string[]]>([
  ['create t; write t 0 x; rename t a; write a 1 y', ['/a']],
  ['create t; write t 0 x; rename t a', []],
  ['create t; rename t a; write a 0 x', []],
  ['create t; write t 0 x; rename t a; truncate a 2', []],
  ['create t; write t 0 x; rename t a; truncate a 0; write a 0 y', []],
])('"%s" edits %j in place', (script, edited) => {
  expect(new Rules(runOf(script)).editedInPlace).toEqual(edited);
});

test('a new file that ends up empty is no output', () => {
  expect(new Rules(runOf('create b; write b 0 x; truncate b 0')).outputs).toEqual([]);
});

const CONVERT = 'create b; write b 0 xy; remove a';

test.each<[normal: string, faulty: string, error: ErrorOutcome, breaches: string[]]>([
  [CONVERT, 'create b2; write b2 0 z; remove a', 'reported', []],
  [CONVERT, 'create b2; write b2 0 z; remove a', 'none', ['lost input']],
  [CONVERT, 'create b2; write b2 0 x; remove a', 'reported', ['lost input']],
  [CONVERT, 'remove a', 'reported', ['lost input']],
  [CONVERT, 'create kept; write kept 0 oo; remove a', 'none', []],
  [
    'create t; write t 0 x; rename t b; remove a; truncate b 0; write b 0 y',
    'create b; write b 0 x; remove a',
    'none',
    [],
  ],
  [
    'truncate a 0; write a 0 x; truncate a 0; truncate a 0; write a 0 y',
    'truncate a 0',
    'none',
    ['lost file'],
  ],
  [CONVERT, 'rename a kept', 'none', []],
  [CONVERT, 'write a 0 z', 'none', []],
  ['create t; write t 0 x; rename t a; write a 1 y', 'create t; write t 0 z; rename t a', 'none', []],
])('if "%s" becomes "%s" (error: %s), that breaks %j', (normal, faulty, error, breaches) => {
  const { initial, final } = runOf(faulty, {}, 'a=oo other=p');
  const rules = new Rules(runOf(normal, {}, 'a=oo other=p'));
  expect(rules.breaches(initial, final, error).map(({ rule }) => rule)).toEqual(breaches);
});

// Operation 1 writes the output, so with `readAt: 1` it may hold the removed file's data. A file of digits may be a stale lock.
test.each<[contents: string, readAt: number | undefined, isInput: boolean]>([
  ['o', undefined, false],
  ['o', 2, true],
  ['1', 1, true],
  ['1', 2, false],
])('a removed file "%s" that was read at %s is an input: %s', (contents, readAt, isInput) => {
  const run = loggedRun(`a=${contents}`, 'create b; write b 0 x; remove a');
  Object.assign(run.history.log.nodes[1]!, { readAt });
  Object.assign(run.initial.get('/a')!.contents, { size: 5 });
  expect(new Rules(run).guardsOldData).toBe(isInput);
});

const failsUnless =
  ({ history }: LoggedRun, accepted: RegExp) =>
  async (stop: Stop): Promise<boolean> =>
    !accepted.test(stateText(history, stop));

test.each<[script: string, changes: Record<number, object>, accepted: RegExp, cause: CrashCause]>([
  ['truncate a 1', {}, /a=oo/, { kind: 'not atomic', operation: 0 }],
  ['write a 0 x; write a 1 y', {}, /a=(oo|xo)/, { kind: 'not atomic', operation: 1 }],
  ['write a 0 x; remove a', { 0: REFUSED }, /a=/, { kind: 'ignored error', operation: 0, before: 1 }],
  [
    'create b; write a 0 x; remove b; remove a',
    { 1: REFUSED },
    /a=/,
    { kind: 'ignored error', operation: 1, before: 3 },
  ],
  ['write a 0 x; create b', { 0: REFUSED }, /a=oo$/, { kind: 'unhandled error', operation: 0 }],
  ['create b; remove b; write a 0 x', { 2: REFUSED }, /b=/, { kind: 'unhandled error', operation: 2 }],
  [
    'write a 0 x; write a 1 y; create b; remove b',
    { 0: REFUSED },
    /a=oo/,
    { kind: 'unhandled error', operation: 0 },
  ],
])(
  'the crash at the end of "%s" with %j, unless %s, has the cause %j',
  async (script, changes, accepted, cause) => {
    const run = runOf(script, changes);
    expect(
      await findCrashCause(run.history, { moment: run.history.end }, failsUnless(run, accepted)),
    ).toEqual(cause);
  },
);

test.each<[script: string, kind: CrashCause['kind']]>([
  ['write a 0 x; fsync a fails; print', 'failed sync'],
  ['write a 0 x; fsync b fails; print', 'unsynced data'],
  ['fsync a fails; write a 0 x; print', 'unsynced data'],
])('the loss of the write in "%s" is blamed on: %s', async (script, kind) => {
  const run = runOf(script, {}, 'a=o b=p');
  const fails = async (stop: Stop): Promise<boolean> =>
    stop.moment === 3 && !stateText(run.history, stop).includes('a=x');
  expect((await findCrashCause(run.history, { moment: 3, lost: [{ from: 0 }] }, fails)).kind).toBe(kind);
});

test.each<[damage: RegExp, reduced: string]>([
  [/./, 'a=x b=y c='],
  [/a=o/, 'a=o b=y c='],
  [/b=p/, 'a=x b=p c='],
  [/b=.$/, 'a=x b=y'],
])('a loss of everything that fails because of %s is reduced to %s', async (damage, reduced) => {
  const { history } = runOf('write a 0 x; write b 0 y; create c', {}, 'a=o b=p');
  const fails = async (stop: Stop): Promise<boolean> =>
    stop.moment === 3 && damage.test(stateText(history, stop));
  expect(
    stateText(history, await reduceStop(history, { moment: 3, cut: 2, lost: [{ from: 0 }] }, fails)),
  ).toBe(reduced);
});

const describerOf = ({ history }: LoggedRun): Describer => new Describer(history, (path) => path.slice(1));

test.each<[sync: string, fate: string | undefined, step: string]>([
  ['fsync a', 'began before call 1', 'Start a sync of a after call 1, and wait for it before'],
  ['fsync b', undefined, 'Sync a before'],
  ['print', undefined, 'Sync a before'],
])('a write is followed by "%s" that began before it', (sync, fate, step) => {
  const run = runOf(`write a 0 x; ${sync}; print`, { 1: { covers: 0 } }, 'a=o b=p');
  expect(describerOf(run).fate(1, lossAt(run.history, { moment: 3, lost: [{ from: 0 }] }))).toBe(fate);
  expect(
    describerOf(run).cause({ kind: 'unsynced data', operation: 0, before: 2 }, undefined).missingStep,
  ).toContain(step);
});

test.each<[first: string, second: string, name: string]>([
  ['store', 'store', 'unordered stores to a'],
  ['store', 'write', 'a write without a sync on a'],
  ['write', 'store', 'a write without a sync on a'],
])('a lost %s before a %s is %s', (first, second, name) => {
  const run = runOf('write a 0 x; write a 1 y', { 0: { call: first }, 1: { call: second } });
  expect(describerOf(run).cause({ kind: 'unsynced data', operation: 0, before: 1 }, undefined).name).toBe(
    name,
  );
});

test.each([
  ['bcde', 'call 4 (create e)'],
  ['bcdef', 'and 2 more'],
])('the loss of the new files %s ends with: %s', (names, last) => {
  const run = runOf([...names].map((name) => `create ${name}`).join('; '));
  expect(describerOf(run).loss(lossAt(run.history, { moment: names.length, cut: 0 }))).toMatchObject({
    length: 4,
    3: last,
  });
});

test('a stop at the start names no call', () => {
  expect(describerOf(runOf('print')).stop({ kind: 'crash', moment: 0 }, 'command')).toBe(
    'The command is killed before the first call.',
  );
});

test('only the values that were used last are kept', () => {
  const recent = new Recent<number>(2);
  let created = 0;
  expect([...'abacab'].map((key) => recent.get(key, () => ++created))).toEqual([1, 2, 1, 3, 1, 4]);
});

test('a file that stays in /tmp, or disappears from there, is no scratch file', () => {
  expect(
    ['create tmp/b', 'remove tmp/a'].map((script) => loggedRun('tmp/ tmp/a=o', script).changesFiles),
  ).toEqual([true, true]);
});

test('a file that is shortened, but not emptied, is edited in place', () => {
  expect(new Rules(runOf('truncate a 1'))).toMatchObject({ editedInPlace: ['/a'], guardsOldData: false });
});

test('a crash after the first call is blamed on that call, even if the state before it fails too', async () => {
  expect(await findCrashCause(runOf('write a 0 x').history, { moment: 1 }, async () => true)).toEqual({
    kind: 'not atomic',
    operation: 0,
  });
});

test('a removal after the crash is not the harm of an error', async () => {
  const { history } = runOf('write a 0 x; remove a', { 0: REFUSED });
  expect(await findCrashCause(history, { moment: 1 }, async ({ moment }) => moment === 2)).toEqual({
    kind: 'unhandled error',
    operation: 0,
  });
});

test('of two unsynced writes, the last is torn if its loss alone does the harm', async () => {
  const run = runOf('write a 0 x; write a 1 y');
  expect(
    await findCrashCause(run.history, { moment: 2, lost: [{ from: 0 }] }, failsUnless(run, /y/)),
  ).toEqual({ kind: 'torn write', operation: 1 });
});

test('the loss of an append keeps the earlier writes that do not matter', async () => {
  const { history } = runOf('write a 2 x; write a 3 y; print');
  const fails = async (stop: Stop): Promise<boolean> =>
    stop.moment === 3 && !stateText(history, stop).includes('y');
  expect(stateText(history, await reduceStop(history, { moment: 3, lost: [{ from: 0 }] }, fails))).toContain(
    'oox',
  );
});

test.each<[script: string, doubts: string[]]>([
  ['create b; create d; read a; write b 0 x; remove a; write d 0 y', ['/a /d']],
  ['create b; create d; write b 0 x; read c; remove a; write d 0 y; remove c', ['/a /d']],
  ['create b; create d; write b 0 x; remove a; read c; write d 0 y; remove c', []],
])(
  'an output may hold an input from its read until the first read after its removal: "%s"',
  (script, doubts) => {
    expect(
      new Rules(runOf(script, {}, 'a=o c=p'))
        .doubtfulInputs(false)
        .map(({ input, output }) => `${input} ${output}`),
    ).toEqual(doubts);
  },
);

test('an output that is written just after the read makes up for its input', () => {
  const run = runOf('create b; read a; write b 0 x; remove a');
  expect(new Rules(run).breaches(run.initial, run.final, 'none')).toEqual([]);
});

test('a version that was complete when it was removed is no loss', () => {
  const run = runOf('remove a; create a; write a 0 x; remove a; create a; write a 0 y');
  expect(new Rules(run).breaches(run.initial, run.stoppedAt({ moment: 3 }).state, 'none')).toEqual([]);
});

test('a removal after an error in the first call is blamed on the error, also if a rule names the file', async () => {
  const run = runOf('write a 0 x; remove a', { 0: REFUSED });
  expect(await findCrashCause(run.history, { moment: 2 }, failsUnless(run, /a=/), '/a')).toEqual({
    kind: 'ignored error',
    operation: 0,
    before: 1,
  });
});
