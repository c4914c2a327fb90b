import { expect, test } from 'vitest';
import { loadCatalogue, nodeNames, resolvePlan, stringifyPlan } from './index.ts';

const catalogue = await loadCatalogue();
const at = { a: 'db1.example', b: '[::1]:2379' };
const client = {
  http: 80,
  get: { do: 'GET /{key}', ok: { 200: 'text' } },
  put: { do: 'PUT /{key}', body: '{value}', ok: 204 },
};
const commands = { start: 'true', stop: 'true' };

const resolve = (system: object, fields: object = {}) =>
  resolvePlan(
    JSON.stringify({ system, workload: { name: 'kv' }, ...fields }),
    '/plans/p.yaml',
    {},
    catalogue,
  );

test.each([
  { name: 'etcd', at },
  { name: 'postgres', at },
  { name: 'mongodb', at },
  { name: 'redis-cluster', at },
  { name: 'redis-sentinel', at, options: { group: 'mymaster' } },
  { name: 'seaweedfs', at, login: { token: '${T}' } },
  { at, client, faults: { crash: commands } },
])('a plan with the system %j selects host attached, and round-trips through a run folder', (system) => {
  const resolved = resolve(system);
  if ('problems' in resolved) throw new Error(JSON.stringify(resolved.problems));
  expect(resolved.plan.host).toBe('attached');
  expect(nodeNames(resolved.plan)).toEqual(['a', 'b']);
  expect(resolvePlan(stringifyPlan(resolved.plan), '/plans/p.yaml', {}, catalogue)).toMatchObject({
    plan: resolved.plan,
  });
});

test.each<[object, object, string]>([
  [{ name: 'etcd', at: { a: 'https://db' } }, {}, 'an address such as'],
  [{ name: 'etcd', at: {} }, {}, 'names no node'],
  [{ name: 'etcd', at, nodes: 3 }, {}, 'exactly 2 nodes'],
  [{ name: 'etcd', at, login: { password: 'plain' } }, {}, 'an environment variable'],
  [{ name: 'etcd', at, login: { token: '${T}' } }, {}, 'logs in with'],
  [{ name: 'etcd', tls: true }, {}, 'only to a running system'],
  [{ name: 'etcd', at, args: ['--x'] }, {}, 'has no effect'],
  [{ name: 'etcd', at, options: { snapshotCount: 5 } }, {}, 'configures the servers'],
  [{ name: 'etcd', at }, { host: 'netns' }, 'it is already running'],
  [{ name: 'etcd' }, { host: 'attached' }, 'no `system.at`'],
  [{ name: 'etcd', at }, { workload: { name: 'watch' } }, 'does not support'],
  [{ name: 'etcd', at }, { nemesis: [{ fault: 'crash' }] }, 'needs commands'],
  [{ name: 'etcd', at }, { nemesis: [{ fault: 'clock' }] }, 'does not support fault'],
  [{ name: 'etcd', at, faults: { partition: commands } }, {}, 'nothing shows'],
  [{ name: 'etcd', at, faults: { crash: { ...commands, start: 'kill {nod}' } } }, {}, 'unknown placeholder'],
  [{ name: 'postgres', at }, { nemesis: [{ fault: 'do', run: 'promote' }] }, 'promote'],
  [{ name: 'postgres', at, client: { password: 'plain' } }, {}, 'would be saved'],
  [{ name: 'redis', at }, {}, 'at most 1'],
  [{ name: 'rabbitmq', at }, { nemesis: [{ fault: 'do', target: 'leader' }] }, 'role'],
  [{ name: 'mongodb', at, options: { shards: 3 } }, {}, 'configures the servers'],
  [{ at, client: { ...client, get: { do: 'GET /value', ok: { 200: 'text' } } } }, {}, 'has no `{key}`'],
])('a plan with the running system %j and the fields %j is rejected', (system, fields, message) => {
  const resolved = resolve(system, fields);
  expect(JSON.stringify('problems' in resolved && resolved.problems)).toContain(message);
});
