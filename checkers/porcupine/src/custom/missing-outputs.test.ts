import { expect, test } from 'vitest';
import { checkEvents, checkOperations, ILLEGAL, online, register, type Model } from '../index.ts';

type Call = { readonly f: 'store' | 'load'; readonly value?: number };
type Row = readonly [Call, unknown];

const cell = (
  accepts: (output: unknown, held: unknown) => boolean,
): Model<{ held?: number | undefined }, Call, unknown> => ({
  name: 'cell',
  init: () => ({}),
  step: (state, { f, value }, output) =>
    f === 'store' ? { held: value } : accepts(output, state.held) ? state : ILLEGAL,
});
const usual = cell((output, held) => output === undefined || output === held);
const store = (value: number, output?: unknown): Row => [{ f: 'store', value }, output];
const load = (output?: number): Row => [{ f: 'load' }, output];

test.each([
  ['writes without outputs', 'valid', usual, [store(1), store(2, 'ok'), load(2)]],
  ['one read of undefined', 'unknown', usual, [store(1), load(1), load()]],
  ['a late read of undefined', 'unknown', usual, [store(1), ...Array<Row>(200).fill(load(1)), load()]],
  ['only reads of undefined', 'unknown', usual, [store(1), load()]],
  ['a violation beside it', 'invalid', usual, [store(1), load(), load(2)]],
  ['a model that compares undefined', 'valid', cell(Object.is), [load(), store(1), load(1)]],
  ['a model that rejects nothing', 'unknown', cell(() => true), [store(1), load(2)]],
] as const)('%s: %s', (_, verdict, model, rows) => {
  const operations = rows.map(([input, output], at) => ({ input, output, call: 2 * at, return: 2 * at + 1 }));
  expect(checkOperations(model, operations).verdict).toBe(verdict);

  const checker = online(model);
  rows.forEach(([input, output], id) => {
    checker.push({ kind: 'call', id, process: 0, input });
    checker.push({ kind: 'return', id, output });
  });
  expect(checker.verdict().verdict).toBe(verdict);
});

test('a result in another field is refused, also for a built-in model', () => {
  const call = { kind: 'call', id: 0, process: 0, input: { f: 'read' } } as const;
  const answer = { kind: 'return', id: 0, result: { value: 1 } };
  const message = 'has `result` but no `output`';
  const checker = online(register());
  checker.push(call);

  expect(() => checkOperations(register(), [{ ...call, ...answer, call: 0, return: 1 } as never])).toThrow(
    message,
  );
  expect(() => checkEvents(register(), [call, answer as never])).toThrow(message);
  expect(() => checker.push(answer as never)).toThrow(message);
});
