/**
 * Plans with kinds, processes and node names, and plans that extend a built-in system.
 *
 * @module-tag deep
 */
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { loadCatalogue, planTopology, resolvePlan, stringifyPlan, type Plan } from './index.ts';

const componentCatalogue = await loadCatalogue();
const PLAN_PATH = resolve('somewhere/mine.yaml');
const PLAN_WITH_KINDS = `
system:
  kinds:
    master: { names: [eu-1, eu-2, us-1], command: 'store master {masters}', status: { http: 'GET :80/', leads: Leader } }
    volume: { nodes: 2, after: master, command: 'store volume {index}', ready: { port: 81 } }
    front: { after: volume, processes: { api: store api, s3: store s3 } }
  lists: { masters: { of: master, self: false, each: '{host}:80' } }
  prepare: { on: front, command: store init }
  client: { to: front, http: 82, get: { do: 'GET /{key}', ok: 200 }, put: { do: 'PUT /{key}', ok: 200 } }
workload: { name: kv }
nemesis:
  - { fault: crash, target: front.s3 }
  - { fault: partition, among: master }
  - { fault: pause, target: minority, among: [master, volume1] }
  - { fault: upgrade, to: v2, target: eu-2 }
seed: 1
`;

function planOf(text: string): Plan {
  const result = resolvePlan(text, PLAN_PATH, {}, componentCatalogue);
  if ('problems' in result) throw new Error(JSON.stringify(result.problems));
  expect(resolvePlan(stringifyPlan(result.plan), PLAN_PATH, {}, componentCatalogue)).toEqual({
    plan: result.plan,
  });
  return result.plan;
}

function errorsOf(text: string): string {
  const result = resolvePlan(text, PLAN_PATH, {}, componentCatalogue);
  return 'problems' in result
    ? result.problems.map(({ path, message }) => `${path}: ${message}`).join('\n')
    : '';
}

test('nodes are named after the node groups (`kinds`) that the plan declares', () => {
  const plan = planOf(PLAN_WITH_KINDS);
  const { nodes, clientNodes, groups } = planTopology(plan);
  expect(nodes).toEqual(['eu-1', 'eu-2', 'us-1', 'volume1', 'volume2', 'front1']);
  expect(plan.system.nodes).toBe(6);
  expect(clientNodes).toEqual(['front1']);
  expect([groups.get('s3'), groups.get('front.api')]).toEqual([['front1.s3'], ['front1.api']]);
  expect(plan.nemesis[3]).toMatchObject({ to: resolve('somewhere/v2') });
});

test('a fault schedule can name nodes, processes and links', () => {
  const schedule = `schedule:
  - { at: 1s, for: 1s, fault: partition, links: [eu-1<>us-1, volume1-volume2, clients>front1] }
  - { at: 1s, for: 1s, fault: crash, nodes: [front1.s3, eu-1] }
seed: 1`;
  const text = PLAN_WITH_KINDS.replace(/nemesis:[^]*/, schedule);
  expect(planOf(text).schedule?.[0]?.effect).toHaveProperty('links.length', 5);
  expect(errorsOf(text.replace('fault: crash', 'fault: power-loss'))).toMatch(/`front1.s3` is a process/);
  expect(errorsOf(text.replace('volume2,', 'volume3,'))).toMatch(/no node `volume3`/);
});

test.each([
  ['after: master', 'after: mastr', /volume.after: unknown kind `mastr`/],
  ['names: [eu-1', 'after: front, names: [eu-1', /would wait for itself/],
  ["command: 'store volume {index}', ", '', /volume.command: missing field/],
  ['us-1]', 'volume2]', /`volume2` names more than one/],
  ['us-1]', 'leader]', /`leader` is reserved/],
  ['  kinds:', '  nodes: 6\n  kinds:', /system.nodes: a system with kinds takes `nodes` for each kind/],
  ['of: master', 'of: masters', /masters.of: unknown set of nodes/],
  ['on: front', 'on: filer', /prepare.on: unknown node or kind/],
  ['to: front', 'to: [filer]', /client.to: unknown node or kind/],
  ['among: master', 'among: volume, shape: bridge', /needs at least 3 nodes/],
  ['among: master', 'among: s3, shape: clients', /`s3` is a process, but fault `partition`/],
  ['among: master', 'among: mastr', /unknown node, kind or process `mastr`/],
  ['target: minority', 'target: volume2', /`volume2` is not in `among`/],
  ['target: eu-2', 'target: eu-3', /unknown target `eu-3`/],
  ['target: eu-2', 'target: n1', /no node `n1`/],
  ["http: 'GET :80/'", 'send: stat', /status.port: missing field `port`/],
])(
  'plan validation reports a wrong name or field in a plan with several kinds of node (%j changed to %j)',
  (from, to, expected) => {
    expect(PLAN_WITH_KINDS).toContain(from);
    expect(errorsOf(PLAN_WITH_KINDS.replace(from, to))).toMatch(expected);
  },
);

test('Redis Sentinels run either as processes of the nodes or as nodes of their own kind', () => {
  const rest = 'workload: { name: kv }\nnemesis: [{ fault: crash, target: sentinel }]\nseed: 1';
  const sentinels = (system: string) =>
    planTopology(planOf(`system: ${system}\n${rest}`)).groups.get('sentinel');
  expect(sentinels('{ name: redis-sentinel }')).toEqual(['n1.sentinel', 'n2.sentinel', 'n3.sentinel']);
  expect(sentinels('{ name: redis-sentinel, kinds: { sentinel: { nodes: 2 } } }')).toEqual([
    'sentinel1',
    'sentinel2',
  ]);
});

test('a plan adds actions and marks to a built-in system, or replaces its client', () => {
  const text = `system:
  name: redis
  env: { A: '{node}' }
  marks: { saved: DB saved }
  actions: { snapshot: { port: 6379, send: BGSAVE } }
  client: { module: ./client.mjs, operations: [get, put] }
workload: { name: kv }
nemesis: [{ fault: do, run: snapshot }, { fault: crash, on: saved }]
seed: 1`;
  expect(planOf(text).system.extension).toMatchObject({
    folder: resolve('somewhere'),
    marks: { saved: 'DB saved' },
  });
  expect(errorsOf(text.replace('name: kv', 'name: set'))).toMatch(/add/);
  expect(errorsOf(text.replace('module: ./client.mjs, ', ''))).toMatch(
    /does not apply to the system's own client/,
  );
  expect(errorsOf(text.replace('env: {', 'kinds: { a: {} }\n  env: {'))).toMatch(/only one kind of node/);
});

test('too many nodes get a hint at the variants of the system', () => {
  expect(() => planOf('system: { name: redis, nodes: 2 }\nworkload: { name: kv }\n')).toThrow(
    /for more nodes, use `redis-(cluster|sentinel)` or `redis-(cluster|sentinel)`/,
  );
});
