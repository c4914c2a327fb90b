import { expect, test } from 'vitest';
import { loadCatalogue } from '../../../plan/index.ts';
import { resolvePlan } from '../../../plan/resolve.ts';
import type { FailingRun } from '../failing.ts';
import { fewerSteps } from './steps.ts';

const PLAN = `
system: { name: txn-kv }
host: sim
workload:
  name: list-append
  operations:
    - { at: 0ms, client: 0, f: txn, value: [[r, k1, null], [append, k1, 1], [append, k2, 1]] }
    - { at: 1ms, client: 1, f: txn, value: [[r, k2, null]] }
`;

test('shrinking keeps only the reads and writes of a transaction that the failure needs', async () => {
  const resolved = resolvePlan(PLAN, 'p.yaml', {}, await loadCatalogue());
  if (!('plan' in resolved)) throw new Error(JSON.stringify(resolved.problems));
  const failing = { plan: resolved.plan } as FailingRun;
  const shrunk = await fewerSteps.shrink(failing, (plan) => {
    const fails = JSON.stringify(plan.workload.operations).includes('["append","k1",1]');
    return Promise.resolve(fails ? { ...failing, plan } : undefined);
  });
  expect(shrunk.plan.workload.operations).toEqual([
    { at: 0, client: 0, f: 'txn', value: [['append', 'k1', 1]] },
  ]);
});
