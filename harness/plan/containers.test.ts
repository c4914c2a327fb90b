import { expect, test } from 'vitest';
import { loadCatalogue, nodeNames, resolvePlan, stringifyPlan } from './index.ts';

// A recorded plan lists its kinds, so it is read without Compose.
const componentCatalogue = { ...(await loadCatalogue()), isForReading: true };
const CLIENT = "client: { http: 80, get: { do: 'GET /{key}', ok: 200 }, put: { do: 'PUT /{key}', ok: 204 } }";
const COMPOSE_KINDS =
  'compose: compose.yaml, kinds: { db: { names: [db] }, Web_1: { names: [Web_1-1, Web_1-2] } }';
const resolveText = (text: string) => resolvePlan(text, '/project/plan.yaml', {}, componentCatalogue);
const planOf = (system: string, rest = ''): string =>
  `system: { ${system} }\nworkload: { name: kv }\n${rest}`;
const errorsOf = (text: string): string => {
  const result = resolveText(text);
  return 'problems' in result ? result.problems.map(({ message }) => message).join('\n') : '';
};

test.each([
  [`${COMPOSE_KINDS}, ${CLIENT}`, ['db', 'Web_1-1', 'Web_1-2']],
  [`name: etcd, ${COMPOSE_KINDS}, client: { to: db }`, ['db', 'Web_1-1', 'Web_1-2']],
  [`image: store, nodes: 2, data: /var/db, ${CLIENT}`, ['n1', 'n2']],
  [`kinds: { a: { image: one }, b: { command: sleep 9 } }, ${CLIENT}`, ['a1', 'b1']],
  ['name: etcd, image: etcd', ['n1', 'n2', 'n3']],
])('the container plan %s round-trips through YAML', (system, nodes) => {
  const result = resolveText(planOf(system));
  if (!('plan' in result)) throw new Error(errorsOf(planOf(system)));
  expect([result.plan.host, nodeNames(result.plan)]).toEqual(['netns', nodes]);
  const reloaded = resolveText(stringifyPlan(result.plan));
  expect('plan' in reloaded && stringifyPlan(reloaded.plan)).toBe(stringifyPlan(result.plan));
});

test.each([
  [`${COMPOSE_KINDS}, command: x, ${CLIENT}`, '', '`command` cannot be combined with `compose`'],
  [`command: x, data: /d, ${CLIENT}`, '', '`data` applies only to an image'],
  [`command: x, jobs: a, ${CLIENT}`, '', '`jobs` applies only to a compose file'],
  ['name: etcd, image: etcd, bin: ./etcd', '', '`bin` does not apply to images'],
  ['name: etcd, image: etcd', 'host: proxies', 'its nodes run from images'],
  ['name: etcd, image: etcd', 'nemesis: [{ fault: upgrade, to: ./new, every: 5s }]', 'cannot be upgraded'],
  [`name: etcd, ${COMPOSE_KINDS}, client: { port: { dbs: 1 } }`, '', 'unknown node or kind `dbs`'],
  [`name: etcd, ${COMPOSE_KINDS}, client: { sentinels: { port: 1 } }`, '', '`sentinels` applies only to'],
  [
    `name: redis-sentinel, ${COMPOSE_KINDS}, client: { sentinels: { services: x } }`,
    '',
    'unknown service `x`',
  ],
  ["name: etcd, login: { password: '${db:PASSWORD}' }", '', 'the plan has no `compose`'],
  [`name: etcd, ${COMPOSE_KINDS}, login: { password: literal }`, '', 'an environment variable such as'],
  [`name: redis, ${COMPOSE_KINDS}`, '', 'clients would talk to 3 nodes'],
  [`name: etcd, ${COMPOSE_KINDS}, options: { auth: true }`, '', 'option `auth` configures the servers'],
])('the invalid container plan %s %s is rejected', (system, rest, message) => {
  expect(errorsOf(planOf(system, rest))).toContain(message);
});
