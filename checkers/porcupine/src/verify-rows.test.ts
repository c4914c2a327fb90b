import { describe, expect, test } from 'vitest';
import type { Operation } from './model.ts';
import { register } from './models/register.ts';
import { createChunkViews, Rows, type Columns } from './structures/rows.ts';
import { ScratchArena } from './structures/scratch.ts';
import { parseTimeline } from './testing/timeline.ts';
import { verifyRowLinearization } from './verify-rows.ts';
import { verifyWitness } from './verify.ts';

function columnsOf(operations: readonly Operation[]): { columns: Columns; initialState: number } {
  const makeChunk = (count: number): ReturnType<typeof createChunkViews> =>
    createChunkViews(new Float64Array(4 * count));
  const rows = new Rows(register(), { makeChunk });
  for (const operation of operations) if (!rows.write(operation as never)) throw new Error('is unfit');
  return { columns: rows.columns(new ScratchArena(0)), initialState: rows.initial };
}

function verifyOrder(drawing: string, order: readonly number[]): unknown {
  const { columns, initialState } = columnsOf(parseTimeline(drawing));
  return verifyRowLinearization(columns, initialState, Int32Array.from(order));
}

const WRITES_AND_A_READ = `write 1      |--|
                           write 2            |----|
                           read → 1             |----|
                           write 3 → ?          |---`;
const CAS_TIMELINE = `cas 1 2 → mismatch  |--|
             write 1                 |---|
             cas 1 2 → ok            |---|
             cas 2 3 → ?             |---`;

describe('a linearization', () => {
  test.each([
    ['of the known operations', WRITES_AND_A_READ, [0, 2, 1], undefined],
    ['with one of unknown outcome', WRITES_AND_A_READ, [0, 2, 3, 1], undefined],
    ['with an illegal read', WRITES_AND_A_READ, [0, 1, 2], { operation: 2, kind: 'illegal' }],
    ['that reads a value before its write', WRITES_AND_A_READ, [2, 0, 1], { operation: 2, kind: 'illegal' }],
    ['with a known operation left out', WRITES_AND_A_READ, [0, 2], { operation: 1, kind: 'missing' }],
    ['with an operation twice', WRITES_AND_A_READ, [0, 2, 0, 1], { operation: 0, kind: 'occursTwice' }],
    [
      'with an operation that is not in the history',
      WRITES_AND_A_READ,
      [0, 2, 9, 1],
      { operation: 9, kind: 'occursTwice' },
    ],
    [
      'with a negative operation index',
      WRITES_AND_A_READ,
      [0, -1, 2, 1],
      { operation: -1, kind: 'occursTwice' },
    ],
    ['that violates real-time order', WRITES_AND_A_READ, [3, 0, 2, 1], { operation: 0, kind: 'tooLate' }],
    ['of cas', CAS_TIMELINE, [0, 1, 2], undefined],
    ['of cas, with one of unknown outcome', CAS_TIMELINE, [0, 1, 2, 3], undefined],
    ['with one of unknown outcome that changes nothing', CAS_TIMELINE, [0, 1, 3, 2], undefined],
    ['with an illegal cas', CAS_TIMELINE, [0, 2, 1], { operation: 2, kind: 'illegal' }],
    ['with a cas that should have succeeded', CAS_TIMELINE, [1, 0, 2], { operation: 0, kind: 'tooLate' }],
  ])(
    'the fast witness verifier accepts only a complete, legal order that respects real time: an order %s',
    (_, drawing, order, fault) => {
      expect(verifyOrder(drawing, order)).toEqual(fault);
    },
  );

  test('the witness verifier rejects an order in which a cas reports a mismatch although it should have succeeded', () => {
    const drawing = `write 1             |------|
                     cas 1 2 → mismatch  |------|`;
    expect(verifyOrder(drawing, [0, 1])).toEqual({ operation: 1, kind: 'illegal' });
    expect(verifyOrder(drawing, [1, 0])).toBe(undefined);
  });
});

test('the fast verifier of linearization orders agrees with stepping through the model', () => {
  const drawings = [WRITES_AND_A_READ, CAS_TIMELINE];
  let right = 0;
  for (const drawing of drawings) {
    const operations = parseTimeline(drawing);
    const { columns, initialState } = columnsOf(operations);
    for (const order of subsetPermutations(operations.length)) {
      const expected = verifyWitness(register(), operations as never, order) === undefined;
      expect(verifyRowLinearization(columns, initialState, Int32Array.from(order)) === undefined).toBe(
        expected,
      );
      if (expected) right++;
    }
  }
  expect(right).toBeGreaterThan(4);
});

/** Returns all orderings of all subsets of the first `count` numbers. */
function subsetPermutations(count: number, prefix: readonly number[] = []): number[][] {
  const longer: number[][] = [[...prefix]];
  for (let i = 0; i < count; i++)
    if (!prefix.includes(i)) longer.push(...subsetPermutations(count, [...prefix, i]));
  return longer;
}
