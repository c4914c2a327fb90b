/** Compares monotonic atomic view with its definition, by trying every commit order. */
import { expect, test } from 'vitest';
import type { Json, Op } from '../../../history/op.ts';
import { createRandom } from '../../../nemesis/random.ts';
import { caseCount } from '../../../testing/same-draws.ts';
import { TransactionsChecker } from '../transactions.ts';

type Step = readonly [f: string, key: string, value: Json];
type Transaction = readonly Step[];
type Write = 'append' | 'w';

const writesOf = (steps: Transaction, key: string): Json[] =>
  steps.flatMap(([f, other, value]) => (f !== 'r' && other === key ? [value] : []));

/** Returns what a read shows if it sees the transactions `visible` and then the reader's own earlier steps. */
function resultOf(
  write: Write,
  key: string,
  visible: readonly Transaction[],
  transaction: Transaction,
): Json {
  const values = [...visible, transaction].flatMap((steps) => writesOf(steps, key));
  return write === 'append' ? values : (values.at(-1) ?? null);
}

/** Each read sees a random prefix of the earlier transactions, or sometimes of others, or misses its own writes. */
function randomHistory(seed: number, write: Write): readonly Transaction[] {
  const { int } = createRandom(seed);
  let values = 0;
  const invokedTransactions = Array.from({ length: 3 + int(3) }, (): Transaction =>
    Array.from({ length: 2 + int(3) }, () => {
      const key = 'xyz'[int(3)]!;
      return int(2) === 0 ? ['r', key, null] : [write, key, ++values];
    }),
  );
  return invokedTransactions.map((steps, reader) =>
    steps.map((step, at) => {
      if (step[0] !== 'r') return step;
      const others =
        int(12) === 0
          ? invokedTransactions.toSpliced(reader, 1).toReversed()
          : invokedTransactions.slice(0, reader);
      const visible = others.slice(0, others.length - int(2) * int(others.length + 1));
      return ['r', step[1], resultOf(write, step[1], visible, int(30) === 0 ? [] : steps.slice(0, at))];
    }),
  );
}

/** Returns whether `steps` can commit after `before`: each read sees a prefix that includes the writers read so far. */
function canFollow(write: Write, before: readonly Transaction[], steps: Transaction): boolean {
  const read = new Set<Transaction>();
  return steps.every(([f, key, value], at) => {
    if (f !== 'r') return true;
    const fits = (length: number): boolean =>
      JSON.stringify(resultOf(write, key, before.slice(0, length), steps.slice(0, at))) ===
      JSON.stringify(value);
    const lengths = Array.from({ length: before.length + 1 }, (_, length) => length).filter(fits);
    // The shortest fitting prefix ends with the writer that was read.
    const seen = before[(lengths[0] ?? 0) - 1];
    // An append extends the latest version of its list.
    const isLatest = write === 'append' && writesOf(steps.slice(0, at), key).length > 0;
    const required =
      before.findLastIndex((one) => (isLatest || read.has(one)) && writesOf(one, key).length > 0) + 1;
    if (seen !== undefined) read.add(seen);
    return lengths.some((length) => length >= required);
  });
}

function hasValidOrder(
  write: Write,
  left: readonly Transaction[],
  before: readonly Transaction[] = [],
): boolean {
  return (
    left.length === 0 ||
    left.some(
      (steps, at) =>
        canFollow(write, before, steps) && hasValidOrder(write, left.toSpliced(at, 1), [...before, steps]),
    )
  );
}

function check(transactions: readonly Transaction[]) {
  const checker = new TransactionsChecker('monotonic-atomic-view');
  const withoutResults = (steps: Transaction): Json =>
    steps.map(([f, key, value]) => [f, key, f === 'r' ? null : value]);
  [
    ...transactions.map((steps, process) => ({ process, type: 'invoke', value: withoutResults(steps) })),
    ...transactions.map((value, process) => ({ process, type: 'ok', value })),
  ].forEach((op, index) => checker.push({ ...op, index, time: index, f: 'txn' } as Op));
  return checker.finish();
}

test.for<Write>(['append', 'w'])(
  'the verdict on monotonic atomic view equals that of brute force (%s)',
  { tags: ['drawn'] },
  (write) => {
    const summaries: string[] = [];
    for (let seed = 1; seed <= caseCount(5000, 166); seed++) {
      const transactions = randomHistory(seed, write);
      const { verdict, summary } = check(transactions);
      const expected = hasValidOrder(write, transactions) ? 'valid' : 'invalid';
      expect(verdict, `${summary}\n${JSON.stringify(transactions)}`).toBe(expected);
      summaries.push(summary);
    }
    for (const kind of ['non-monotonic view', 'own write not seen', 'are monotonic-atomic-view'])
      expect(summaries).toContainEqual(expect.stringContaining(kind));
  },
);

test('a deletion neither hides nor causes a violation of monotonic atomic view on other keys', () => {
  const writer: Transaction = [
    ['w', 'x', 1],
    ['w', 'y', 1],
  ];
  const reader: Transaction = [
    ['r', 'x', 1],
    ['r', 'y', null],
  ];
  expect(check([writer, reader, [['w', 'z', null]]]).verdict).toBe('invalid');
  expect(check([writer, reader, [['w', 'y', null]]]).verdict).toBe('valid');
});
