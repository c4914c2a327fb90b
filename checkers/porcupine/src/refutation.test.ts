/** The reason of each search reaches the counterexample. */
import { expect, test } from 'vitest';
import { checkOperations } from './check.ts';
import type { Model } from './model.ts';
import { register } from './models/register.ts';
import { parseTimeline } from './testing/timeline.ts';

const STALE_READ = `write 1   |--|
   write 2       |--|
   read → 1          |--|`;

test.each([
  [
    'zones',
    'never supplied',
    `read → 1  |--|
     write 1       |--|`,
  ],
  [
    'zones',
    'used twice',
    `write 1   |--|
     cas 1 2 → ok  |--|
     cas 1 3 → ok   |--|`,
  ],
  ['zones', 'cycle', STALE_READ],
  [
    'zones',
    'missed',
    `write 1             |--|
     cas 1 2 → mismatch      |--|`,
  ],
  ['jit', 'no supplier', STALE_READ],
  ['general', 'every order fails', STALE_READ],
] as const)('the algorithm %s refutes with "%s"', (algorithm, refutation, drawing) => {
  const { partitions } = checkOperations(register() as Model, parseTimeline(drawing), {
    algorithm,
    counterexample: true,
  });
  expect(partitions[0]!.counterexample).toMatchObject({ refutation, confirmed: true });
});
