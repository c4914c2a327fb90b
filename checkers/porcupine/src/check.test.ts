import { describe, expect, test } from 'vitest';
import { checkEvents } from './custom/checks.ts';
import { checkOperations, checkPartitions } from './check.ts';
import { MalformedHistory } from './events.ts';
import { ILLEGAL, type Model, type Operation, type Verdict } from './model.ts';
import { kv } from './models/kv.ts';
import { register, type RegisterInput } from './models/register.ts';
import { set } from './models/set.ts';
import type { CheckProgress } from './result.ts';
import type { KvOperation } from './testing/simulate.ts';
import { parseTimeline } from './testing/timeline.ts';
import { useSteppingClock } from './testing/stepping-clock.ts';

type Row = readonly [name: string, verdict: Verdict, drawing: string];

const REGISTER_CASES: readonly Row[] = [
  ['no operations', 'valid', ''],
  ['initial read', 'valid', 'read → nil |--|'],
  ['read of what was never written', 'invalid', 'read → 1 |--|'],
  [
    'stale read',
    'invalid',
    `write 1   |--|
     write 2        |--|
     read → 1            |--|`,
  ],
  [
    'read of either of two concurrent writes',
    'valid',
    `write 1   |---------|
     write 2     |--|
     read → 1             |--|`,
  ],
  [
    'a return and a call at the same time are concurrent',
    'valid',
    `write 1   |--|
     read → nil   |--|`,
  ],
  [
    'a value that comes back without being written again',
    'invalid',
    `write 1  |----------|
     write 2    |----------|
     read → 1               |--|
     read → 2                   |--|
     read → 1                       |--|`,
  ],
  [
    'an unknown write takes effect late',
    'valid',
    `write 1 → ?  |---
     write 2          |--|
     read → 2              |--|
     read → 1                   |--|`,
  ],
  [
    'an unknown write never takes effect',
    'valid',
    `write 1 → ?  |---
     read → nil        |--|`,
  ],
  [
    'an unknown write takes effect once',
    'invalid',
    `write 1 → ?  |---
     read → 1         |--|
     write 2               |--|
     read → 1                   |--|`,
  ],
  [
    'two unknown writes of the same value take effect twice',
    'valid',
    `write 1 → ?  |---
     write 1 → ?  |---
     read → 1         |--|
     write 2               |--|
     read → 1                   |--|`,
  ],
  [
    'an unknown write cannot explain a result from before its call',
    'invalid',
    `read → 1     |--|
     write 1 → ?      |---`,
  ],
  [
    'a failed cas needs another value',
    'invalid',
    `write 1              |--|
     cas 1 2 → mismatch        |--|`,
  ],
  [
    'a failed cas is explained by an unknown write that is never read',
    'valid',
    `write 1              |--|
     write 3 → ?           |---
     cas 1 2 → mismatch        |--|`,
  ],
  [
    'one unknown write does not explain a failed cas and a later read of the old value',
    'invalid',
    `write 1              |--|
     write 3 → ?           |---
     cas 1 2 → mismatch        |--|
     read → 1                       |--|`,
  ],
  [
    'an unknown cas takes effect only where it matches',
    'invalid',
    `write 1      |--|
     cas 2 3 → ?      |---
     read → 3             |--|`,
  ],
  [
    'a chain of unknown cas',
    'valid',
    `cas 1 2 → ?   |---
     cas 2 3 → ?   |---
     write 1       |--|
     read → 3            |--|`,
  ],
  [
    'an unknown write restores the value for a cas, and hides a known write',
    'valid',
    `write 1       |--|
     write 2            |--------------|
     write 1 → ?        |---
     cas 1 3 → ok            |--|
     read → 3                              |--|`,
  ],
  [
    'a write has been acknowledged with an unknown answer',
    'invalid',
    `write 1 → ?  |--|
     read → nil       |--|`,
  ],
];

const KV_CASES: readonly Row[] = [
  [
    'appends in one of their orders',
    'valid',
    `append a     |----|
     append b       |----|
     get → ba               |--|`,
  ],
  [
    'appends in two orders',
    'invalid',
    `append a     |----|
     append b       |----|
     get → ba               |--|
     get → ab                    |--|`,
  ],
  [
    'a lost append',
    'invalid',
    `append a     |--|
     append b          |--|
     get → b                 |--|`,
  ],
  [
    'an append to a deleted key',
    'valid',
    `put a        |--|
     delete            |--|
     append b               |--|
     get → b                     |--|`,
  ],
  [
    'an unknown put below a known append',
    'valid',
    `put a → ?    |---
     append b          |--|
     get → ab               |--|`,
  ],
  [
    'an unknown append twice',
    'invalid',
    `append a → ? |---
     get → aa          |--|`,
  ],
];

describe.each([
  ['register', register(), REGISTER_CASES],
  ['kv', kv(), KV_CASES],
])('%s', (_, model, rows) => {
  test.each(rows)(
    'the linearizability checker gives the history "%s" the verdict %s',
    (_name, verdict, drawing) => {
      const result = checkOperations(model as Model, parseTimeline(drawing), {
        witness: true,
        counterexample: true,
      });
      expect(result.verdict, drawing).toBe(verdict);
    },
  );
});

test('the linearizability checker checks keys independently, and gives each its own verdict', () => {
  const history = [
    { id: 7, process: 0, input: { f: 'put', key: 'a', value: 1 } as const, output: {}, call: 0, return: 1 },
    { id: 8, process: 0, input: { f: 'get', key: 'b' } as const, output: { value: 1 }, call: 2, return: 3 },
    { id: 9, process: 0, input: { f: 'get', key: 'a' } as const, output: { value: 1 }, call: 4, return: 5 },
  ];
  const { verdict, partitions } = checkOperations(kv(), history, { witness: true });
  expect(verdict).toBe('invalid');
  expect(partitions.map(({ label, verdict }) => [label, verdict])).toEqual([
    ['a', 'valid'],
    ['b', 'invalid'],
  ]);
  expect(partitions[0]!.witness).toEqual([7, 9]);
  expect(partitions[1]!.blocked).toBe(8);
});

test('a history given as events gets the same verdict as one given as operations', () => {
  const { verdict } = checkEvents(register(), [
    { kind: 'call', id: 0, process: 0, input: { f: 'write', value: 1 } },
    { kind: 'call', id: 1, process: 1, input: { f: 'read' } },
    { kind: 'return', id: 1, output: { value: 1 } },
  ]);
  expect(verdict).toBe('valid');
});

describe('a malformed history is refused', () => {
  const read = { process: 0, input: { f: 'read' } as const, output: { value: null } };
  test.each([
    [
      'two operations of the same id',
      [
        { ...read, id: 1, call: 0, return: 1 },
        { ...read, id: 1, call: 2, return: 3 },
      ],
    ],
    ['a return before the call', [{ ...read, id: 1, call: 2, return: 1 }]],
    ['a missing time', [{ ...read, id: 1, call: NaN, return: 1 }]],
    ['an output without a return', [{ ...read, id: 1, call: 0, return: Infinity }]],
  ])('the linearizability checker rejects a history for %s', (_, history) => {
    expect(() => checkOperations(register(), history)).toThrow(MalformedHistory);
  });
});

// A hard case: sixteen concurrent insertions into a bag allow 2^16 states before one element is found missing.
const bagModel: Model<string, number, boolean> = {
  name: 'bag',
  init: () => '',
  step: (state, input, output) => {
    if (input < 0) return output === undefined ? state : ILLEGAL;
    return [...state.split(' '), String(input)].sort().join(' ');
  },
};
const hardHistory = [...Array(17).keys()].map((id) => ({
  id,
  process: id,
  input: id === 16 ? -1 : id,
  output: true,
  call: 0,
  return: id === 16 ? 1 : 2 + id,
}));

describe('an exhausted budget gives unknown, with the partial result', () => {
  test.each([
    ['timeout', { timeout: 20 }],
    ['memory', { memory: 500_000 }],
    ['aborted', { signal: { aborted: true } }],
  ])('the linearizability checker gives unknown when its budget is exhausted: %s', (kind, options) => {
    useSteppingClock();
    const { verdict, partitions } = checkOperations(bagModel, hardHistory, options);
    expect(verdict).toBe('unknown');
    expect(partitions[0]!.reason).toMatchObject({ kind, completions: expect.any(Number) });
    expect(partitions[0]!.reason!.explained).toBeLessThan(partitions[0]!.reason!.completions);
  });

  test('a sequential history is valid even with a memory limit of one byte', () => {
    const history = Array.from({ length: 1000 }, (_, id) => ({
      id,
      process: 0,
      input: { f: 'write' as const, value: id },
      output: {},
      call: 2 * id,
      return: 2 * id + 1,
    }));
    expect(checkOperations(register(), history, { memory: 1 }).verdict).toBe('valid');
  });

  test('the linearizability checker gives unknown if the model throws', () => {
    const brokenModel: Model<number, string, string> = {
      name: 'broken',
      init: () => 0,
      step: () => {
        throw new Error('step is broken');
      },
    };
    const { verdict, partitions } = checkOperations(brokenModel, [
      { id: 0, process: 0, input: 'a', output: 'b', call: 0, return: 1 },
    ]);
    expect(verdict).toBe('unknown');
    expect(partitions[0]!.reason).toMatchObject({
      kind: 'internal',
      message: expect.stringContaining('step is broken'),
    });
  });

  test('the linearizability checker detects a model whose hints contradict its step function', () => {
    const lyingModel: Model = {
      name: 'lying',
      init: () => 0,
      step: (_state, input) => (input === 'bad' ? ILLEGAL : 0),
      effect: () => ({ kind: 'noop' }),
    };
    const { partitions } = checkOperations(lyingModel, [
      { id: 0, process: 0, input: 'bad', output: 'b', call: 0, return: 1 },
    ]);
    expect(partitions[0]!.verdict).toBe('unknown');
    expect(partitions[0]!.reason!.kind).toBe('internal');
  });
});

describe('the counterexample', () => {
  const explain = (drawing: string): unknown => {
    const { partitions } = checkOperations(register(), parseTimeline(drawing), { counterexample: true });
    const { operations, configurations, minimal, confirmed } = partitions[0]!.counterexample!;
    return {
      operations: operations.map(({ id, outcome, description }) => `${id} ${outcome}: ${description}`),
      states: configurations.map(
        ({ state, linearized, pending }) => `${state} after ${linearized} before ${pending}`,
      ),
      blocked: partitions[0]!.blocked,
      minimal,
      confirmed,
    };
  };

  test('a counterexample omits unneeded operations and lists the possible register values', () => {
    expect(
      explain(`write 7   |--|
               read → 7       |--|
               write 1             |--|
               read → 1                 |--|
               write 2                       |--|
               write 3                       |------------------
               read → 1                           |--|
               read → 2                                |--|`),
    ).toEqual({
      operations: ['2 known: write 1 → ok', '4 known: write 2 → ok', '6 known: read → 1'],
      states: ['2 after 2,4 before '],
      blocked: 6,
      minimal: true,
      confirmed: true,
    });
  });

  test('a counterexample keeps an operation of unknown outcome that may have taken effect', () => {
    expect(
      explain(`write 1              |--|
               write 3 → ?           |---
               cas 1 2 → mismatch        |--|
               read → 1                       |--|`),
    ).toEqual({
      operations: [
        '0 known: write 1 → ok',
        '1 unknown: write 3 → ?',
        '2 known: cas 1 2 → mismatch',
        '3 known: read → 1',
      ],
      states: ['3 after 0,1,2 before '],
      blocked: 3,
      minimal: true,
      confirmed: true,
    });
  });

  test('a counterexample keeps the writes that its reads observed', () => {
    // The read alone proves the violation. But the failed cas completes first and depends on the other cas, which would
    // be illegal without the write of 1, so that write must be kept too.
    const { operations } = explain(`write nil             ||
                                    cas 1 nil → ok        ||
                                    cas 2 nil → mismatch      |----|
                                    write 1               ||
                                    read → 2                      ||`) as { operations: string[] };
    const ids = operations.map((text) => Number(text.split(' ')[0]));
    expect(ids.includes(1) && !ids.includes(3)).toBe(false);
  });

  test('a counterexample ends at the first illegal completion, even if later ones are illegal too', () => {
    const { partitions } = checkOperations(
      register(),
      parseTimeline(`write 1   |--|
                write 2        |--|
                read → 2            |--|
                read → 2                 |--|
                read → 1                      |--|
                read → 9                           |--|`),
    );
    expect(partitions[0]).toMatchObject({ blocked: 4, longest: [0, 1, 2, 3] });
  });
});

describe('a model with its own handling of unknown outputs', () => {
  const drawing = `write 1  |--|
                   write 5       |----------|
                   read → 9        |--|`;
  /**
   * Returns a register in which a write of unknown outcome writes `lost(value)`. `said` is whether the model's `effect`
   * declares that.
   */
  const model = (lost: (value: number) => number, said: boolean): Model => {
    const { step, effect, ...rest } = register() as Model;
    const isLost = (input: unknown, output: unknown): boolean =>
      (input as RegisterInput).f === 'write' && output === undefined;
    const valueOf = (input: unknown): number => (input as { value: number }).value;
    return {
      ...rest,
      step: (state, input, output) =>
        isLost(input, output) ? lost(valueOf(input)) : step(state, input, output),
      effect: (input, output) => {
        if (!isLost(input, output)) return effect!(input, output);
        return said ? { kind: 'write', state: lost(valueOf(input)) } : undefined;
      },
    };
  };

  // While the second write is pending, it explains the read if it may write 9. Once it has returned, nothing explains
  // the read.
  test.each([
    ['unchanged', (value: number) => value, true, 2],
    ['modified', (value: number) => value + 4, true, 1],
    ['modified, and the hints omit that', (value: number) => value + 4, false, 1],
  ])(
    'every algorithm finds a violation if the model changes what a write of unknown outcome stores: %s',
    (_, lost, said, blocked) => {
      for (const algorithm of ['auto', 'zones', 'jit', 'general'] as const) {
        const { partitions } = checkOperations(model(lost, said), parseTimeline(drawing), { algorithm });
        expect(partitions.map((one) => [one.verdict, one.blocked])).toEqual([['invalid', blocked]]);
      }
    },
  );
});

test('a cas with an unknown outcome may never have happened, even if the model describes it as a cas', () => {
  const lock: Model<number, 'lock' | 'unlock', object> = {
    name: 'lock',
    init: () => 0,
    step: (lockState, input) =>
      input === 'lock' ? (lockState === 0 ? 1 : ILLEGAL) : lockState === 1 ? 0 : ILLEGAL,
    effect: (input) => (input === 'lock' ? { kind: 'cas', from: 0, to: 1 } : { kind: 'cas', from: 1, to: 0 }),
  };
  const done = (
    id: number,
    input: 'lock' | 'unlock',
    end = 3 * id + 1,
  ): Operation<'lock' | 'unlock', object> => ({
    id,
    process: id,
    input,
    call: 3 * id,
    return: end,
    output: end === Infinity ? undefined : {},
  });
  const history = [done(0, 'lock', Infinity), done(1, 'lock'), done(2, 'unlock'), done(3, 'lock')];
  for (const algorithm of ['auto', 'jit', 'general'] as const) {
    expect(checkOperations(lock, history, { algorithm }).verdict).toBe('valid');
    // The first lock can be released at most once, whether or not it took effect.
    const longerHistory = [...history, done(4, 'unlock'), done(5, 'unlock'), done(6, 'unlock')];
    expect(checkOperations(lock, longerHistory, { algorithm }).verdict).toBe('invalid');
  }
});

describe('stopping early', () => {
  const stale = (key: string, id: number): KvOperation[] => [
    { id, process: 0, input: { f: 'put', key, value: id }, output: {}, call: 2 * id, return: 2 * id + 1 },
    {
      id: id + 1,
      process: 0,
      input: { f: 'get', key },
      output: { value: null },
      call: 2 * id + 2,
      return: 2 * id + 3,
    },
  ];
  const put = (key: string, id: number): KvOperation => stale(key, id)[0]!;
  // The smallest partition is checked first.
  const history = [put('a', 0), ...stale('b', 10), ...stale('c', 20), put('c', 30)];

  test.each(['auto', 'jit', 'general'] as const)(
    'with `longest: false`, the linearizability checker returns verdicts without partial orders (algorithm: %s)',
    (algorithm) => {
      const { verdict, partitions } = checkOperations(kv(), history, { algorithm, longest: false });
      expect(verdict).toBe('invalid');
      expect(partitions.map((one) => [one.label, one.verdict, one.longest, one.blocked])).toEqual([
        ['a', 'valid', undefined, undefined],
        ['b', 'invalid', undefined, undefined],
        ['c', 'invalid', undefined, undefined],
      ]);
    },
  );

  test('a linearizability check that stops early ends at the first invalid partition', () => {
    const { verdict, partitions } = checkOperations(kv(), history, { exhaustive: false });
    expect(verdict).toBe('invalid');
    expect(partitions.map((one) => [one.label, one.verdict, one.longest, one.blocked])).toEqual([
      ['a', 'valid', undefined, undefined],
      ['b', 'invalid', [10], 11],
    ]);
  });

  test('a linearizability check that stops early still covers all of a valid history', () => {
    const options = { exhaustive: false, longest: false };
    const { verdict, partitions } = checkOperations(kv(), [put('a', 0), put('b', 1)], options);
    expect([verdict, partitions.length]).toEqual(['valid', 2]);
  });

  test('a linearizability check that stops early still finds a requested counterexample', () => {
    const { partitions } = checkOperations(kv(), history, { longest: false, counterexample: true });
    expect(partitions.map(({ counterexample }) => counterexample?.operations.length)).toEqual([
      undefined,
      2,
      2,
    ]);
  });
});

test('a history partition that is too hard to decide does not block the verdicts of the others', () => {
  useSteppingClock();
  const twoKeys: typeof bagModel = {
    ...bagModel,
    partition: (history) => [
      { label: 'hopeless', operations: history.filter(({ id }) => id < 100) },
      { label: 'easy', operations: history.filter(({ id }) => id >= 100) },
    ],
  };
  const easyOperations = [...Array(100).keys()].map((id) => ({
    id: 100 + id,
    process: id,
    input: id,
    output: true,
    call: 2 * id,
    return: 2 * id + 1,
  }));
  const checkProgresses: CheckProgress[] = [];
  const options = {
    timeout: 2000,
    onProgress: (progress: CheckProgress): number => checkProgresses.push(progress),
  };
  const { verdict, partitions } = checkOperations(twoKeys, [...hardHistory, ...easyOperations], options);
  expect(verdict).toBe('unknown');
  expect(partitions.map(({ label, verdict: keyVerdict }) => [label, keyVerdict])).toEqual([
    ['hopeless', 'unknown'],
    ['easy', 'valid'],
  ]);
  // The undecided partition does not count as decided, but progress reports name it while it is searched.
  expect(Math.max(...checkProgresses.map(({ decided }) => decided))).toBe(1);
  expect(checkProgresses.map(({ label }) => label)).toContain('hopeless');
});

test('an undecided history partition is not retried once another partition has made the history invalid', () => {
  useSteppingClock();
  const twoKeys: typeof bagModel = {
    ...bagModel,
    partition: (history) => [
      { label: 'hopeless', operations: history.filter(({ id }) => id < 100) },
      { label: 'broken', operations: history.filter(({ id }) => id >= 100) },
    ],
  };
  const broken = [...Array(30).keys()].map((id) => ({
    id: 100 + id,
    process: id,
    input: id === 29 ? -1 : id,
    output: true,
    call: 100 + 2 * id,
    return: 101 + 2 * id,
  }));
  const reportedLabels: string[] = [];
  const { verdict, partitions } = checkOperations(twoKeys, [...hardHistory, ...broken], {
    timeout: 1000,
    exhaustive: false,
    onProgress: ({ label }) => reportedLabels.push(label),
  });
  expect(verdict).toBe('invalid');
  expect(partitions.map(({ label, verdict: keyVerdict }) => [label, keyVerdict])).toEqual([
    ['hopeless', 'unknown'],
    ['broken', 'invalid'],
  ]);
  expect(reportedLabels.at(-1)).toBe('broken');
});

test('the zones algorithm for linearizability gives up at the first operation that it does not support', () => {
  const baseModel = set();
  let callCount = 0;
  const model: typeof baseModel = {
    ...baseModel,
    effect: (input, output) => {
      callCount++;
      return baseModel.effect!(input, output);
    },
  };
  const elements = [...Array(50).keys()];
  const adds = elements.map((value) => ({ input: { f: 'add', value } as const, output: {} }));
  const read = { input: { f: 'read' } as const, output: { value: elements } };
  const history = [...adds, read, read].map((step, i) => ({
    ...step,
    id: i,
    process: 0,
    call: i,
    return: i,
  }));
  const { verdict, partitions } = checkOperations(model, history);
  expect([verdict, partitions[0]!.algorithm.name]).toEqual(['valid', 'distinct']);
  expect(callCount).toBe(1);
});

test('the linearizability checker reports progress while it searches and after each round', () => {
  const easyPartitions = Array.from({ length: 3 }, (_, i) => ({
    label: `easy ${i}`,
    operations: [
      { id: i, process: 0, input: { f: 'write', value: i } as const, output: {}, call: 0, return: 1 },
    ],
  }));
  const checkProgresses: CheckProgress[] = [];
  checkPartitions(register(), easyPartitions, { onProgress: (progress) => checkProgresses.push(progress) });
  expect(checkProgresses.at(-1)).toEqual({ decided: 3, partitions: 3, label: 'easy 2' });
});
