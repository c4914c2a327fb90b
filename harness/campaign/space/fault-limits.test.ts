import { expect, test } from 'vitest';
import type { NemesisEntry } from '../../../nemesis/faults/index.ts';
import { formatProblems } from '../../plan/index.ts';
import { resolvePlan } from '../../plan/resolve.ts';
import { startupEntries } from '../../plan/schema/startup-field.ts';
import { withFaults } from '../search/mutators/mutator.ts';
import { freshCandidate } from '../strategy.ts';
import { catalogue } from '../workers/fixtures/plans.ts';
import { describeLimits } from './fault-limits.ts';
import { entry } from './scenarios/scene.ts';
import { buildSpace, type SearchSpace } from './space.ts';

function spaceOf(faults: string, more = ''): SearchSpace {
  const text = `
system:
  kinds: { db: { command: db }, app: { command: app, nodes: 2 }, provider: { command: provider } }
  client: { to: app, program: client, operations: [get, put] }
host: netns
workload: { name: kv }
nemesis: [${faults}]
time: 30s
${more}`;
  const resolved = resolvePlan(text, 'p.yaml', {}, catalogue);
  if ('problems' in resolved) throw new Error(formatProblems(resolved.problems));
  return buildSpace(resolved.plan, catalogue, 'netns');
}

function drawnBy(space: SearchSpace, fault: string): readonly NemesisEntry[] {
  const plans = Array.from({ length: 12 }, (_, seed) => freshCandidate(space, seed).plan);
  const entries = plans.flatMap(({ nemesis, startup }) => [...nemesis, ...startupEntries(startup)]);
  return entries.filter((one) => one.fault === fault);
}

test.each<[fault: string, fields: string, kept: object]>([
  ['crash', 'among: app', { among: ['app'] }],
  ['crash', 'target: app', { among: ['app'] }],
  ['power-loss', 'among: db', { among: ['db'] }],
  ['pause', 'among: [app1, db]', { among: ['app1', 'db'] }],
  ['partition', 'shape: one, among: app', { among: ['app'] }],
  ['partition', 'shape: clients, among: app1', { among: ['app1'], shape: 'clients' }],
  ['disk', 'trouble: slow', { trouble: 'slow' }],
  ['clock', 'offset: 30ms', { mode: 'bump', offset: { min: 30, max: 30 } }],
  ['packet', 'links: clients', { links: 'clients' }],
  ['delay', 'links: clients', { links: 'clients' }],
])('every %s that a search draws keeps %s', (fault, fields, kept) => {
  const entries = drawnBy(spaceOf(`{ fault: ${fault}, ${fields} }`), fault);
  expect(new Set(entries.map(({ timing }) => JSON.stringify(timing))).size).toBeGreaterThan(5);
  for (const one of entries) expect(one).toMatchObject(kept);
});

test('the limits of two entries are both used, and never mixed', () => {
  const space = spaceOf(
    '{ fault: partition, shape: one, among: [app1, db] }, { fault: partition, shape: one, among: [app2, provider] }',
  );
  expect(new Set(drawnBy(space, 'partition').map(({ among }) => String(among)))).toEqual(
    new Set(['app1,db', 'app2,provider']),
  );
});

test('a fault that a mutation adds keeps them too', () => {
  const parent = freshCandidate(spaceOf('{ fault: power-loss, among: app }'), 1);
  const child = withFaults(parent, [entry({ fault: 'power-loss', target: 'all', every: 1000, for: 0 })], 2);
  expect(child?.plan.nemesis.at(-1)).toMatchObject({ target: 'all', among: ['app'] });
});

test('`explore.faults` asks for all forms of a fault, on the same nodes', () => {
  const entries = drawnBy(
    spaceOf('{ fault: disk, trouble: slow, among: db }', 'explore: { faults: [disk] }'),
    'disk',
  );
  expect(new Set(entries.map(({ among }) => String(among)))).toEqual(new Set(['db']));
  expect(entries).toContainEqual(expect.objectContaining({ trouble: 'fail' }));
});

test('a search names the fields that it keeps, and all others', () => {
  const space = spaceOf('{ fault: power-loss, among: app, every: 2s, for: 1s, until: 9s }');
  expect(describeLimits(space.limits!)).toBe(
    "of the plan's faults, the search keeps among of power-loss; otherwise it chooses its own target, loses, every, for, until",
  );
});
