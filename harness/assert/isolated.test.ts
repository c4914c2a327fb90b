import { expect, test } from 'vitest';
import type { GivenOp } from './index.ts';
import './vitest.ts';

const writeSkewHistory: readonly GivenOp[] = [
  {
    process: 0,
    type: 'invoke',
    f: 'txn',
    value: [
      ['r', 'x', null],
      ['append', 'y', 1],
    ],
  },
  {
    process: 1,
    type: 'invoke',
    f: 'txn',
    value: [
      ['r', 'y', null],
      ['append', 'x', 1],
    ],
  },
  {
    process: 0,
    type: 'ok',
    f: 'txn',
    value: [
      ['r', 'x', []],
      ['append', 'y', 1],
    ],
  },
  {
    process: 1,
    type: 'ok',
    f: 'txn',
    value: [
      ['r', 'y', []],
      ['append', 'x', 1],
    ],
  },
];

test('a history with write skew satisfies only snapshot isolation, and the failed matcher gives the reason', async () => {
  await expect(writeSkewHistory).toSatisfyLevel('snapshot-isolation');
  await expect(writeSkewHistory).not.toBeSerializable();
  await expect(expect(writeSkewHistory).toBeSerializable()).rejects.toThrow(
    'T1 read x without 1, which T2 appended, so T1 came before T2.',
  );
});
