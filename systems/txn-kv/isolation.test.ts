/**
 * Tests that the histories of each isolation level satisfy that level, and that each seeded bug is found by its plan.
 *
 * @module-tag deep
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { loadCatalogue, type Plan } from '../../harness/plan/index.ts';
import { resolvePlan } from '../../harness/plan/resolve.ts';
import { simulate } from '../../harness/run/plan/run-in-memory.ts';
import type { TransactionsDetails } from '../../checkers/transactions/transactions.ts';
import { caseCount } from '../../testing/same-draws.ts';
import { bugs } from './bugs.ts';

const catalogue = await loadCatalogue();

function planOf(path: string, ...set: string[]): Plan {
  const file = new URL(`../../plans/${path}.yaml`, import.meta.url);
  const resolved = resolvePlan(
    readFileSync(file, 'utf8'),
    file.pathname,
    { set: ['host=sim', ...set] },
    catalogue,
  );
  if ('plan' in resolved) return resolved.plan;
  throw new Error(JSON.stringify(resolved.problems));
}

const SHORT_RUN_OVERRIDES = ['time=8s', 'require.okOps=50'];

test.each(['txn-kv', 'txn-kv-snapshot-isolation', 'txn-kv-read-committed', 'txn-kv-bank'])(
  'the plan %s satisfies its isolation level',
  async (path) => {
    for (let seed = 1; seed <= caseCount(3); seed++) {
      const { verdict, checks } = await simulate(planOf(path, `seed=${seed}`, ...SHORT_RUN_OVERRIDES));
      expect(verdict, JSON.stringify(checks)).toBe('valid');
    }
  },
);

test.each([
  ['snapshot-isolation', 'serializable'],
  ['read-committed', 'read-atomic'],
])('the store in mode %s violates the stronger isolation level %s', async (isolation, stronger) => {
  const { checks } = await simulate(planOf(`txn-kv-${isolation}`, 'seed=1', ...SHORT_RUN_OVERRIDES));
  const { details } = checks.find(({ checker }) => checker === 'transactions')!;
  const broken = (details as unknown as TransactionsDetails).broken.map(({ level }) => level);
  expect(broken).toContain(stronger);
});

test.each(Object.keys(bugs))('the transactions check finds the seeded bug %s', async (bug) => {
  const { checks } = await simulate(planOf(`bugs/txn-kv/${bug}`));
  const { verdict } = checks.find(({ checker }) => checker === 'transactions')!;
  expect(verdict, JSON.stringify(checks)).toBe('invalid');
});

test('the bank check reports a changed total if a seeded bug lets readers see half of a transfer', async () => {
  const plan = planOf('txn-kv-bank', 'seed=1', 'system.bugs=[snapshot-moves]', 'workload.rate=200/s');
  const { checks } = await simulate(plan);
  const { verdict, summary } = checks.find(({ checker }) => checker === 'bank')!;
  expect(verdict).toBe('invalid');
  expect(summary).toMatch(/^the total changed: 0 \(op \d+\), then -?\d+ \(op \d+\)/);
});
