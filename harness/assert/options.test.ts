/** What a test passes to an assertion takes effect or is reported. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ILLEGAL, judgeHistory, runPlan, type GivenOp, type Model } from './index.ts';
import { judgeTransactions } from './isolated.ts';

const PLAN = { system: { name: 'raft-kv' }, host: 'sim', workload: { name: 'kv' }, time: '1s', seed: 1 };
const completedOperation = (f: string, argument?: unknown, result?: unknown): readonly GivenOp[] => [
  { process: 0, type: 'invoke', f, value: argument },
  { process: 0, type: 'ok', f, value: result },
];
const HISTORY = [...completedOperation('write', 1), ...completedOperation('read', null, 1)];

test.each([
  [{ repeat: 3 }, /unknown option `repeat`; expected one of .*seed/],
  [{ sead: 3 }, /did you mean `seed`/],
  [{ set: 3 }, /option `set`: expected /],
  [{ out: true }, /option `out`: expected a string, found true/],
  ['sim', /expected an object of options/],
])('runPlan rejects the invalid options %j', async (options, message) => {
  await expect(runPlan(PLAN, options as never)).rejects.toMatchObject({
    name: 'PlanMistake',
    message: expect.stringMatching(message),
  });
});

test('runPlan applies overrides that are given as an object in `set`', async () => {
  const resultsFolder = mkdtempSync(join(tmpdir(), 'faultline-assert-'));
  onTestFinished(() => rmSync(resultsFolder, { recursive: true }));
  const { verdict } = await runPlan(PLAN, {
    out: resultsFolder,
    set: { name: 'renamed', 'system.nodes': 1, 'workload.ops': { get: 1, put: 1 } },
  });
  expect(verdict.plan).toBe('renamed');
});

test.each([
  ['register', { timout: 5 }, /did you mean `timeout`/],
  ['register', { timeout: '5s' }, /a positive number of milliseconds/],
  ['register', { nilReads: 'ignore' }, /one of initial, unknown/],
  ['register', { key: 'object' }, /no op has a field named object/],
  [{ init: () => 0, step: () => 0 }, { nilReads: 'unknown' }, /no effect on a model of your own/],
  [{ timeout: 5 }, {}, /a model needs the functions `init` and `step`/],
])(
  'a linearizability assertion rejects the model %j with the options %j',
  async (model, options, message) => {
    await expect(judgeHistory(HISTORY, model as never, options as never)).rejects.toThrow(message);
  },
);

test('the option `key` selects the field that holds the key of each op', async () => {
  const history = HISTORY.map((op) => ({ ...op, object: op.f }));
  expect((await judgeHistory(history, 'register', { key: 'object', keepIn: false })).verdict).toBe('invalid');
});

test.each([
  ['serialisable', {}, /unknown level `serialisable`; did you mean `serializable`/],
  ['serializable', { level: 'read-committed' }, /unknown option `level`/],
])('an isolation assertion rejects the level %s with the options %j', async (level, options, message) => {
  await expect(judgeTransactions([], level as never, options as never)).rejects.toThrow(message);
});

test.each(['docs/reference/history.md', 'checkers/porcupine/MODELS.md'])(
  'the example model in %s accepts correct histories and rejects a stale read',
  async (page) => {
    const text = readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8');
    const [, source] = /const thermostat = (\{\n[^]*?\n\});/.exec(text)!;
    const model = (new Function('ILLEGAL', `return ${source}`) as (illegal: symbol) => Model)(ILLEGAL);
    const verdictOf = async (...ops: readonly GivenOp[]) =>
      (await judgeHistory([...completedOperation('turn', 2), ...ops], model, { keepIn: false })).verdict;
    const lost: GivenOp[] = [
      { process: 1, type: 'invoke', f: 'turn', value: -1 },
      { process: 1, type: 'info', f: 'turn' },
    ];
    expect(await verdictOf(...completedOperation('look', null, 22))).toBe('valid');
    expect(await verdictOf(...lost, ...completedOperation('look', null, 21))).toBe('valid');
    expect(await verdictOf(...completedOperation('look', null, 20))).toBe('invalid');
  },
);

const inTurn = (
  f: string,
  ...calls: (readonly [key: string | undefined, value: unknown, result: unknown])[]
) =>
  calls.flatMap(([key, value, result]) => [
    { process: 0, type: 'invoke', f, key, value },
    { process: 0, type: 'ok', f, key, value: result },
  ]) as GivenOp[];

test("`key: 'none'` makes one object of an array's keys", async () => {
  const history = [...inTurn('write', ['a', 1, 1]), ...inTurn('read', ['b', null, null])];
  expect((await judgeHistory(history, 'register')).verdict).toBe('valid');
  expect((await judgeHistory(history, 'register', { key: 'none', keepIn: false })).verdict).toBe('invalid');
});

type Booking = { key?: string; value?: string };

test.each([
  ['the keys', undefined, ['a', 'b', 'c'], [1, 1, 1]],
  ['one object', () => 'all', ['a', 'b', 'c'], [1, 2, 3]],
  ['the arguments', ({ value }: Booking) => value!, ['a', 'b', 'c'], [1, 1, 2]],
  ['the arguments of ops without keys', ({ value }: Booking) => value!, [], [1, 1, 1]],
])("a model's `keyOf` splits the history into %s", async (_, keyOf, keys: string[], right) => {
  const model: Model<Set<unknown>, Booking, { value: number }> = {
    name: 'guests',
    init: () => new Set(),
    step(guests, { key, value }, output) {
      const next = new Set(guests).add(key ?? value);
      return output === undefined || output.value === next.size ? next : ILLEGAL;
    },
    ...(keyOf && { keyOf }),
  };
  for (const counts of [
    [1, 1, 1],
    [1, 1, 2],
    [1, 2, 2],
    [1, 2, 3],
  ]) {
    const history = inTurn('book', ...counts.map((count, nth) => [keys[nth], 'xyx'[nth], count] as const));
    const { verdict } = await judgeHistory(history, model, { keepIn: false });
    expect(verdict, counts.join()).toBe(counts.join() === right.join() ? 'valid' : 'invalid');
  }
});
