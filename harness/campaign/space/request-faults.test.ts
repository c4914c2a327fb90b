import { expect, test } from 'vitest';
import { createRandom } from '../../../nemesis/random.ts';
import { loadCatalogue, stringifyPlan, type Plan } from '../../plan/index.ts';
import { resolvePlan } from '../../plan/resolve.ts';
import { drawRequestFaults, requestFaultsOf } from './request-faults.ts';

const catalogue = await loadCatalogue();

function planOf(text: string): Plan {
  const resolved = resolvePlan(text, 'p.yaml', {}, catalogue);
  if ('problems' in resolved) throw new Error(JSON.stringify(resolved.problems));
  return resolved.plan;
}

const ALONE = 'command: node server.mjs';
const WITH_STORE = 'kinds: { app: { command: node server.mjs }, store: { command: node store.mjs } }';

test.each([
  [ALONE, 'crash', 5],
  [ALONE, 'partition', 0],
  [WITH_STORE, 'crash', 5],
  [WITH_STORE, 'partition', 1],
] as const)('with %s, the entries for a %s make a valid plan', (system, fault, count) => {
  const client = system === ALONE ? '{ http: 8080 }' : '{ to: app, http: 8080 }';
  const plan = planOf(`system: { ${system}, client: ${client} }
host: sim
workload: { requests: [{ do: POST /a }] }`);
  const nemesis = drawRequestFaults(plan, [fault], createRandom(1));
  expect(nemesis).toHaveLength(count);
  expect(planOf(stringifyPlan({ ...plan, nemesis })).nemesis).toEqual(nemesis);
});

test.each([
  ['{fresh}', '', ['partition', 'crash']],
  ['{id}', '', []],
  ['{id}', 'explore: { faults: [crash] }', ['crash']],
])('a search whose only read needs %s and that has "%s" draws from %j', (value, explore, expected) => {
  const plan = planOf(`system: { ${ALONE}, client: { http: 8080 } }
host: sim
workload: { requests: [{ do: 'POST /a/{fresh}', take: { id: json.id } }, { do: 'GET /a/${value}' }] }
${explore}`);
  expect(requestFaultsOf(plan, { available: true, faults: ['partition', 'crash'] } as never)).toEqual(
    expected,
  );
});
