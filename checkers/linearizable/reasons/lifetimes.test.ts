import { expect, test } from 'vitest';
import { observedOperationOf } from '../../observed.ts';
import type { Json, Op } from '../../../history/op.ts';
import { overlappingValues } from './lifetimes.ts';
import { versionsOf } from './versions.ts';

/** Ops 1 and 2 both read 60 early enough to prove the violation. */
const OPERATIONS: readonly [f: string, value: Json, call: number, end: number][] = [
  ['write', 60, 0, 8],
  ['read', 60, 1, 4],
  ['read', 60, 2, 5],
  ['write', 65, 3, 7],
  ['read', 65, 6, 10],
  ['read', 60, 9, 11],
];

test.each([1, 2])(
  'two values whose lifetimes overlap cite op %d if the counterexample contains it',
  (read) => {
    const operations = OPERATIONS.map(([f, value, call, end]) => {
      const op: Op = { index: call, time: call, process: call, type: 'invoke', f, value };
      const isInProof = [0, read, 3, 6, 9].includes(call);
      return { ...observedOperationOf(op, { ...op, index: end, type: 'ok' }), isInProof };
    });
    expect(overlappingValues(versionsOf(operations, null), operations.at(-1)!)!.claims).toEqual([
      { is: 'lifetime', value: 60, by: read, other: 9 },
      { is: 'lifetime within', value: 65, by: 3, other: 6 },
    ]);
  },
);
