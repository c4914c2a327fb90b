/** Tests workloads on systems whose client supports only some of the operations. */
import { expect, test } from 'vitest';
import { formatProblems } from '../format.ts';
import { resolvePlan } from '../resolve.ts';
import { componentCatalogue as usual } from '../testing/catalogue.ts';

const componentCatalogue = {
  ...usual,
  systems: { ...usual.systems, store: { ...usual.systems['log']!, operations: ['get', 'put'] } },
};

function resolveWorkload(workload: string): unknown {
  const resolved = resolvePlan(
    `system: { name: store }\nworkload: { ${workload} }\n`,
    'p.yaml',
    {},
    componentCatalogue,
  );
  return 'problems' in resolved ? formatProblems(resolved.problems) : resolved.plan.workload.ops;
}

test('no cas is generated for a store that does not support it', () => {
  expect(resolveWorkload('name: kv')).toEqual({ get: 5, put: 3, append: 0 });
  expect(resolveWorkload('name: kv, ops: { get: 1, put: 1 }')).toEqual({ get: 1, put: 1 });
  expect(resolveWorkload('name: kv, ops: { get: 1, put: 1, cas: 0 }')).toEqual({ get: 1, put: 1, cas: 0 });
});

test('a plan that weights an unsupported operation gets the list of supported ones', () => {
  const text = resolveWorkload('name: kv, ops: { get: 1, cas: 1 }');
  expect(text).toContain('workload `kv` needs `cas`, which this system does not support');
  expect(text).toContain('leave it out: `ops: { get: 5, put: 3 }`');
  expect(
    resolveWorkload('name: kv, operations: [{ at: 0s, client: 0, f: cas, key: k1, value: ["1", "2"] }]'),
  ).toContain('needs `cas`');
});

test('a client must support the operation of the final reads, even if it has no weight', () => {
  const store = { ...componentCatalogue.systems['store']!, operations: ['put'] };
  const resolved = resolvePlan(
    'system: { name: store }\nworkload: { name: kv, ops: { put: 1 } }\n',
    'p.yaml',
    {},
    { ...componentCatalogue, systems: { store } },
  );
  expect('problems' in resolved && formatProblems(resolved.problems)).toContain('needs `get`');
});
