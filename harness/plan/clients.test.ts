/** Tests that each setting of a client or built-in program either takes effect or is rejected with its position. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { allHosts, loadCatalogue } from './catalogue/load-catalogue.ts';
import { resolvePlan } from './resolve.ts';

const folder = temporaryFolder('plans');

async function problemsOf(system: string, workload = '{ name: kv }'): Promise<string> {
  const source = { text: `system: ${system}\nworkload: ${workload}`, file: join(folder, 'plan.yaml') };
  const resolved = resolvePlan(
    source.text,
    source.file,
    {},
    { ...(await loadCatalogue([source])), hosts: allHosts },
  );
  return 'problems' in resolved
    ? resolved.problems.map(({ path, message }) => `${path}: ${message}`).join('\n')
    : '';
}

const HTTP_CLIENT = "http: 80, get: { do: 'GET /', ok: 200 }, put: { do: 'PUT /', ok: 200 }";
const MODULE_CLIENT = 'module: ./client.mjs, operations: [get, put]';

test.each([
  [HTTP_CLIENT, /^$/],
  [`${HTTP_CLIENT}, headers: { token: "a\\n" }`, /^system.client.headers.token: .* cannot contain "\\n"$/],
  [`${HTTP_CLIENT}, headers: { token: 'a€' }`, /^system.client.headers.token: .* cannot contain "€"$/],
  [
    `${HTTP_CLIENT}, headers: { 'my token': a }`,
    /^system.client.headers.my token: .* not a valid header name$/,
  ],
  [`${HTTP_CLIENT}, cas: { do: 'PUT /', ok: 200, headers: { 'a:': b } }`, /^system.client.cas.headers.a:: /],
  [
    `${HTTP_CLIENT}, cas: { do: 'PUT /', ok: { 200: text }, mismatch: 200 }`,
    /^system.client.cas.mismatch: .* under `ok`$/,
  ],
  [
    `${HTTP_CLIENT}, operations: [get, put, cas]`,
    /^system.client.operations.2: no request is defined for `cas`$/,
  ],
  [`${HTTP_CLIENT}, requests: { get: { do: 'GET /', ok: 200 } }`, /^system.client.requests.get: .* twice$/],
  [`${HTTP_CLIENT}, clients: shared`, /^system.client.clients: .* only to a client with `program`$/],
  [`${HTTP_CLIENT}, options: { a: 1 }`, /^system.client.options: /],
  [`${MODULE_CLIENT}, options: { a: [1] }`, /^$/],
  [`${MODULE_CLIENT}, refused: 503`, /^system.client.refused: .* only to a client with `http`$/],
  [`${MODULE_CLIENT}, headers: { a: b }`, /^system.client.headers: /],
  [
    "program: 'python3 client.py {ip}', operations: [get, put]",
    /^system.client.program: `\{ip\}` is not replaced/,
  ],
])(
  'plan validation accepts a client only if its settings are well-formed and apply to its type: { %s }',
  { tags: ['deep'] },
  async (client, expected) => {
    expect(await problemsOf(`{ command: ./server, client: { ${client} } }`)).toMatch(expected);
  },
);

test.each([
  ['postgres, options: { reads: any }', '{ name: list-append }', /^$/],
  ['postgres, nodes: 1, options: { reads: primary, replication: async }', '{ name: queue }', /^$/],
  ['postgres, nodes: 1, options: { reads: any }', '{ name: kv }', /^system.options.reads: .* no standby$/],
  ['postgres, options: { reads: standby }', '{ name: queue }', /^system.options.reads: .* no reads$/],
  ['postgres, options: { reads: any, isolation: serializable }', '{ name: kv }', /^system.options.reads: /],
  ['postgres, nodes: 1, options: { replication: sync }', '{ name: kv }', /^system.options.replication: /],
  ['postgres, options: { commit: remote_apply }', '{ name: kv }', /^system.options.commit: /],
  ['postgres, options: { cancelAfter: 2s }', '{ name: kv }', /^system.options.cancelAfter: /],
  ['postgres, options: { cancelAfter: 2s }', '{ name: kv, opTimeout: 3s }', /^$/],
  ['etcd, options: { reads: serializable }', '{ name: register }', /^$/],
  ['etcd, options: { reads: serializable }', '{ name: lock }', /^system.options.reads: /],
  ['redis', '{ model: string-append }', /^$/],
  ['redis', '{ model: log }', /^workload.model: .* no `read` for an object of type `log`$/],
])(
  'plan validation accepts a built-in system only if its options, nodes and workload are compatible: { name: %s }, %s',
  async (system, workload, expected) => {
    expect(await problemsOf(`{ name: ${system} }`, workload)).toMatch(expected);
  },
);

const GENERATOR_SOURCE = "generator: () => ({ next: () => ({ f: 'read' }), final: () => [{ f: 'read' }] })";
let moduleCount = 0;

test.each([
  [`model: 'counter', ${GENERATOR_SOURCE}`, /^$/],
  [`model: { name: 'sum', init: () => 0, step: () => 0 }, ${GENERATOR_SOURCE}`, /^$/],
  [
    `model: { name: 'bag', init: () => ({}), step: () => 0 }, ${GENERATOR_SOURCE}`,
    /does not say which type of object/,
  ],
  [`model: { name: 'bag', init: () => ({}), step: () => 0 }, object: 'set', ${GENERATOR_SOURCE}`, /^$/],
  [
    "model: 'set', generator() {\nthrow new Error('no seed') }",
    /generator\(\) of .* threw Error: no seed \(.*\.mjs:2\)/,
  ],
  ["model: 'set', generator: () => ({ next() {}, final: () => [] })", /next\(\) of .* returned undefined/],
  ["model: 'set', generator: () => ({ next: () => ({ f: 'read' }) })", /expected \{ next\(\), final\(\) \}/],
])(
  'a workload module for Redis is accepted only with a known data type and a working generator: %s',
  async (members, expected) => {
    const file = `workload-${++moduleCount}.mjs`;
    writeFileSync(
      join(folder, file),
      `export const workload = { functions: { add: 1, read: 1 }, ${members} };`,
    );
    expect(await problemsOf('{ name: redis }', `{ name: ./${file} }`)).toMatch(expected);
  },
);

test.each([
  [`{ command: x, client: { ${HTTP_CLIENT} } }`, []],
  ['{ command: x, client: { sql: postgres } }', ['resend']],
  ['{ command: x, client: { sql: postgres, readsOn: any } }', ['route', 'resend']],
  ['etcd', ['resend']],
  ['galera', ['resend']],
  ['postgres', ['route', 'resend']],
  ['raft-kv', ['route', 'resend']],
])('of `route` and `resend`, the system %s refuses %j', async (system, refused) => {
  const problems = await problemsOf(system, '{ name: kv, route: any, resend: true }');
  expect(problems.match(/(?<=^workload\.)\w+/gm) ?? []).toEqual(refused);
});

test.each([
  ['name: etcd, client: { get: { to: followers } }', /^$/],
  ['name: redis-sentinel, client: { get: { to: replica }, read: { to: replica } }', /^$/],
  ['name: mysql, nodes: 2, client: { get: { to: standby }, append: { to: leader } }', /^$/],
  ['command: x, client: { sql: postgres, readsOn: any, get: { to: n2 } }', /^$/],
  ['command: x, client: { sql: postgres, get: { to: followers } }', /unknown node or kind `followers`/],
  ['name: etcd, client: { get: { to: standby } }', /unknown node, kind or role `standby`/],
  ['name: redis-cluster, client: { get: { to: followers } }', /no effect: .* chooses its nodes itself$/],
  ['name: postgres, client: { read: { to: followers } }', /no effect: this workload sends no `read`$/],
  [
    `command: x, client: { ${MODULE_CLIENT}, get: { to: n1 }, cas: { to: n1 } }`,
    /no effect: .* has no `cas`/,
  ],
])('the `to` of an operation in {%s}', async (system, expected) => {
  expect(await problemsOf(`{ ${system} }`)).toMatch(expected);
});

test.each([
  ['POSTGRES_USER: shop, POSTGRES_PASSWORD: x', '', /^$/],
  ['', "delete: { do: 'GET /', ok: 200, to: ap }", /^system.client.delete.to: unknown node or kind/],
  ['', "delete: { do: 'GET /', ok: 200, to: db }", /does not answer HTTP/],
])('a service with the variables {%s} and the client {%s}', async (env, client, expected) => {
  const kinds = `{ db: { name: postgres, env: { ${env} } }, app: { command: x } }`;
  expect(await problemsOf(`{ kinds: ${kinds}, client: { ${HTTP_CLIENT}, ${client} } }`)).toMatch(expected);
});
