import { describe, expect, test } from 'vitest';
import type { Json, Op, OpType } from '../../history/op.ts';
import { caseCount } from '../../testing/same-draws.ts';
import { type Level, LEVELS, strongestLevels, weakestLevels } from './levels.ts';
import { TransactionsChecker, type TransactionsDetails } from './transactions.ts';
import { compareWithBruteForce, describeFirstDifference } from './testing/compare.ts';
import { randomTransactions } from './testing/random-transactions.ts';

/** Parses steps: `r x 1 2` reads [1, 2] from x, `r x` reads an empty list, and `a x 3` appends 3. */
function steps(text: string, isAsked: boolean): Json {
  return text.split(', ').map((step) => {
    const [f, key, ...elements] = step.split(' ');
    return f === 'a'
      ? ['append', key!, Number(elements[0])]
      : ['r', key!, isAsked ? null : elements.map(Number)];
  });
}

/**
 * Parses a history: `+1 a x 1` begins a transaction of process 1, and `-1 ok` ends it. Transactions without an end line
 * finish in the order in which they began.
 */
function history(...lines: readonly string[]): readonly Op[] {
  const ops: Op[] = [];
  const open = new Map<number, string>();
  const push = (process: number, type: OpType, value: Json): void =>
    void ops.push({ index: ops.length, time: ops.length, process, type, f: 'txn', value });
  for (const line of lines) {
    const [, sign, process, rest] = /^([+-])(\d+) (.*)$/.exec(line)!;
    const one = Number(process);
    if (sign === '+') {
      open.set(one, rest!);
      push(one, 'invoke', steps(rest!, true));
    } else {
      push(one, rest as OpType, steps(open.get(one)!, rest !== 'ok'));
      open.delete(one);
    }
  }
  for (const [process, text] of open) push(process, 'ok', steps(text, false));
  return ops;
}

function checkHistory(ops: readonly Op[], level?: Level) {
  const checker = new TransactionsChecker(level);
  for (const op of ops) checker.push(op);
  const result = checker.finish();
  return { ...result, details: result.details as TransactionsDetails | null };
}

/** Test cases: a history, the strongest levels that hold, and the anomaly that violates the weakest failing level. */
const CASES: readonly (readonly [
  what: string,
  ops: readonly Op[],
  holds: readonly Level[],
  name?: string,
])[] = [
  [
    'no anomaly',
    history('+0 a x 1', '-0 ok', '+1 r x 1, a x 2', '-1 ok', '+0 r x 1 2'),
    ['strict-serializable'],
    undefined,
  ],
  ['write skew', history('+0 r x, a y 1', '+1 r y, a x 1'), ['strong-snapshot-isolation'], 'write skew'],
  [
    'lost update that no read shows',
    history('+0 r x, a x 1', '+1 r x, a x 2'),
    ['session-causal'],
    'lost update',
  ],
  ['read skew', history('+0 a x 1, a y 1', '+1 r x 1, r y'), ['read-committed'], 'fractured read'],
  ['aborted read', history('+0 a x 1', '+1 r x 1', '-0 fail'), ['read-uncommitted'], 'aborted read'],
  ['intermediate read', history('+0 a x 1, a x 2', '+1 r x 1'), ['read-uncommitted'], 'intermediate read'],
  ['garbage', history('+0 a x 1', '+1 r x 7'), [], 'garbage read'],
  [
    'write cycle',
    history('+0 a x 1, a y 1', '+1 a x 2, a y 2', '+2 r x 1 2', '+3 r y 2 1'),
    [],
    'write cycle',
  ],
  [
    'stale read in real time',
    history('+0 a x 1', '-0 ok', '+1 r x'),
    ['session-serializable'],
    'stale read, in real time',
  ],
  [
    'a session misses its own earlier transaction',
    history('+0 a x 1', '-0 ok', '+0 r x'),
    ['serializable'],
    'stale read, within sessions',
  ],
  [
    'long fork',
    history('+0 a x 1', '+1 a y 1', '+2 r x 1, r y', '+3 r x, r y 1'),
    ['session-causal', 'parallel-snapshot-isolation'],
    'long fork',
  ],
  ['a transaction misses its own append', history('+0 a x 1, r x'), ['read-committed'], 'internal'],
  [
    'a transaction of unknown outcome is observed',
    history('+0 a x 1', '-0 info', '+1 r x 1'),
    ['strict-serializable'],
    undefined,
  ],
];

describe('anomalies and the levels that still hold', () => {
  const cases = CASES.map(([title, ops, holds, name]) => ({ what: title, ops, holds, name }));
  test.each(cases)(
    'the transaction check reports the anomaly and the isolation levels that still hold: $what',
    ({ ops, holds, name }) => {
      const { details, verdict, summary } = checkHistory(ops);
      expect([...details!.holds].sort(), summary).toEqual([...holds].sort());
      expect(details!.broken[0]?.name).toBe(name);
      expect(verdict).toBe(name === undefined ? 'valid' : 'invalid');
    },
  );
});

test("the text of an isolation anomaly's proof refers to the transactions that it lists", () => {
  const { details } = checkHistory(history('+0 r x, a y 1', '+1 r y, a x 1'));
  const [{ sentences, transactions }] = details!.broken as [TransactionsDetails['broken'][number]];
  expect(sentences).toEqual([
    'T1 read x without 1, which T2 appended, so T1 came before T2.',
    'T2 read y without 1, which T1 appended, so T2 came before T1.',
    'No order of these transactions satisfies all of these constraints.',
  ]);
  expect(transactions.map((one) => one.steps)).toEqual([
    'read x → [], append 1 to y',
    'read y → [], append 1 to x',
  ]);
});

test.each([
  ['a x 3, r x', 'own write not seen', 'T1 appended 3 to x and then read x without it.'],
  ['r x, r x 1', 'non-repeatable read', 'T1 read x twice, and 1 appeared between the two reads.'],
  ['r x, a x 2, r x 1 2', 'non-repeatable read', 'T1 read x twice, and 1 appeared between the two reads.'],
])('a transaction whose reads contradict its own steps is an anomaly: %s', (steps, title, sentence) => {
  const { summary, details } = checkHistory(history('+0 a x 1', `+2 ${steps}`, '-2 ok'));
  expect(details!.broken[0]).toMatchObject({ name: 'internal', title });
  expect(details!.broken[0]!.sentences[0]).toBe(sentence);
  expect(summary).toContain(`: ${title};`);
});

test("the transaction check's summary names the first proven anomaly, followed by the other kinds of anomaly", () => {
  const ops = history('+0 r z, a z 1', '+1 r z, a z 2', '+2 a x 1, a y 1', '+3 r x 1, r y');
  const { summary, details } = checkHistory(ops, 'snapshot-isolation');
  expect(summary).toMatch(/^not snapshot-isolation: fractured read;/);
  expect(details!.broken.map(({ name }) => name)).toEqual(['fractured read']);
  expect(details!.others).toMatchObject([{ name: 'lost update', adya: 'P4' }]);
});

test('an append that was rolled back is reported as lost, with both reads', () => {
  const lines = ['+0 a x 1', '+0 a x 2', '+0 r x 1 2', '+0 a x 3', '+0 r x 1 3'];
  const [proof] = checkHistory(history(...lines.flatMap((line) => [line, '-0 ok']))).details!.broken;
  expect(proof).toMatchObject({ name: 'incompatible order', title: 'lost append' });
  expect(proof!.sentences[0]).toBe('1 acknowledged append to x is lost: 2.');
  expect(proof!.transactions.map(({ steps }) => steps)).toEqual([
    'append 2 to x',
    'read x → [1 2]',
    'read x → [1 3]',
  ]);
});

test('the transaction count includes only committed transactions', () => {
  const { summary, details } = checkHistory(history('+0 a x 1', '-0 fail', '+0 a x 2', '-0 info', '+1 r x'));
  expect(summary).toBe(
    '1 transaction on 1 key is strict-serializable; 2 more failed or have an unknown outcome',
  );
  expect(details).toMatchObject({ transactions: 3, committed: 1 });
  expect(checkHistory(history('+0 a x 1', '-0 fail')).verdict).toBe('unknown');
});

test('the transaction check reports a duplicate list element with its reader and its writer', () => {
  const [{ sentences, transactions }] = checkHistory(
    history('+0 a x 1', '-0 ok', '+1 a x 2', '-1 ok', '+2 r x 1 2 1'),
  ).details!.broken as [TransactionsDetails['broken'][number]];
  expect(sentences).toEqual(['T1 read 1 from x twice, and T2 appended it once.']);
  expect(transactions.map(({ process }) => process)).toEqual([2, 0]);
});

test('a transaction dependency cycle is explained in as few steps as its keys and sessions allow', () => {
  const fillerSteps = Array.from({ length: 20 }, (_, at) => `+${at + 2} a x ${at + 2}`);
  const all = Array.from({ length: 22 }, (_, at) => at + 1).join(' ');
  const ops = history('+1 a x 1, a y 1', ...fillerSteps, '+30 a x 22, r y', `+31 r x ${all}`);
  const [{ name, sentences }] = checkHistory(ops).details!.broken as [TransactionsDetails['broken'][number]];
  expect(name).toBe('read skew');
  expect(sentences).toEqual([
    "T3 read x with T1's 1 before T2's 22, so T1 appended to x before T2.",
    'T2 read y without 1, which T1 appended, so T2 came before T1.',
    'No order of these transactions satisfies all of these constraints.',
  ]);
  const session = Array.from({ length: 20 }, (_, at) => [`+1 a z${at} 1`, '-1 ok']).flat();
  const stale = checkHistory(history('+1 a x 1', '-1 ok', ...session, '+1 r x')).details!.broken[0]!;
  expect(stale.transactions).toHaveLength(2);
});

test('list elements in transactions are compared by content', () => {
  const ops: readonly Op[] = [
    { index: 0, time: 0, process: 0, type: 'invoke', f: 'txn', value: [['append', 'x', { a: 1, b: 2 }]] },
    { index: 1, time: 1, process: 0, type: 'ok', f: 'txn', value: [['append', 'x', { b: 2, a: 1 }]] },
    { index: 2, time: 2, process: 1, type: 'invoke', f: 'txn', value: [['r', 'x', null]] },
    { index: 3, time: 3, process: 1, type: 'ok', f: 'txn', value: [['r', 'x', [{ b: 2, a: 1 }]]] },
  ];
  expect(checkHistory(ops)).toMatchObject({ verdict: 'valid' });
});

test('a history that satisfies the requested isolation level is valid, although stronger levels fail', () => {
  const skew = history('+0 r x, a y 1', '+1 r y, a x 1');
  expect(checkHistory(skew, 'snapshot-isolation').verdict).toBe('valid');
  expect(checkHistory(skew, 'serializable').verdict).toBe('invalid');
});

test.each([
  ['no transactions', [], /no transaction/],
  [
    'counters',
    [{ index: 0, time: 0, process: 0, type: 'invoke' as const, f: 'txn', value: [['inc', 'x', 1]] }],
    /expected steps r with append \(lists\) or w \(registers\), but found inc/,
  ],
])('the transaction check gives unknown for a history that cannot be checked: %s', (_, ops, summary) => {
  expect(checkHistory(ops)).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringMatching(summary) as string,
  });
});

test('each isolation level implies the weaker ones', () => {
  expect(strongestLevels(LEVELS)).toEqual(['strict-serializable']);
  expect(weakestLevels(LEVELS)).toEqual(['read-uncommitted']);
});

/** The number of small random histories, enough for each level to be both satisfied and violated. */
const HISTORY_COUNT = caseCount(15_000, 500);

test(
  'the isolation levels of random list histories equal those found by trying every order of transactions',
  { tags: ['drawn'] },
  () => {
    const seen = new Map<string, number>();
    for (let seed = 1; seed <= HISTORY_COUNT; seed++) {
      const ops = randomTransactions(seed);
      const found = compareWithBruteForce(ops, 'lists');
      expect(describeFirstDifference(ops, found), `seed ${seed}`).toBeUndefined();
      for (const { level, holds } of found) {
        seen.set(`${level} ${holds}`, (seen.get(`${level} ${holds}`) ?? 0) + 1);
      }
    }
    for (const level of [
      'serializable',
      'strict-serializable',
      'snapshot-isolation',
      'strong-snapshot-isolation',
    ]) {
      for (const holds of [true, false])
        expect(seen.get(`${level} ${holds}`), `${level} ${holds}`).toBeGreaterThan(50);
    }
  },
);
