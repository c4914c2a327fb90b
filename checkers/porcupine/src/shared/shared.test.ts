/** A late violation among operations of unknown outcome costs little more than the valid history, and has a short proof. */
import { expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import type { Model, Operation } from '../model.ts';
import { models } from '../models/models.ts';
import type { Value } from '../models/value.ts';
import { Random } from '../testing/random.ts';
import { countWork } from '../testing/work.ts';

type Input = { readonly f: string; readonly value?: Value };
type Step = readonly [f: string, key: string, value: Value];

interface Store {
  draw(n: number): Input;
  /** A wrong call returns a result that was right some time ago. */
  apply(input: Input, isWrong: boolean): Value;
}

const STORES: Record<string, (random: Random) => Store> = {
  'atomic-counter'() {
    let sum = 0;
    return { draw: () => ({ f: 'inc' }), apply: (_, isWrong) => ++sum - (isWrong ? 20 : 0) };
  },

  'multi-register'(random) {
    const written = new Map<string, Value[]>();
    return {
      draw: (n) => ({
        f: 'txn',
        value: [
          ['r', `x${random.int(4)}`, null],
          ['w', `y${random.int(4)}`, n],
          ['w', `x${random.int(4)}`, n],
        ].slice(n % 3 === 0 ? 1 : 0),
      }),
      apply: ({ value }, isWrong) =>
        (value as unknown as Step[]).map(([f, key, argument]) => {
          const all = written.getOrInsert(key, []);
          return f === 'w'
            ? [f, key, all[all.push(argument) - 1]!]
            : [f, key, all.at(isWrong ? -20 : -1) ?? null];
        }),
    };
  },

  set(random) {
    const elements = new Set<Value>();
    return {
      draw: (n) =>
        n % 3 === 1 ? { f: 'read' } : { f: random.int(2) ? 'add' : 'remove', value: random.int(10) },
      apply({ f, value = null }, isWrong) {
        if (f === 'read') return isWrong ? [...elements, 'never added'] : [...elements];
        if (f === 'add') elements.add(value);
        else elements.delete(value);
        return null;
      },
    };
  },
};

const LENGTH = 20_000;
const WRONG = 19_900;

/** About four operations overlap. One in 200 has an unknown outcome, and half of those never take effect. */
function historyOf(name: string, wrong?: number): Operation[] {
  const random = new Random(1);
  const store = STORES[name]!(random);
  return Array.from({ length: LENGTH }, (_, id) => {
    const input = store.draw(id);
    const times = {
      id,
      process: id,
      input,
      call: 10 * id - random.int(40),
      return: 10 * id + random.int(40),
    };
    if (id % 200 !== 7) return { ...times, output: { value: store.apply(input, id === wrong) } };
    if (random.int(2)) store.apply(input, false);
    return { ...times, output: undefined, return: Infinity };
  });
}

test.each([
  ['atomic-counter', 'the results of inc'],
  ['multi-register', expect.stringMatching(/^register "x\d"$/)],
  ['set', 'element "never added"'],
])('%s', (name, part) => {
  const model = models[name]!.make();
  const check = (wrong?: number) => {
    const history = historyOf(name, wrong);
    let result!: ReturnType<typeof checkOperations>;
    // A copy with another `step` would lose the shortcuts of the model, so only the search is counted.
    const work = countWork(model as Model, () => {
      result = checkOperations(model, history, { counterexample: true, memory: 2 ** 27 });
    });
    return { work, ...result.partitions[0]! };
  };

  const valid = check();
  const invalid = check(WRONG);
  expect(valid.verdict).toBe('valid');
  expect(invalid).toMatchObject({ verdict: 'invalid', blocked: WRONG });
  expect(invalid.counterexample!.part).toEqual(part);
  expect(invalid.counterexample!.operations.length).toBeLessThan(8);
  expect(invalid.work / valid.work).toBeLessThan(2);
});

test('two overlapping increments with one result are the whole proof', () => {
  const valid = historyOf('atomic-counter');
  const history = valid.with(WRONG + 1, {
    ...valid[WRONG]!,
    id: WRONG + 1,
    return: valid[WRONG]!.return + 30,
  });

  const [found] = checkOperations(models['atomic-counter']!.make(), history, {
    counterexample: true,
    memory: 2 ** 27,
  }).partitions;
  expect(found!.counterexample!.operations.map(({ id }) => id)).toEqual([WRONG, WRONG + 1]);
  expect(found).toMatchObject({
    blocked: WRONG + 1,
    algorithm: { why: expect.stringContaining('simpler model') },
  });
});

test.each([
  [
    true,
    { verdict: 'invalid', blocked: LENGTH + 3, algorithm: { why: expect.stringContaining('simpler model') } },
  ],
  [false, { verdict: 'valid' }],
])(
  'an addition that timed out explains a late element only if it was not seen and removed before (%s)',
  (wasSeen, expected) => {
    const on = (id: number, f: string, call: number, value?: boolean): Operation => ({
      ...{ id: LENGTH + id, process: LENGTH + id, input: { f, value: 'e' }, call },
      ...(f === 'add' ? { output: undefined, return: Infinity } : { output: { value }, return: call + 1 }),
    });
    const history = [
      on(0, 'add', -300),
      on(1, 'contains', -200, wasSeen),
      on(2, 'remove', -100),
      ...historyOf('set'),
      on(3, 'contains', 20 * LENGTH, true),
    ];
    expect(checkOperations(models['set']!.make(), history, { memory: 2 ** 27 }).partitions[0]).toMatchObject(
      expected,
    );
  },
);
