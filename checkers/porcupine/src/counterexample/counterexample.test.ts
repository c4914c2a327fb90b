/** Tests the search for a minimal counterexample: its fallback if the budget runs out, and its treatment of a failed cas. */
import { expect, test, vi } from 'vitest';
import { refutedBy, type Refutation } from '../algorithm.ts';
import { Budget, OutOfBudget } from '../budget.ts';
import { checkOperations } from '../check.ts';
import { ILLEGAL, type Model, type Operation } from '../model.ts';
import { kv, type KvInput } from '../models/kv.ts';
import { modelOf } from '../testing/histories.ts';
import { buildCounterexample } from './counterexample.ts';
import { rejectedOperationsAmong } from './rejects.ts';

/** Operation 2n writes n, and the next reads it. The last one reads the overwritten value 18. */
const operations = Array.from({ length: 41 }, (_, id): Operation => {
  const isWrite = id % 2 === 0 && id < 40;
  const value = id === 40 ? 18 : id >> 1;
  return {
    id,
    process: 0,
    call: 2 * id,
    return: 2 * id + 1,
    input: isWrite ? { f: 'write', value } : { f: 'read' },
    output: isWrite ? {} : { value },
  };
});

class SpentBudget extends Budget {
  override subBudgetByWork(): Budget {
    return this;
  }

  override tick(): void {
    throw new OutOfBudget('timeout', 'no work is left');
  }
}

/** The first `starved` stages get no work. */
function counterexampleOf(suspects: readonly number[], starved: number) {
  const budget = new Budget({});
  let trials = 0;
  vi.spyOn(budget, 'subBudgetByWork').mockImplementation(() =>
    trials++ < starved ? new SpentBudget({}) : new Budget({}),
  );
  const found = {
    ...refutedBy('cycle', suspects),
    blockedOperation: operations[40]!,
    longestLinearization: [],
  };
  return buildCounterexample({
    model: modelOf('register'),
    history: operations,
    found,
    budget,
    verdictWork: 0,
  });
}

test.each([[[]], [[36, 38]], [[2]]])(
  'with the suspects %j, a stale read is still reduced to its two writes',
  (suspects) => {
    expect(counterexampleOf(suspects, 1)).toMatchObject({
      operations: [36, 38, 40].map((id) => ({ id, needed: true })),
      reducer: 'weakening',
      minimal: true,
      confirmed: true,
    });
  },
);

test('if no search finishes, the counterexample keeps all operations and claims nothing more', () => {
  expect(counterexampleOf([], Infinity)).toMatchObject({
    operations: operations.map(({ id }) => ({ id })),
    minimal: false,
    confirmed: false,
  });
});

test('a proof starts from the bound that the search has found, and not from a nearer one', () => {
  // Each increment is read, and the last read returns 0.
  const history = operations.map((one) =>
    one.id % 2 === 0 && one.id < 40
      ? { ...one, input: { f: 'inc' } }
      : { ...one, output: { value: one.id === 40 ? 0 : (one.id + 1) / 2 } },
  );
  const observer = history[40]!;
  const bound = { anchor: history[37]!, updates: [history[38]!], observer };
  const idsOfProof = (reason: Refutation['reason']): readonly number[] =>
    buildCounterexample({
      model: modelOf('counter'),
      history,
      found: { blockedOperation: observer, longestLinearization: [], suspects: [], reason },
      budget: new Budget({}),
      verdictWork: 0,
    }).operations.map(({ id }) => id);

  expect(idsOfProof({ is: 'every order fails' })).toEqual([39, 40]);
  expect(idsOfProof({ is: 'impossible result', observer: 40, bound })).toEqual([37, 40]);
  expect(idsOfProof({ is: 'impossible result', observer: 39, bound })).toEqual([39, 40]);
});

test('the mistake of a reducer leads to a longer proof, and leaves the verdict alone', () => {
  // A swap with its result observes the state, and without it does not.
  const swaps: Model<number, { f: string; value: number }, number> = {
    name: 'swaps',
    init: () => 0,
    step: (state, { f, value }, old) =>
      f !== 'write' && (old ?? state) !== state ? ILLEGAL : f === 'read' ? state : value,
    effect({ f, value }, old) {
      if (f === 'read') return old === undefined ? { kind: 'noop' } : { kind: 'read', state: old };
      return f === 'swap' && old !== undefined
        ? { kind: 'cas', from: old, to: value }
        : { kind: 'write', state: value };
    },
  };
  const rows = [
    ['swap', 0, 0, 6, 6],
    ['swap', 5, 5, 6, 6],
    ['swap', 5, 5, 6, 15],
    ['swap', 0, 0, 9, 15],
    ['read', 0, 0, 9, 15],
    ['write', 5, 0, 12, 12],
  ] as const;
  const history = rows.map(([f, value, output, call, end], id) => ({
    id,
    process: id,
    input: { f, value },
    output,
    call,
    return: end,
  }));
  expect(checkOperations(swaps, history, { counterexample: true }).partitions).toMatchObject([
    {
      verdict: 'invalid',
      counterexample: { confirmed: true, reducer: expect.stringMatching(/prefix|none/) },
    },
  ]);
});

test.each<[inputs: KvInput[], ids: number[]]>([
  [[{ f: 'cas', value: ['a', 'b'] }], [1]],
  [[{ f: 'cas', value: ['x', 'b'] }], []],
  [
    [
      { f: 'cas', value: ['b', 'c'] },
      { f: 'cas', value: ['a', 'b'] },
    ],
    [1, 2],
  ],
  [
    [
      { f: 'cas', value: ['x', 'b'] },
      { f: 'put', value: 'x' },
    ],
    [1, 2],
  ],
  [
    [
      { f: 'cas', value: ['ax', 'b'] },
      { f: 'append', value: 'x' },
    ],
    [1, 2],
  ],
])('of the unanswered operations %j, those with the ids %j may explain a failed cas', (inputs, ids) => {
  const cas = (id: number, value: [string | null, string], ok: boolean) => ({
    id,
    process: id,
    input: { f: 'cas' as const, value },
    output: { ok },
    call: id,
    return: id + 1,
  });
  const unanswered = inputs.map((input, at) => ({
    id: at + 1,
    process: at + 1,
    input,
    output: undefined,
    call: 2,
    return: Infinity,
  }));
  const { changes } = rejectedOperationsAmong(
    kv(),
    [cas(0, [null, 'a'], true), ...unanswered, cas(9, ['a', 'z'], false)],
    new Set([0, 9]),
  );
  expect(changes.filter(({ output }) => !output).map(({ id }) => id)).toEqual(ids);
});
