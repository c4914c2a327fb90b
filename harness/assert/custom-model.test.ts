import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mutex } from 'porcupine-ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { assertLinearizable, ILLEGAL, judgeHistory, type GivenOp, type Model } from './index.ts';

const folder = temporaryFolder('custom-model');

/** Pairs of concurrent additions, then a wrong read during one more. */
const history: GivenOp[] = [
  ...Array.from({ length: 40 }, (_, round) =>
    (['invoke', 'ok'] as const).flatMap((type) =>
      [0, 1].map((process) => ({ process, type, f: 'add', value: 2 * round + process })),
    ),
  ).flat(),
  { process: 1, type: 'invoke', f: 'add', value: 5 },
  { process: 0, type: 'invoke', f: 'read' },
  { process: 0, type: 'ok', f: 'read', value: 3159 },
];

function totalIn(
  Holder: new () => Map<string, number>,
): Model<Map<string, number>, { value?: number }, { value?: number }> {
  return {
    name: 'total',
    init: () => new Holder().set('sum', 0),
    step(state, { value }, output) {
      if (value !== undefined) return new Holder().set('sum', state.get('sum')! + value);
      return output === undefined || output.value === state.get('sum') ? state : ILLEGAL;
    },
  };
}

test('a result that no choice of operations gives is shown with the last changes before it', async () => {
  const { message } = await judgeHistory(history, totalIn(Map), { keepIn: false });
  expect(message).toMatch(/the proof needs 1.*\n(?:.*add 7[789] .*context only\n){3} +✗ .*read → 3159/);
  expect(message.match(/\[\["sum",\d+/g)).toEqual(['[["sum",2926', '[["sum",3160']);
  expect(message.split('\n').length).toBeLessThanOrEqual(24);
});

test(
  'a model with a class as its state is told during the search to define equal',
  { tags: ['deep'] },
  async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const { verdict, message } = await judgeHistory(history, totalIn(class extends Map<string, number> {}), {
      keepIn: false,
      memory: 2 ** 26,
    });
    expect(verdict).toBe('unknown');
    expect(message).toContain('`equal`');
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('define `equal`'));
  },
);

type Call = readonly [f: string, argument: unknown, result: unknown];
type OwnModel<S> = Model<S, { f: string; value: number; process: number }, { value?: unknown; ok?: boolean }>;

const inOrder = (...calls: readonly Call[]): GivenOp[] =>
  calls.flatMap(([f, argument, result]) => [
    { process: 0, type: 'invoke', f, value: argument },
    { process: 0, type: 'ok', f, value: result },
  ]);
const judge = <S>(ops: readonly GivenOp[] | string, model: OwnModel<S>) =>
  judgeHistory(ops, model as Model, { keepIn: false, timeout: 20_000 });

/** `add` returns whether the element is new, and `get` returns the element if it is present. */
const elements: OwnModel<ReadonlySet<number>> = {
  name: 'elements',
  init: () => new Set(),
  step(state, { f, value }, output) {
    const result = f === 'add' ? !state.has(value) : state.has(value) ? value : undefined;
    if (output !== undefined && output.value !== result) return ILLEGAL;
    return f === 'add' ? new Set(state).add(value) : state;
  },
};

/** A model for Jepsen's histories, in which a write has no result. */
const cell: OwnModel<number> = {
  name: 'cell',
  init: () => 0,
  step(state, { f, value }, output) {
    if (f === 'write') return output?.value === undefined ? value : ILLEGAL;
    if (f === 'cas') return output === undefined || output.ok === (state === value) ? state : ILLEGAL;
    return output === undefined || output.value === state ? state : ILLEGAL;
  },
};

test('a read that returns its argument has a result, however often it does', async () => {
  for (const length of [1, 20]) {
    const reads = Array.from({ length }, (_, n): Call => ['get', n, n]);
    expect((await judge(inOrder(...reads), elements)).verdict).toBe('invalid');
  }
});

test('a write that always repeats its argument has no result, and the verdict says so', async () => {
  const note = expect.stringContaining('every write repeats its argument');
  const after = (...calls: Call[]) => judge(inOrder(['write', 0, 0], ['write', 2, 2], ...calls), cell);
  expect(await after(['read', null, 2])).toMatchObject({ verdict: 'valid', message: note });
  expect(await after(['read', null, 0])).toMatchObject({ verdict: 'invalid', message: note });
  expect((await after(['read', null, 0])).message).toContain('got the result read null → 0');
  expect((await after(['write', 3, undefined])).verdict).toBe('invalid');
});

test('an assertion that passes only without the results of a function prints a warning', async () => {
  const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warnings.mockRestore());
  await assertLinearizable(inOrder(['write', 2, undefined], ['read', null, 2]), cell);
  expect(warnings).not.toHaveBeenCalled();
  await assertLinearizable(inOrder(['write', 2, 2], ['read', null, 2]), cell);
  expect(warnings).toHaveBeenCalledWith(expect.stringContaining('every write repeats'), 'FaultlineWarning');
});

test('a model that reads `ok` sees the mismatch of a cas', async () => {
  const mismatch = (value: number): GivenOp[] => [
    { process: 0, type: 'invoke', f: 'cas', value },
    { process: 0, type: 'fail', f: 'cas', error: 'mismatch' },
    ...inOrder(['read', undefined, 0]),
  ];
  expect((await judge(mismatch(1), cell)).verdict).toBe('valid');
  expect((await judge(mismatch(0), cell)).verdict).toBe('invalid');
});

test('a history without any result, in which a function keeps failing, gets no verdict', async () => {
  const failures = inOrder(...Array.from({ length: 10 }, (): Call => ['look', undefined, undefined])).map(
    (op): GivenOp => (op.type === 'ok' ? { ...op, type: 'fail' } : op),
  );
  const verdictAfter = async (...calls: Call[]) =>
    (await judge([...failures, ...inOrder(['write', 1, 1], ...calls)], cell)).verdict;
  expect([await verdictAfter(), await verdictAfter(['look', undefined, 1])]).toEqual(['unknown', 'valid']);
});

test('a built-in lock that is passed as an object reads false as a refusal', async () => {
  const ops = inOrder(['acquire', undefined, true], ['acquire', undefined, false]);
  expect((await judgeHistory(ops, mutex() as Model)).verdict).toBe('valid');
});

test('equal timeouts of different processes are interchangeable, unless the model reads the process', async () => {
  const timeouts = (length: number) =>
    Array.from({ length }, (_, n) =>
      (['invoke', 'info'] as const).map((type) => ({ process: n + 1, type, f: 'add', value: 1 })),
    ).flat();
  const sumOf = (field: 'value' | 'process'): OwnModel<number> => ({
    name: 'sum',
    init: () => 0,
    step: (sum, input, output) =>
      input.f === 'add' ? sum + input[field] : output?.value === sum ? sum : ILLEGAL,
  });
  const reads = (...sums: number[]) => inOrder(...sums.map((sum): Call => ['read', undefined, sum]));
  expect((await judge([...timeouts(60), ...reads(30, 29)], sumOf('value'))).verdict).toBe('invalid');
  const added = inOrder(['add', 1, 1]);
  expect(await judge([...added, ...timeouts(3), ...reads(2, 5)], sumOf('process'))).toMatchObject({
    verdict: 'valid',
  });
});

test('a record of a whole operation keeps its argument and result', async () => {
  const file = join(folder, 'records.jsonl');
  const verdictOf = async (...calls: Call[]) => {
    const records = calls.map(([op, arg, result], n) => ({
      client: 0,
      op,
      arg,
      result,
      start: 2 * n,
      end: 2 * n + 1,
    }));
    writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(''));
    return (await judge(file, elements)).verdict;
  };
  expect(await verdictOf(['add', 1, true], ['add', 1, false], ['get', 1, 1], ['get', 2, undefined])).toBe(
    'valid',
  );
  expect(await verdictOf(['add', 1, true], ['add', 1, true])).toBe('invalid');
});
