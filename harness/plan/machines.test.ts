import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { loadCatalogue, nodeNames, resolvePlan, stringifyPlan } from './index.ts';

const componentCatalogue = await loadCatalogue();
const folder = temporaryFolder('machines');
writeFileSync(join(folder, 'server.py'), '');
writeFileSync(join(folder, 'nodes'), '# staging\r\ndb1\r\n\r\n  admin@db2  # new\r\n');
const planPath = join(folder, 'plan.yaml');

const machines = ['db1', 'db2', 'db3'];
const client = {
  http: 80,
  get: { do: 'GET /{key}', ok: { 200: 'text' } },
  put: { do: 'PUT /{key}', body: '{value}', ok: 204 },
};
const resolveSystem = (system: object, fields: object = {}) =>
  resolvePlan(
    JSON.stringify({ system, workload: { name: 'kv' }, ...fields }),
    planPath,
    {},
    componentCatalogue,
  );

test.each<[object, string]>([
  [{ name: 'etcd', machines: [...machines, { ssh: 'db4', ip: '10.0.0.4' }] }, 'n1 n2 n3 n4'],
  [{ name: 'etcd', machines: './nodes' }, 'n1 n2'],
  [{ name: 'etcd', machines, nodes: 1 }, 'n1'],
  [{ name: 'redis', machines }, 'n1'],
  [{ machines, names: ['a', 'b'], upload: ['.'], command: 'python3 server.py', client }, 'a b'],
  [{ machines, kinds: { a: { nodes: 2 }, b: {} }, command: 'server', client }, 'a1 a2 b1'],
])('a plan with the system %j selects host ssh, and round-trips through a run folder', (system, nodes) => {
  const resolved = resolveSystem(system);
  if ('problems' in resolved) throw new Error(JSON.stringify(resolved.problems));
  expect(resolved.plan.host).toBe('ssh');
  expect(nodeNames(resolved.plan).join(' ')).toBe(nodes);
  expect(resolvePlan(stringifyPlan(resolved.plan), planPath, {}, componentCatalogue)).toMatchObject({
    plan: resolved.plan,
  });
});

test.each<[object, object, string]>([
  [{ name: 'etcd', machines: 'db1' }, {}, 'cannot read the file'],
  [{ name: 'etcd', machines: [] }, {}, 'at least one machine'],
  [{ name: 'etcd', machines: ['-oProxyCommand=x'] }, {}, 'as ssh knows it'],
  [{ name: 'etcd', machines: [{ ssh: 'db1', ip: 'db1' }] }, {}, 'an IPv4 address'],
  [{ name: 'etcd', machines: ['db1', 'db1'] }, {}, 'listed twice'],
  [{ name: 'etcd', machines, nodes: 5 }, {}, '5 nodes, but only 3 machines'],
  [{ name: 'redis-cluster', machines }, {}, '6 nodes, but only 3 machines'],
  [{ name: 'seaweedfs', machines }, {}, '7 nodes, but only 3 machines'],
  [{ name: 'raft-kv', machines }, {}, 'applies only to systems that run an external program'],
  [{ name: 'etcd', machines, at: { a: 'db1' } }, {}, 'cannot be combined'],
  [{ name: 'etcd', upload: ['server.py'] }, {}, 'applies only to other machines'],
  [{ name: 'etcd', machines, upload: ['absent'] }, {}, 'does not exist'],
  [{ name: 'etcd', machines, download: ['../x'] }, {}, 'a path in the data folder'],
  [{ machines, command: 'python3 server.py', client }, {}, 'add server.py to `system.upload`'],
  [{ name: 'etcd', machines, status: { command: './server.py', match: 'x' } }, {}, 'add ./server.py to'],
  [{ name: 'etcd', machines }, { host: 'netns' }, 'the plan has `system.machines`'],
  [{ name: 'etcd' }, { host: 'ssh' }, 'no `system.machines`'],
  [{ name: 'etcd', machines }, { nemesis: [{ fault: 'clock' }] }, 'does not support fault'],
  [{ name: 'etcd', machines }, { nemesis: [{ fault: 'power-loss' }] }, 'does not support fault'],
])('a plan with the ssh system %j and the fields %j is rejected', (system, fields, message) => {
  const resolved = resolveSystem(system, fields);
  expect(JSON.stringify('problems' in resolved && resolved.problems)).toContain(message);
});
