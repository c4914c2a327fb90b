/**
 * Fuzzes the correct system. No run may show a violation (`systems/testing/fuzz-tests.ts`).
 *
 * @module-tag deep
 */
import { expect, test } from 'vitest';
import type { FuzzResult } from '../testing/fuzz.ts';
import { expectNoProblem, seedsToRun } from '../testing/fuzz-tests.ts';
import { marks } from './marks.ts';
import { fuzz, NO_FAULTS, type FuzzOptions } from './testing/fuzz.ts';

const seeds = seedsToRun(300);

const LEASE_MARKS: readonly string[] = ['lease-read', 'promise-kept'];

test(
  'under all faults at once, the Raft properties hold, histories are linearizable and the system recovers',
  { tags: ['drawn'], timeout: 1e9 },
  () => {
    const reached = new Set<string>();
    let operations = 0;
    for (const seed of seeds) {
      const result = fuzz({ seed: `raft ${seed}` });
      expectNoProblem(seed, result);
      for (const mark of Object.keys(result.marks)) reached.add(mark);
      operations += result.completedCount;
    }
    expect(operations / seeds.length).toBeGreaterThan(50);
    // Only the many seeds of the deep run reach the rare marks.
    if (seeds.length < 100) return;
    const nonLeaseMarks = Object.keys(marks).filter((mark) => !LEASE_MARKS.includes(mark));
    expect([...reached].sort()).toEqual(nonLeaseMarks.sort());
  },
);

test('the Raft properties hold during membership changes', { tags: ['deep'], timeout: 1e9 }, () => {
  let changes = 0;
  for (const seed of seeds) {
    const options = { members: 3 };
    const result = fuzz({ seed: `members ${seed}`, nodes: 5, options, faultWeights: { changeMembers: 12 } });
    expectNoProblem(seed, result);
    changes += result.log.filter((line) => /"(added|removed)"/.test(line)).length;
  }
  expect(changes / seeds.length).toBeGreaterThan(1);
});

/** Fuzzes with leases. Clocks are off by up to `clockError` ms, while the nodes assume at most `clockBound`. */
function fuzzWithLeases(
  seed: number,
  {
    clockBound,
    clockError,
    faultWeights = {},
  }: { readonly clockBound: number } & Pick<FuzzOptions, 'clockError' | 'faultWeights'>,
): FuzzResult {
  return fuzz({
    seed: `lease ${seed}`,
    nodes: 5,
    clients: 12,
    clockError,
    options: { leaseReads: true, clockBound, electionTimeout: 150, attemptTimeout: 60 },
    maxFaultIntervalMs: 600,
    operationWeights: { get: 6, put: 2 },
    faultWeights,
  });
}

test(
  'lease reads are linearizable while clock drift stays within the bound',
  { tags: ['deep'], timeout: 1e9 },
  () => {
    const counts = new Map<string, number>();
    for (const seed of seeds) {
      const result = fuzzWithLeases(seed, { clockBound: 110, clockError: 110 });
      expectNoProblem(seed, result);
      for (const mark of LEASE_MARKS) counts.set(mark, (counts.get(mark) ?? 0) + (result.marks[mark] ?? 0));
    }
    if (seeds.length < 100) return;
    expect(counts.get('lease-read')! / seeds.length).toBeGreaterThan(10);
    expect(counts.get('promise-kept')).toBeGreaterThan(0);
  },
);

test('lease reads can be stale when clock drift exceeds the bound', { tags: ['drawn'], timeout: 1e9 }, () => {
  const tries = Array.from({ length: 200 }, (_, seed) => seed);
  // The violation needs an isolated leader that still trusts its lease after the others have elected a new leader.
  const troubles = { ...NO_FAULTS, isolateLeader: 6, heal: 5 };
  const off = { clockBound: 0, clockError: 200, faultWeights: troubles };
  expect(tries.some((seed) => fuzzWithLeases(seed, off).nonLinearizableKeys.length > 0)).toBe(true);
});

test('fuzzing Raft twice with the same seed gives the same run', () => {
  expect(fuzz({ seed: 'again' }).log).toEqual(fuzz({ seed: 'again' }).log);
});
