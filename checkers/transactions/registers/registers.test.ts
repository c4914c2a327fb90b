import { expect, test } from 'vitest';
import type { Json, Op } from '../../../history/op.ts';
import { caseCount } from '../../../testing/same-draws.ts';
import { type Level, LEVELS } from '../levels.ts';
import { compareWithBruteForce, describeFirstDifference } from '../testing/compare.ts';
import { randomTransactions } from '../testing/random-transactions.ts';
import { recordingOf } from '../testing/recording-of.ts';
import { TransactionsChecker, type TransactionsDetails } from '../transactions.ts';
import { RegisterHistory } from './history.ts';

function checkHistory(ops: readonly Op[], level?: Level) {
  const checker = new TransactionsChecker(level);
  for (const op of ops) checker.push(op);
  const result = checker.finish();
  return { ...result, details: result.details as TransactionsDetails | null };
}

/** Builds a history of concurrent transactions. Each is a list of steps such as `r x 1, w y 2`. */
function concurrentHistory(...transactions: readonly string[]): readonly Op[] {
  const steps = transactions.map((text) =>
    text.split(', ').map((step): Json => {
      const [f, key, value] = step.split(' ');
      return [f!, key!, value === undefined ? null : Number(value)];
    }),
  );
  const invokedTransactions = steps.map((all) =>
    all.map((step) => (Array.isArray(step) && step[0] === 'r' ? ['r', step[1]!, null] : step)),
  );
  const op = (value: Json, process: number, type: Op['type'], index: number): Op => ({
    index,
    time: index,
    process,
    type,
    f: 'txn',
    value,
  });
  return [
    ...invokedTransactions.map((value, at) => op(value, at, 'invoke', at)),
    ...steps.map((value, at) => op(value, at, 'ok', steps.length + at)),
  ];
}

test('write skew is explained by the reads of both transactions', () => {
  const { verdict, details } = checkHistory(concurrentHistory('r x, w y 1', 'r y, w x 2'), 'serializable');
  expect(verdict).toBe('invalid');
  expect(details!.holds).toEqual(['strong-snapshot-isolation']);
  expect(details!.broken[0]).toMatchObject({
    name: 'write skew',
    sentences: [
      'T1 read null from x, to which T2 wrote, so T1 came before T2.',
      'T2 read null from y, to which T1 wrote, so T2 came before T1.',
      'No order of these transactions satisfies all of these constraints.',
    ],
  });
});

test('reading a value that its own transaction later overwrote is an anomaly', () => {
  expect(checkHistory(concurrentHistory('w x 1, w x 2', 'r x 1')).details!.broken[0]!.name).toBe(
    'intermediate read',
  );
  expect(checkHistory(concurrentHistory('w x 1, w x 2, r x 2', 'r x 2')).verdict).toBe('valid');
});

test('a history that mixes list and register transactions cannot be checked', () => {
  const { verdict, summary } = checkHistory([
    { index: 0, time: 0, process: 0, type: 'invoke', f: 'txn', value: [['w', 'x', 1]] },
    { index: 1, time: 1, process: 1, type: 'invoke', f: 'txn', value: [['append', 'y', 1]] },
  ]);
  expect(verdict).toBe('unknown');
  expect(summary).toContain('on registers, and this one is on lists');
});

const HISTORY_COUNT = caseCount(4000, 133);

test(
  'the isolation levels of random register histories equal those found by trying every schedule and write order',
  { tags: ['drawn'] },
  () => {
    const seen = new Map<string, number>();
    for (let seed = 1; seed <= HISTORY_COUNT; seed++) {
      const ops = randomTransactions(seed, 'registers');
      const all = compareWithBruteForce(ops, 'registers');
      expect(describeFirstDifference(ops, all), `seed ${seed}`).toBeUndefined();
      for (const { level, holds, actual } of all) {
        expect(actual, `seed ${seed}`).not.toBe('undecided');
        seen.set(`${level} ${holds}`, (seen.get(`${level} ${holds}`) ?? 0) + 1);
      }
    }
    for (const level of LEVELS.slice(2)) {
      for (const holds of [true, false])
        expect(seen.get(`${level} ${holds}`), `${level} ${holds}`).toBeGreaterThan(10);
    }
  },
);

test('a violation that no single order of writes shows is proven case by case', () => {
  // The readers of x follow both writers of y, and the readers of y both writers of x.
  const writers = ['w x 1, w a 1', 'w x 2, w b 1', 'w y 1, w c 1', 'w y 2, w d 1'];
  const readers = [
    'r x 1, r c 1, r d 1',
    'r x 2, r c 1, r d 1',
    'r y 1, r a 1, r b 1',
    'r y 2, r a 1, r b 1',
  ];
  expect(checkHistory(concurrentHistory(...writers, ...readers.slice(1)), 'serializable').verdict).toBe(
    'valid',
  );
  const { verdict, details } = checkHistory(concurrentHistory(...writers, ...readers), 'serializable');
  expect(verdict).toBe('invalid');
  expect(details!.holds).toContain('parallel-snapshot-isolation');
  expect(details!.broken[0]!.sentences.join('\n')).toMatchInlineSnapshot(`
    "Suppose T2 wrote to y before T1.
    T4 read 1 from x, which T3 wrote, so T4 came after T3.
    T6 read 1 from a, which T3 wrote, so T6 came after T3.
    T6 read 2 from y, and T1 wrote 1 there later, so T6 came before T1.
    T7 read 1 from c, which T1 wrote, so T7 came after T1.
    T7 came after T3 and read 2 from x, which T5 wrote, so T3 wrote to x before T5.
    T4 read 1 from x, and T5 wrote 2 there later, so T4 came before T5.
    T6 read 1 from b, which T5 wrote, so T6 came after T5.
    T4 read 1 from c, which T1 wrote, so T4 came after T1.
    T4 came after T5 and read 1 from x, which T3 wrote, so T5 wrote to x before T3.
    No order of these transactions satisfies all of these constraints.
    Suppose T1 wrote to y before T2.
    T4 read 1 from x, which T3 wrote, so T4 came after T3.
    T8 read 1 from a, which T3 wrote, so T8 came after T3.
    … and 8 more steps."
  `);
});

test('a proof by cases leaves out the splits that its contradictions do not rely on', () => {
  const history = concurrentHistory(
    'w z 1, r w',
    'r x, r z',
    'r w, w z 3, w x 3',
    'r y, w z 4, w x 4',
    'w w 5, w z 5',
    'w x 6, w w 6, r z 3',
    'r y, r z 5, r x 3',
  );
  const { sentences } = checkHistory(history, 'parallel-snapshot-isolation').details!.broken[0]!;
  expect(sentences.filter((sentence) => sentence.startsWith('Suppose'))).toEqual([
    'Suppose T2 wrote to w before T1.',
    'Suppose T1 wrote to w before T2.',
  ]);
});

test('a value that a failed and a committed transaction both wrote is no aborted read', () => {
  expect(
    new RegisterHistory(recordingOf('0! w:x:1; 1 w:x:1 w:x:2; 2 r:x:1')).versions.misreads,
  ).toMatchObject([{ name: 'intermediate read', other: 1 }]);
});
