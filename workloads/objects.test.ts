/**
 * Tests that each workload is valid on a correct system, and invalid on a system with the bug that the workload
 * targets.
 *
 * @module-tag deep
 */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { loadTestCatalogue, createTestPlan } from './testing/plans.ts';
import { simulate } from '../harness/run/plan/run-in-memory.ts';

const catalogue = await loadTestCatalogue(
  fileURLToPath(new URL('../dist/workloads/testing/one-server.js', import.meta.url)),
);

const OBJECT_TYPES = ['kv', 'set', 'counter', 'queue', 'lock', 'unique-ids', 'bank'] as const;
const FAULTS = 'nemesis: [{ fault: partition, shape: clients, every: 2s, for: 600ms }]';

describe.each(OBJECT_TYPES)('%s', (object) => {
  test('each workload gives a valid run on a correct system, even if clients are cut off from it', async () => {
    for (const seed of [1, 2, 3]) {
      const { verdict, checks } = await simulate(
        createTestPlan(catalogue, object, { seed, extraYaml: FAULTS }),
      );
      expect(verdict, JSON.stringify(checks)).toBe('valid');
    }
  });
});

test.each([
  ['kv', 'forgets', 'linearizable'],
  ['set', 'forgets', 'set-full'],
  ['set', 'answers-for-itself', 'set-full'],
  ['counter', 'forgets', 'counter'],
  ['queue', 'forgets', 'total-queue'],
  ['lock', 'forgets', 'linearizable'],
  ['lock', 'answers-for-itself', 'linearizable'],
  ['unique-ids', 'answers-for-itself', 'unique-ids'],
  ['bank', 'half-transfers', 'bank'],
])('with the workload %s, the bug "%s" is found by the check %s', async (object, bug, check) => {
  const { verdict, checks } = await simulate(createTestPlan(catalogue, object, { seed: 1, bug }));
  expect(verdict, JSON.stringify(checks)).toBe('invalid');
  expect(checks.find(({ checker }) => checker === check)?.verdict).toBe('invalid');
});
