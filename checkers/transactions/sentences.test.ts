import { expect, test } from 'vitest';
import type { Json } from '../../history/op.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import type { TransactionOptions } from './limits.ts';
import { TransactionsChecker, type TransactionsDetails } from './transactions.ts';

/** The transactions, such as `r:x:[1] append:x:2`, run one after another. */
function check(history: string, options?: TransactionOptions) {
  const checker = new TransactionsChecker('serializable', options);
  for (const [process, steps] of history.split('; ').entries()) {
    const value = steps
      .split(' ')
      .map((step) => step.split(':'))
      .map(([f, key, json]) => [f!, key!, JSON.parse(json!) as Json]);
    checker.push({
      index: 2 * process,
      time: 0,
      process,
      type: 'invoke',
      f: 'txn',
      value: value.map((step) => (step[0] === 'r' ? step.with(2, null) : step)),
    });
    checker.push({ index: 2 * process + 1, time: 0, process, type: 'ok', f: 'txn', value });
  }
  return checker.finish();
}

const proofOf = (history: string, initial?: Json): string =>
  (check(history, { initial }).details as TransactionsDetails).broken[0]!.sentences.join('\n');

test.each([
  ['w:x:1; r:x:1 r:y:7; r:y:7 r:z:7', '7'],
  ['w:x:1; r:y:7 r:z:8', `'{"y":7,"z":8}'`],
  ['w:x:1; r:y:7 r:z:null', `'{"y":7}'`],
  ['w:x:1; r:y:7; r:y:8', undefined],
  ['w:x:1; r:y:7; r:y:null', undefined],
  [`w:x:1; r:y:"${'v'.repeat(199)}"`, `'{"KEY": VALUE, …}'`],
  ['append:x:1 append:y:1; r:x:[7,1]; r:x:[7]', "'[7]'"],
  ['append:x:1; r:x:[7,1] r:y:[]', `'{"x":[7]}'`],
  ['append:x:1; r:x:[1,7]', undefined],
  ['append:x:1; r:x:[7,1]; r:x:[]', undefined],
])('initial values are suggested only if they explain every unwritten value (%#)', (history, option) => {
  expect(/--init (.*)\.$/.exec(proofOf(history))?.[1]).toBe(option);
});

test.each<[history: string, proof: RegExp, initial?: Json]>([
  ['w:x:1; r:x:"1"', /wrote 1, which is a number and not a string/],
  ['w:x:[1] w:y:2; r:x:"[1]"', /which is a list and not a string/],
  ['w:y:1 w:x:2; r:x:"1"', /no transaction wrote that value to x\.$/, 5],
  ['w:x:1; r:x:0', /never written reads `null`/],
  ['w:x:1 r:x:null', /wrote 1 to x and then read null from it\.$/],
  ['w:x:1 w:x:2 r:x:1', /wrote 2 to x and then read 1 from it\.$/],
  ['w:x:1; r:x:null r:x:1', /read null from x and then 1, .*\n.* wrote 1 to x\.$/],
  ['w:x:1; w:x:1; r:x:null r:x:1', /in between\.$/],
  ['append:x:1; append:x:2; r:x:[1,2] r:x:[1,2] r:x:[1]', /twice, and 2 disappeared/],
  ['append:x:1; append:x:2 r:x:[2,1]', /does not end that way/],
  ['r:x:[]; append:x:1 append:x:2; r:x:[2,1]', /read x with 2 before 1/],
  ['append:x:1; r:x:[1]; r:x:[1,1]', /read 1 from x twice/],
  ['append:x:1; r:x:[1]', /does not start with the initial value/, [7]],
])('the proof for "%s" says %s', (history, proof, initial) => {
  expect(proofOf(history, initial)).toMatch(proof);
});

test('a valid history is summed up with the strongest level that holds', () => {
  expect(['w:x:1; r:x:1', 'append:x:1'].map((history) => check(history).summary)).toEqual([
    '2 transactions on 1 key are serializable, even strict-serializable',
    '1 transaction on 1 key is serializable, even strict-serializable',
  ]);
  expect(new TransactionsChecker().finish().summary).toBe('there is no transaction to check');
});

test.each([
  ['[] final-reads []', true],
  ['[] started []', false],
  ['[] [1] final-reads []', false],
])('whether an append is called lost if it is followed by %s: %s', (later, isLost) => {
  const txn = (step: string): string => `0 0 invoke txn [[${step}]]\n0 0 ok txn [[${step}]]`;
  const lines = later
    .split(' ')
    .map((word) => (word.startsWith('[') ? txn(`"r","x",${word}`) : `0 runner info ${word}`));
  const { verdict, summary } = runCheckerOnHistory(
    new TransactionsChecker(),
    parseOps([txn('"append","x",1'), ...lines].join('\n')),
  );
  expect([verdict, summary.includes('lost')]).toEqual(['invalid', isLost]);
});

test.each<[history: string, options: TransactionOptions, reason: string]>([
  ['append:x:1', { memory: 1 }, 'the memory limit was reached'],
  ['w:x:1', { memory: 1 }, 'the memory limit was reached'],
  ['w:x:1', { timeout: 0 }, 'the search reached its limit'],
])('the check of %s with %j says that %s', (history, options, reason) => {
  expect(check(history, options)).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringContaining(reason),
  });
});

test.each([
  ['w:x:1; r:x:1', []],
  ['w:x:1; r:x:null', ['valid']],
])('the verdict of %s is announced early only if other levels are still open', (history, expected) => {
  const verdicts: string[] = [];
  check(history, { onDecided: ({ verdict }) => verdicts.push(verdict) });
  expect(verdicts).toEqual(expected);
});

test('a long list in a proof shows only its end and the elements that the proof mentions', () => {
  const elements = Array.from({ length: 20 }, (_, at) => at + 1);
  const { details } = check(
    `${elements.map((one) => `append:x:${one}`).join('; ')}; r:x:[${elements.toSpliced(5, 0, 99).join()}]`,
  );
  expect((details as TransactionsDetails).broken[0]!.transactions).toMatchSnapshot();
});

test.each(['session-serializable', 'strict-serializable'] as const)(
  'a proof against %s takes no detour through other transactions',
  (level) => {
    // The second process links each write of y to a later one of the first, in fewer edges than the session has.
    const filler = (at: number) => [
      [
        0,
        [
          ['r', 'y', at - 1 || null],
          ['w', 'z', at],
        ],
      ],
      ...[1, 2, 3].map((step) => [0, [['w', 'other', 10 * at + step]]]),
      [
        1,
        [
          ['r', 'z', at],
          ['w', 'y', at],
        ],
      ],
    ];
    const all = [
      [0, [['w', 'x', 1]]],
      [0, [['w', 'x', 2]]],
      ...[1, 2, 3, 4].flatMap(filler),
      [0, [['r', 'x', 1]]],
    ] as [number, Json[][]][];
    const checker = new TransactionsChecker(level);
    for (const [at, [process, value]] of all.entries()) {
      const request = value.map((step) => (step[0] === 'r' ? step.with(2, null) : step));
      checker.push({ index: 2 * at, time: at, process, type: 'invoke', f: 'txn', value: request });
      checker.push({ index: 2 * at + 1, time: at, process, type: 'ok', f: 'txn', value });
    }
    const [proof] = (checker.finish().details as TransactionsDetails).broken;
    expect(proof!.transactions.map(({ begin }) => begin).toSorted((a, b) => a - b)).toEqual([0, 2, 44]);
  },
);
