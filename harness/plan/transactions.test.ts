/**
 * Tests the plan fields for transactions: the isolation level, and the workloads that a transactional client can run.
 */
import { expect, test } from 'vitest';
import { loadCatalogue } from './catalogue/load-catalogue.ts';
import { resolvePlan } from './resolve.ts';

const componentCatalogue = await loadCatalogue();

function resolveWithExtraYaml(extraYaml: string, workload = 'list-append') {
  const text = `system: { name: txn-kv }\nworkload: { name: ${workload} }\n${extraYaml}`;
  const result = resolvePlan(text, 'p.yaml', {}, componentCatalogue);
  if ('plan' in result) return { checks: result.plan.checks, isolation: result.plan.isolation };
  return result.problems.map(({ path, message }) => `${path}: ${message}`);
}

test('the isolation level can be given with the check or in its own field', () => {
  const serializable = { checks: ['transactions'], isolation: 'serializable' };
  expect(resolveWithExtraYaml('checks: [{ transactions: serializable }]')).toEqual(serializable);
  expect(resolveWithExtraYaml('isolation: serializable')).toEqual({
    ...serializable,
    checks: ['transactions', 'durability', 'invariants'],
  });
  expect(resolveWithExtraYaml('checks: [{ transactions: serializable }]\nisolation: serializable')).toEqual(
    serializable,
  );
});

test.each([
  ['an unknown isolation level', 'checks: [{ transactions: serialisable }]', /serialisable/],
  [
    'giving two isolation levels',
    'checks: [{ transactions: serializable }]\nisolation: causal',
    /already set to `causal`/,
  ],
])('in a transactional plan, %s is an error', (_, extraYaml, expectedMessage) => {
  expect(resolveWithExtraYaml(extraYaml)).toEqual([expect.stringMatching(expectedMessage)]);
});

test('the bank workload uses transactions if the client has no transfer', () => {
  expect(resolveWithExtraYaml('', 'bank')).toMatchObject({ checks: ['bank', 'invariants'] });
  expect(resolveWithExtraYaml('', 'queue')).toEqual([expect.stringMatching(/does not support/)]);
});
