/** The choice of a host on machines that lack something. */
import { describe, expect, test } from 'vitest';
import { loadSwarmSpace } from '../campaign/space/swarm-file.ts';
import { hosts as definitions, type HostName } from '../hosts/registry.ts';
import { findBuiltInSwarmPlan } from './catalogue/find-plans.ts';
import { loadCatalogue } from './catalogue/load-catalogue.ts';
import type { Catalogue, HostEntry } from './fields/catalogue.ts';
import { loadPlan } from './load.ts';
import { neededFaults } from './needed-faults.ts';
import { resolvePlan } from './resolve.ts';

/** Without plans, the catalogue takes every host as available. */
const complete = await loadCatalogue();
const refused: HostEntry = { available: false, why: 'namespaces are refused' };
const NO_FUSE = '/dev/fuse cannot be opened';
const withoutFuse = {
  ...complete.hosts['netns'],
  faults: definitions.netns.faults.filter((fault) => !['power-loss', 'disk', 'flip'].includes(fault)),
  lacks: { 'power-loss': NO_FUSE, disk: NO_FUSE, flip: NO_FUSE },
} as HostEntry;

type Machine = Partial<Record<HostName, HostEntry>>;
const on = (machine: Machine): Catalogue => ({ ...complete, hosts: { ...complete.hosts, ...machine } });

function resolveOn(machine: Machine, fault: string, fields = ''): ReturnType<typeof resolvePlan> {
  const text = `{ system: { name: etcd }, workload: { name: kv }, nemesis: [{ fault: ${fault} }], ${fields} }`;
  return resolvePlan(text.replace(/ }]/, ', every: 5s, for: 1s }]'), 'plan.yaml', {}, on(machine));
}

test.each<[string, Machine, string, HostName, RegExp | undefined]>([
  ['everything', {}, 'power-loss', 'netns', undefined],
  ['no FUSE', { netns: withoutFuse }, 'crash', 'netns', undefined],
  [
    'no FUSE',
    { netns: withoutFuse },
    'power-loss',
    'lockstep',
    /netns cannot inject power-loss here, because \/dev\/fuse/,
  ],
  [
    'no namespaces',
    { netns: refused },
    'crash',
    'proxies',
    /netns is not available: namespaces are refused$/,
  ],
  [
    'no namespaces',
    { netns: refused },
    'power-loss',
    'lockstep',
    /refused; proxies cannot inject power-loss$/,
  ],
])(
  'on a machine with %s, a plan gets the first host that can inject its fault (%#)',
  (_, machine, fault, host, why) => {
    const result = resolveOn(machine, fault);
    expect(result).toMatchObject({ plan: { host } });
    expect('plan' in result && result.whyHost).toEqual(why && expect.stringMatching(why));
  },
);

test('a plan that names its host keeps it, and its error names the device and another host', () => {
  expect(resolveOn({ netns: withoutFuse }, 'power-loss', 'host: netns')).toMatchObject({
    problems: [{ message: expect.stringContaining(NO_FUSE) as string, hint: 'supported by: lockstep' }],
  });
});

test('a plan needs the faults of its variants, and disks for a file moment', () => {
  const explore = { variants: { kind: { slow: { 'explore.faults': ['delay'] } } } };
  const nemesis = [{ fault: 'crash', on: { before: 'sync' } }];
  expect(neededFaults({ nemesis, explore, system: { fault: 'disk' } })).toEqual([
    'crash',
    'power-loss',
    'delay',
  ]);
});

describe('on a machine with only host proxies', () => {
  const catalogue = on({ netns: refused, lockstep: refused });

  test.each(['etcd', 'redis'])(
    'the built-in swarm of %s leaves out power losses, and says so',
    { tags: ['deep'] },
    (name) => {
      const file = findBuiltInSwarmPlan(name)!;
      const result = loadPlan(file, {}, catalogue);
      if ('problems' in result) throw new Error(JSON.stringify(result.problems));
      expect(result.remark).toMatch(/proxies cannot inject .*power-loss.*left out/);
      const space = loadSwarmSpace(file, result.plan, catalogue, {});
      if ('problem' in space) throw new Error(space.problem);
      const drawn = [1, 2, 3, 4].flatMap((seed) => {
        const { faults, extraFaults = [] } = space.configure!(seed);
        return [...(faults?.families ?? []), ...extraFaults.map(({ fault }) => fault)];
      });
      expect(drawn).toContain('crash');
      expect(drawn).not.toContain('power-loss');
    },
  );

  test("a user's plan that explores power losses is rejected with the reason", () => {
    expect(
      resolveOn({ netns: refused, lockstep: refused }, 'crash', 'explore: { faults: [power-loss] }'),
    ).toMatchObject({
      problems: [{ hint: expect.stringContaining('namespaces are refused') as string }],
    });
  });
});
