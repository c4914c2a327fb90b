import { expect, test } from 'vitest';
import type { Json, Op } from '../../history/op.ts';
import { caseCount } from '../../testing/same-draws.ts';
import { titleOf } from './explain.ts';
import type { RequestedLevel } from './levels.ts';
import { randomTransactions } from './testing/random-transactions.ts';
import { TransactionsChecker, type TransactionsDetails } from './transactions.ts';

type Steps = readonly (readonly [string, Json, Json])[];

/** Builds a history in which all transactions overlap and commit. */
function concurrentHistory(...transactions: readonly Steps[]): readonly Op[] {
  const withoutResults = (steps: Steps): Json =>
    steps.map(([f, key, value]) => [f, key, f === 'r' || f === 'select' ? null : value]);
  return [
    ...transactions.map((steps, process) => ({
      process,
      type: 'invoke' as const,
      value: withoutResults(steps),
    })),
    ...transactions.map((value, process) => ({ process, type: 'ok' as const, value })),
  ].map((op, index) => ({ ...op, index, time: index, f: 'txn' }));
}

function check(ops: readonly Op[], level: RequestedLevel) {
  const checker = new TransactionsChecker(level);
  for (const op of ops) checker.push(op);
  const { verdict, summary, details } = checker.finish();
  const { broken = [], others = [] } = (details ?? {}) as Partial<TransactionsDetails>;
  return { verdict, summary, proofs: [...broken, ...others] };
}

test.each([
  ['append', [1], []],
  ['w', 1, null],
])(
  "the verdict on monotonic atomic view depends on the order of a transaction's reads (%s)",
  (f, seen, missed) => {
    const writer: Steps = [
      [f, 'x', 1],
      [f, 'y', 1],
    ];
    const reads: Steps = [
      ['r', 'x', seen],
      ['r', 'y', missed],
    ];
    expect(check(concurrentHistory(writer, reads.toReversed()), 'monotonic-atomic-view').verdict).toBe(
      'valid',
    );
    const { summary, proofs } = check(concurrentHistory(writer, reads), 'monotonic-atomic-view');
    expect(summary).toMatch(/^not monotonic-atomic-view: non-monotonic view; read-committed holds/);
    expect(proofs[0]).toMatchObject({ level: 'monotonic-atomic-view', adya: 'OTV' });
  },
);

test('two reads that imply opposite orders of register writes violate monotonic atomic view', () => {
  const writers = [1, 2].map((value): Steps => [
    ['w', 'x', value],
    ['w', 'y', value],
  ]);
  const view = (x: number, y: number): Steps => [
    ['r', 'x', x],
    ['r', 'y', y],
  ];
  expect(check(concurrentHistory(...writers, view(1, 2)), 'monotonic-atomic-view').verdict).toBe('valid');
  expect(check(concurrentHistory(...writers, view(1, 2), view(2, 1)), 'monotonic-atomic-view').verdict).toBe(
    'invalid',
  );
});

test('monotonic atomic view is stronger than read committed and weaker than read atomic', () => {
  const seen = new Set<string>();
  for (let seed = 0; seed < caseCount(3000); seed++) {
    const ops = randomTransactions(seed);
    const levels = ['read-committed', 'monotonic-atomic-view', 'read-atomic'] as const;
    seen.add(levels.map((level) => check(ops, level).verdict).join(' '));
  }
  for (const verdicts of seen) expect(verdicts).not.toMatch(/invalid.* valid/);
  expect(seen).toContain('valid valid invalid');
});

const ITEM_SKEW = concurrentHistory(
  [
    ['r', 'x', []],
    ['append', 'y', 1],
  ],
  [
    ['r', 'y', []],
    ['append', 'x', 1],
  ],
);
const PHANTOM_SKEW = concurrentHistory(
  [
    ['select', 'g', []],
    ['insert', 'g', 1],
  ],
  [
    ['select', 'g', []],
    ['insert', 'g', 2],
  ],
);

test('repeatable read forbids write skew on items, and allows it on predicates', () => {
  expect(check(ITEM_SKEW, 'repeatable-read').proofs).toMatchObject([
    { level: 'repeatable-read', adya: 'G2-item' },
  ]);
  expect(check(PHANTOM_SKEW, 'repeatable-read').verdict).toBe('valid');
  expect(check(PHANTOM_SKEW, 'snapshot-isolation').verdict).toBe('valid');
  const [proof] = check(PHANTOM_SKEW, 'serializable').proofs;
  expect(proof).toMatchObject({ name: 'write skew', adya: 'G2' });
  expect(proof!.sentences.join('\n')).toMatch(/T\d selected g without row 2, which T\d inserted \(phantom\)/);
  expect(proof!.transactions.map(({ steps }) => steps)).toContain('select g → [], insert 1 into g');
});

test('a range select conflicts only with inserts inside its range', () => {
  const skew = (high: number) =>
    concurrentHistory(
      [
        ['select', ['g', 1, high], []],
        ['insert', 'g', 1],
      ],
      [
        ['select', 'g', []],
        ['insert', 'g', 5],
      ],
    );
  expect(check(skew(4), 'serializable').verdict).toBe('valid');
  expect(check(skew(5), 'serializable').verdict).toBe('invalid');
});

test.each<[Steps, string]>([
  [
    [
      ['select', 'g', []],
      ['select', 'g', [1, 2]],
    ],
    'without row 1, and later with that row',
  ],
  [
    [
      ['select', 'g', [1, 2]],
      ['select', 'g', []],
    ],
    'with row 1, and later without that row',
  ],
  [[['select', 'g', [1]]], 'without row 2, which T2 inserted too'],
  [[['select', 'g', [1, 1, 2]]], 'with row 1 twice'],
  [[['select', 'g', [1, 2, 3]]], 'with row 3, which no transaction inserted'],
  [[['select', ['g', 1, 1], [1, 2]]], 'with row 2, which is outside the selected range'],
  [
    [
      ['insert', 'g', 3],
      ['select', 'g', []],
    ],
    'without row 3 after it had inserted that row itself',
  ],
  [
    [
      ['select', 'g', [1, 2, 3]],
      ['insert', 'g', 3],
    ],
    'with row 3 before it inserted that row itself',
  ],
])(
  'a transaction whose selects contradict the inserts is invalid, and the explanation names the row: %j',
  (steps, sentence) => {
    const { verdict, proofs } = check(
      concurrentHistory(
        [
          ['insert', 'g', 1],
          ['insert', 'g', 2],
        ],
        steps,
      ),
      'serializable',
    );
    expect(verdict).toBe('invalid');
    expect(proofs.flatMap(({ sentences }) => sentences).join('\n')).toContain(`T1 selected g ${sentence}`);
  },
);

test('a transaction history whose predicates cannot be checked is rejected', () => {
  const duplicateInserts = concurrentHistory([['insert', 'g', 1]], [['insert', 'g', 1]]);
  expect(check(duplicateInserts, 'serializable')).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringContaining('only once'),
  });
  expect(
    check(
      concurrentHistory([
        ['insert', 'g', 1],
        ['append', 'x', 1],
      ]),
      'serializable',
    ).verdict,
  ).toBe('unknown');
});

test('every kind of transaction anomaly is shown and counted, although the first already violates the level', () => {
  const lostUpdate = (key: string): Steps[] => [
    [
      ['r', key, []],
      ['append', key, 1],
    ],
    [
      ['r', key, []],
      ['append', key, 2],
    ],
    [['r', key, [1, 2]]],
  ];
  const ops = concurrentHistory(
    [['append', 'a', 1]],
    [
      ['r', 'a', []],
      ['r', 'a', [1]],
    ],
    ...lostUpdate('b'),
    ...lostUpdate('c'),
    [
      ['r', 'x', []],
      ['append', 'y', 1],
    ],
    [
      ['r', 'y', []],
      ['append', 'x', 1],
    ],
    [
      ['r', 'x', [1]],
      ['r', 'y', [1]],
    ],
  );
  const kinds = (level: RequestedLevel) =>
    check(ops, level).proofs.map((proof) => [titleOf(proof), proof.more ?? 0]);
  expect(kinds('snapshot-isolation')).toEqual([
    ['non-repeatable read', 0],
    ['lost update', 1],
  ]);
  expect(kinds('serializable').at(-1)).toEqual(['write skew', 0]);
});
