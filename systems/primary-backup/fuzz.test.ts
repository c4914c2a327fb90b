/**
 * Fuzzes the correct system. No run may show a violation (`systems/testing/fuzz-tests.ts`).
 *
 * @module-tag deep
 */
import { expect, test } from 'vitest';
import { expectNoProblem, seedsToRun } from '../testing/fuzz-tests.ts';
import { marks } from './marks.ts';
import { fuzz } from './testing/fuzz.ts';

const seeds = seedsToRun(150);

test(
  'under all faults at once, each epoch has one primary, replicas agree, histories are linearizable and the system recovers',
  { tags: ['drawn'], timeout: 1e9 },
  () => {
    const reached = new Set<string>();
    let operations = 0;
    for (const seed of seeds) {
      const result = fuzz({ seed: `primary-backup ${seed}` });
      expectNoProblem(seed, result);
      for (const mark of Object.keys(result.marks)) reached.add(mark);
      operations += result.completedCount;
    }
    expect(operations / seeds.length).toBeGreaterThan(50);
    // Only the many seeds of the deep run reach the rare marks.
    if (seeds.length < 100) return;
    expect([...reached].sort()).toEqual(Object.keys(marks).sort());
  },
);

test('fuzzing primary-backup twice with the same seed gives the same run', () => {
  expect(fuzz({ seed: 'again' }).log).toEqual(fuzz({ seed: 'again' }).log);
});
