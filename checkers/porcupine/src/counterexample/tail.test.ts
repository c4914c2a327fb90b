/** @module-tag drawn */
import { expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import { ILLEGAL, type Model, type Operation } from '../model.ts';
import { atomicCounter } from '../models/atomic-counter.ts';
import { kv } from '../models/kv.ts';
import { fifoQueue } from '../models/queue.ts';
import { caseCount } from '../testing/draws.ts';
import { mutate } from '../testing/mutate.ts';
import { hasOrderWith } from '../testing/optional-orders.ts';
import { Random } from '../testing/random.ts';
import { simulate } from '../testing/simulate.ts';
import { tailAfter } from './tail.ts';

test('the tail starts in the state that the head leaves, and a head that the model rejects has none', () => {
  const counter = {
    name: 'counter',
    init: () => 0,
    step: (state, _input, output) => (output === state ? state + 1 : ILLEGAL),
  } as Model<number, null, number>;
  const history = Array.from({ length: 500 }, (_, id) => ({
    id,
    process: 0,
    input: null,
    output: id,
    call: 2 * id,
    return: 2 * id + 1,
  }));
  const order = history.slice(0, 450).map(({ id }) => id);

  const tail = tailAfter(counter, history, order, 200)!;
  expect(tail.head).toEqual(order.slice(0, 250));
  expect(tail.model.init()).toBe(250);
  expect(tail.operations).toEqual(history.slice(250));
  expect(tailAfter(counter, history, order.with(7, 8).with(8, 7), 200)).toBeUndefined();
});

test('a long history has the same first violation whether or not its model has hints', () => {
  const hinted = kv() as Model;
  const { init, step, equal, hash } = hinted;
  const pure: Model['pure'] = (input, output) =>
    /^(?:read|reject|noop)$/.test(hinted.effect!(input, output)!.kind);
  const opaque = { name: 'opaque', init, step, equal, hash, pure } as Model;
  const weights = { get: 3, put: 1, append: 0, cas: 3, delete: 0 };
  let violations = 0;

  for (let seed = 0; seed < caseCount(60, 4); seed++) {
    const valid = simulate({
      seed,
      operations: 1300,
      clients: 4,
      keys: 1,
      values: 6,
      weights,
      unknownOutcomeShare: 0,
    });
    const history = [...valid.slice(0, 1100), ...mutate(valid.slice(1100), 'answer', new Random(seed))];
    const [expected] = checkOperations(hinted, history).partitions;
    const [found] = checkOperations(opaque, history, { counterexample: true }).partitions;
    expect([found!.verdict, found!.blocked], `seed ${seed}`).toEqual([expected!.verdict, expected!.blocked]);
    if (found!.verdict === 'valid') continue;

    violations++;
    const end = history.find(({ id }) => id === found!.blocked)!.return;
    const linearized = found!.longest!.map((id) => history.find((one) => one.id === id)!);
    expect(linearized).toEqual(expect.arrayContaining(history.filter((one) => one.return < end).slice(-300)));
    let state = init();
    for (const { input, output, return: returned } of linearized) {
      state = step(state, input, returned < end ? output : undefined);
      expect(state, `seed ${seed}`).not.toBe(ILLEGAL);
    }
  }
  expect(violations).toBeGreaterThan(0);
});

test.each([
  { before: 30, hasEarlier: false },
  { before: 400, hasEarlier: true },
  { before: 8000, hasEarlier: true },
])(
  'a stale read after $before operations has a short proof that holds from its start',
  ({ before, hasEarlier }) => {
    const register = {
      name: 'register without hints',
      init: () => -1,
      step: (state, input, output) => input ?? (output === undefined || output === state ? state : ILLEGAL),
    } as Model<number, number | null, number>;
    const history = Array.from({ length: before + 1 }, (_, id) => ({
      id,
      process: 0,
      input: id < before ? id : null,
      output: id < before ? id : before - 3,
      call: 2 * id,
      return: 2 * id + 1,
    }));

    const [partition] = checkOperations(register, history, { counterexample: true }).partitions;
    const { earlier, operations, minimal, confirmed } = partition!.counterexample!;
    expect([partition!.blocked, earlier !== undefined, confirmed]).toEqual([before, hasEarlier, true]);
    if (earlier === undefined) return;

    expect([operations.map(({ id }) => id), minimal]).toEqual([[before - 3, before - 1, before], true]);
    expect(earlier.state).toBe(String(earlier.operations - 1));
    const rest = history.slice(earlier.operations);
    const fromThere = { ...register, init: () => Number(earlier.state) };
    expect(checkOperations(fromThere, rest.slice(0, -1)).verdict).toBe('valid');
    expect(checkOperations(fromThere, rest).verdict).toBe('invalid');
  },
);

test('the tail of a queue is not taken to start empty', () => {
  const inputs = [{ f: 'enqueue', value: 1 }, { f: 'enqueue', value: 2 }, { f: 'dequeue' }] as const;
  const history = inputs.map((input, id) => ({
    id,
    process: 0,
    input,
    output: id < 2 ? {} : { value: 1 },
    call: 2 * id,
    return: 2 * id + 1,
  }));
  const tail = tailAfter(fifoQueue(), history, [0, 1, 2], 1)!;
  expect(checkOperations(tail.model, tail.operations).verdict).toBe('valid');
  expect(tail.model.collection).toBeUndefined();
});

test('a read that is in flight throughout does not hold back the start of the tail', () => {
  const register = {
    name: 'register without hints',
    init: () => -1,
    step: (state, input, output) => input ?? (output === undefined || output === state ? state : ILLEGAL),
    pure: (input) => input === null,
  } as Model<number, number | null, number>;
  const at = (id: number, input: number | null, output: number) => ({
    id,
    process: 0,
    input,
    output,
    call: 2 * id,
    return: 2 * id + 1,
  });
  const writes = Array.from({ length: 900 }, (_, id) => at(id + 1, id + 1, id + 1));
  const history = [{ ...at(0, null, 5), process: 1, return: 5000 }, ...writes, at(901, null, 898)];

  const { counterexample } = checkOperations(register, history, { counterexample: true }).partitions[0]!;
  expect(counterexample).toMatchObject({ earlier: { operations: 852, state: '852' }, minimal: true });
});

type Amount = { readonly f: string; readonly value: number };
type Account = Model<unknown, Amount, { readonly value: number }>;

const account = {
  name: 'account without hints',
  init: () => 0,
  step: (state: number, { f, value }, output) =>
    f === 'add' ? state + value : (output?.value ?? state) === state ? state : ILLEGAL,
} as Account;

test.each([
  ['a lost deposit', account, 0],
  ['a deposit that counts many times', account, 1000],
  ['an increment that counts twice', atomicCounter() as Account, 2],
])('%s has a short proof that holds whichever other operations follow its start', (_, model, factor) => {
  const random = new Random(1);
  const sizes: number[] = [];
  for (let i = 0; i < caseCount(50, 8); i++) {
    const length = i % 2 === 0 ? 300 : 1300;
    let sum = 0;
    const history = Array.from({ length }, (_, id): Operation<Amount, { readonly value: number }> => {
      const isWrong = id === length - 30;
      const input =
        isWrong || random.int(3)
          ? { f: 'add', value: model === account ? 1 + random.int(9) : 1 }
          : { f: 'read', value: 0 };
      sum += input.value * (isWrong ? factor : 1);
      const call = { id, process: id, input, call: 2 * id - random.int(6) };
      return id % 100 === 50
        ? { ...call, output: undefined, return: Infinity }
        : { ...call, output: { value: sum }, return: 2 * id + random.int(6) };
    });
    const { blocked, longest, counterexample } = checkOperations(model, history, { counterexample: true })
      .partitions[0]!;
    if (counterexample?.earlier === undefined) continue;

    const ids = counterexample.operations.map(({ id }) => id);
    sizes.push(ids.length);
    expect(
      ids.filter((id) => id === blocked),
      `history ${i}`,
    ).toHaveLength(1);
    const end = history[blocked!]!.return;
    const prefix = history
      .filter(
        ({ call, input, output, return: returned }) =>
          call <= end && (returned <= end || !model.pure?.(input, output)),
      )
      .map((one) => (one.return > end ? { ...one, output: undefined, return: Infinity } : one));
    const byId = new Map(prefix.map((one) => [one.id, one]));
    const head = longest!.flatMap((id) => byId.get(id) ?? []).slice(0, counterexample.earlier.operations);
    const state = head.reduce((before, { input, output }) => model.step(before, input, output), model.init());
    expect(counterexample.earlier.state, `history ${i}`).toBe(model.describeState?.(state) ?? String(state));

    const rest = prefix.filter((one) => !head.includes(one));
    const needed = counterexample.operations.filter((one) => one.needed).map(({ id }) => id);
    expect(hasOrderWith({ ...model, init: () => state }, rest, needed), `history ${i}`).toBe(false);
  }
  sizes.sort((a, b) => a - b);
  expect(sizes.length).toBeGreaterThan(3);
  expect(sizes[sizes.length >> 1]).toBeLessThanOrEqual(5);
  expect(sizes.at(-1)).toBeLessThanOrEqual(12);
});
