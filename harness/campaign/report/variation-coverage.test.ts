/** Tests the report of situations that a campaign never covered, and that the suggested options do cover them. */
import { describe, expect, test } from 'vitest';
import type { RecordedFault } from '../../../nemesis/index.ts';
import { resolvePlan, type Plan } from '../../plan/index.ts';
import { catalogue, planFrom, SMALL_PLAN } from '../workers/fixtures/plans.ts';
import { Coverage } from './coverage.ts';
import { faultsAndOverlaps, VariationCoverage, unreachedCases } from './variation-coverage.ts';
import { searchForMarks } from '../search/reach.ts';
import { buildSpace } from '../space/space.ts';
import { drawVariation, planForVariation } from '../space/variation.ts';

const PLAN_WITH_EXPLORE = `${SMALL_PLAN}
explore:
  nodes: [3, 5]
  keys: { min: 1, max: 1000 }
  options: { preVote: [true, false], electionTimeout: [200ms, 300ms] }
  faults: [crash, pause, disk]
`;
const plan = planFrom(PLAN_WITH_EXPLORE);

const recordedFault = (name: 'crash' | 'pause', at: number, until: number): RecordedFault => ({
  lane: 0,
  at,
  until,
  effect: { fault: name, about: name, nodes: ['n1'] },
});

test('overlapping faults count as a covered pair, and consecutive ones do not', () => {
  expect(faultsAndOverlaps([recordedFault('crash', 0, 10), recordedFault('pause', 10, 20)])).toEqual([
    'crash',
    'pause',
  ]);
  expect(faultsAndOverlaps([recordedFault('crash', 0, 10), recordedFault('pause', 9, 20)])).toEqual([
    'crash',
    'crash+pause',
    'pause',
  ]);
});

describe('values and faults', () => {
  const missing = (): VariationCoverage => new VariationCoverage(buildSpace(plan, catalogue));

  test(
    "a campaign's coverage counts the seeds of each plan setting and fault, and a sampled value counts as covered",
    { tags: ['deep'] },
    () => {
      const coverage = missing();
      const space = buildSpace(plan, catalogue);
      for (let seed = 0; seed < 200; seed++)
        coverage.add(planForVariation(space, drawVariation(space, seed), seed), ['crash']);
      const seeds = new Map(coverage.items.map((coveredItem) => [coveredItem.name, coveredItem.seeds]));
      expect(seeds.get('nodes 3')! + seeds.get('nodes 5')!).toBe(200);
      expect(seeds.get('crash')).toBe(200);
      expect(seeds.get('crash with disk')).toBe(0);
      expect([...seeds].filter(([name, count]) => !/crash|pause|disk/.test(name) && count === 0)).toEqual([]);
    },
  );

  test(
    'the command-line options that explore suggests for an untested plan setting select exactly that setting',
    { tags: ['deep'] },
    () => {
      for (const { name, kind, reach } of missing().items) {
        if (kind !== 'value') continue;
        const set = reach.replace(/^--set /, '').replace(/^'(.*)'$/, '$1');
        const resolved = resolvePlan(PLAN_WITH_EXPLORE, 'small.yaml', { set: [set], host: 'sim' }, catalogue);
        if ('problems' in resolved) throw new Error(`${reach}: ${resolved.problems[0]!.message}`);
        const space = buildSpace(resolved.plan, catalogue);
        const coverage = missing();
        for (let seed = 0; seed < 5; seed++)
          coverage.add(planForVariation(space, drawVariation(space, seed), seed), []);
        expect(
          coverage.items.find((coveredItem) => coveredItem.name === name)!.seeds,
          `${name}: ${reach}`,
        ).toBeGreaterThanOrEqual(4);
      }
    },
  );
});

test(
  'to reach a missed coverage mark, explore first changes a system option and then adds a fault',
  { tags: ['deep'] },
  async () => {
    const runner = {
      run: ({ system, nemesis }: Plan) =>
        Promise.resolve({
          kind: 'judged' as const,
          verdict: 'valid' as const,
          findings: [],
          undecided: [],
          ops: 1,
          virtual: 1,
          events: 1,
          marks: {
            lease: Number(system.options['leaseReads'] === true),
            both: Number(
              system.options['leaseReads'] === true && nemesis.some(({ fault }) => fault === 'clock'),
            ),
          },
        }),
    };
    const { signal } = new AbortController();
    const [lease, both, never] = await searchForMarks(['lease', 'both', 'none'], plan, {
      runner,
      signal,
      catalogue,
    });
    expect(lease).toMatchObject({ by: '--set explore.options.leaseReads=true', seeds: 6, tried: 6 });
    expect(both!.by).toMatch(/^--set explore.options.leaseReads=true --set explore.faults=all/);
    expect(never).toMatchObject({ by: undefined, seeds: 0 });
  },
);

test.each<[keys: number[] | { min: number; max: number }, value: number, buckets: Record<string, number>]>([
  [[3], 3, {}],
  [[3, 5], 3, { 3: 1, 5: 0 }],
  [{ min: 1, max: 1000 }, 10, { '1 to 9': 0, '10 to 99': 1, '100 to 1000': 0 }],
  [{ min: 0, max: 1000 }, 1000, { '0 to 9': 0, '10 to 99': 0, '100 to 1000': 1 }],
  [{ min: 1, max: 2 }, 1, { 1: 1, 2: 0 }],
  [{ min: 2, max: 2 }, 2, {}],
  [{ min: 1, max: Infinity }, 2, {}],
])('of the keys %j, the value %i covers %j', (keys, value, buckets) => {
  const coverage = new VariationCoverage({ ...buildSpace(plan, catalogue), keys });
  coverage.add({ ...plan, workload: { ...plan.workload, keys: value } }, []);
  const items = coverage.items.filter(({ name }) => name.startsWith('keys '));
  expect(Object.fromEntries(items.map(({ name, seeds }) => [name.slice('keys '.length), seeds]))).toEqual(
    buckets,
  );
  for (const { name, reach } of items) expect(reach.includes('min:')).toBe(name.includes(' to '));
});

test('of the cases that no seed has reached, pairs of faults come last', () => {
  const items = (['faults', 'value', 'faults', 'fault', 'value'] as const).map((kind, at) => ({
    kind,
    name: String(at),
    seeds: Number(at === 4),
    reach: '',
  }));
  expect(unreachedCases(items).map(({ name }) => name)).toEqual([...'1302']);
});

test('marks are ordered by seeds, hits and name, and at most a thousand are kept', () => {
  const coverage = new Coverage({});
  coverage.add({ a: 1, b: 9, d: 3, c: 3, e: 0 });
  coverage.add({ a: 1, e: 0 });
  expect(coverage.marks.map(({ mark }) => mark)).toEqual([...'ecdba']);
  coverage.add(Object.fromEntries(Array.from({ length: 1000 }, (_, nth) => [nth, 1])));
  expect(coverage.size).toBe(1000);
});
