/**
 * Tests that variations are the same for the same seed, are always valid plans, and stay within the plan's limits.
 *
 * @module-tag drawn
 */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { formatProblems, stringifyPlan, type Plan } from '../../plan/index.ts';
import { resolvePlan } from '../../plan/resolve.ts';
import { catalogue, planFrom, SMALL_PLAN } from '../workers/fixtures/plans.ts';
import { buildSpace, UnexplorableError } from './space.ts';
import { drawVariation, planForVariation } from './variation.ts';
import { caseCount } from '../../../testing/same-draws.ts';

const seedArbitrary = fc.nat(2 ** 32 - 1);
const BASE_PLANS = {
  'a plan that says nothing': SMALL_PLAN,
  'its own faults': `${SMALL_PLAN}nemesis: [{ fault: partition, shape: one, every: 3s, for: 1s }, { fault: pause, target: n3, every: 4s }]\n`,
  'as fast as possible': SMALL_PLAN.replace('200/s', 'max'),
  register: SMALL_PLAN.replace('name: kv', 'name: register'),
  'one node': `${SMALL_PLAN}explore: { nodes: 1, faults: all, lanes: { min: 0, max: 8 } }\n`,
  'short runs': `${SMALL_PLAN}explore: { time: [100ms, 1s], nodes: [2, 9], faults: all, lanes: 6 }\n`,
  everything: `${SMALL_PLAN}
require: { okOps: 500, marks: [leader] }
explore:
  nodes: { min: 1, max: 9 }
  clients: { min: 1, max: 50 }
  rate: { min: 0.5/s, max: 2000/s }
  keys: [1, 2, 100]
  ops: { get: [1, 5], append: { min: 0, max: 10 }, put: 0 }
  opTimeout: { min: 10ms, max: 3s }
  time: { min: 1s, max: 60s }
  options:
    snapshotEvery: [10, 50, 10000]
    preVote: [true, false]
    electionTimeout: { min: 100ms, max: 400ms }
    checkQuorum: true
  faults: [partition, crash, pause]
  lanes: { min: 1, max: 9 }
  triggers: [leader, voted]
`,
};

function roundTrip(plan: Plan): Plan {
  const reloaded = resolvePlan(stringifyPlan(plan), 'p.yaml', {}, catalogue);
  if ('problems' in reloaded) throw new Error(`${formatProblems(reloaded.problems)}\n${stringifyPlan(plan)}`);
  return reloaded.plan;
}

describe.each(Object.entries(BASE_PLANS))('%s', (_, text) => {
  const space = buildSpace(planFrom(text), catalogue);

  test(
    'every variation that explore generates is a plan that can be saved, read again and run',
    { tags: ['deep'] },
    async () => {
      await fc.assert(
        fc.property(seedArbitrary, (seed) => {
          const plan = planForVariation(space, drawVariation(space, seed), seed);
          expect(plan.host).toBe('sim');
          expect(plan.seed).toBe(seed);
          expect(roundTrip(plan)).toEqual(plan);
        }),
        { numRuns: caseCount(40) },
      );
    },
  );

  test('explore generates the same plan variation for the same seed', async () => {
    await fc.assert(
      fc.property(seedArbitrary, (seed) => {
        const rebuiltSpace = buildSpace(planFrom(text), catalogue);
        expect(drawVariation(rebuiltSpace, seed)).toEqual(drawVariation(space, seed));
      }),
      { numRuns: caseCount(20) },
    );
  });
});

const drawPlans = (text: string, count = 400) => {
  const space = buildSpace(planFrom(text), catalogue);
  return Array.from({ length: count }, (_, seed) => drawVariation(space, seed));
};
const countDistinct = <T>(values: readonly T[]): number =>
  new Set(values.map((value) => JSON.stringify(value))).size;

describe('the settings that explore varies', () => {
  test(
    'plan variations stay within the given ranges and lists, ends included, and change nothing else',
    { tags: ['deep'] },
    () => {
      const all = drawPlans(BASE_PLANS.everything);
      const expectWithin = (values: readonly number[], min: number, max: number): void => {
        expect(Math.min(...values)).toBeGreaterThanOrEqual(min);
        expect(Math.max(...values)).toBeLessThanOrEqual(max);
      };
      expectWithin(
        all.map(({ nodes }) => nodes),
        1,
        9,
      );
      expectWithin(
        all.map(({ rate }) => rate),
        0.5,
        2000,
      );
      expectWithin(
        all.map(({ options }) => Number(options['electionTimeout'])),
        100,
        400,
      );
      expectWithin(
        all.map(({ nemesis }) => nemesis.length),
        1,
        9,
      );
      expect(new Set(all.map(({ nodes }) => nodes)).size).toBe(9);
      expect(new Set(all.map(({ keys }) => keys))).toEqual(new Set([1, 2, 100]));
      expect(new Set(all.map(({ options }) => options['snapshotEvery']))).toEqual(new Set([10, 50, 10000]));
      expect(new Set(all.map(({ options }) => options['preVote']))).toEqual(new Set([true, false]));
      expect(new Set(all.map(({ options }) => options['checkQuorum']))).toEqual(new Set([true]));
      expect(new Set(all.flatMap(({ nemesis }) => nemesis.map(({ fault }) => fault)))).toEqual(
        new Set(['partition', 'crash', 'pause']),
      );
      const marks = all.flatMap(({ nemesis }) =>
        nemesis.flatMap(({ timing }) => (timing.kind === 'mark' ? [timing.mark] : [])),
      );
      expect(new Set(marks)).toEqual(new Set(['leader', 'voted']));
      expect(all.some(({ ops }) => 'put' in ops)).toBe(false);
    },
  );

  test(
    'explore samples ranges log-uniformly, so 1 to 100 is as likely as 100 to 10,000',
    { tags: ['deep'] },
    () => {
      const rates = drawPlans(`${SMALL_PLAN}explore: { rate: { min: 1/s, max: 10000/s } }\n`, 2000).map(
        ({ rate }) => rate,
      );
      const lowRateCount = rates.filter((rate) => rate < 100).length;
      // Log-uniform sampling puts half of the rates below 100. The margin is seven standard deviations.
      expect(Math.abs(lowRateCount - 1000)).toBeLessThan(160);
    },
  );

  test(
    'by default, explore varies sizes, clients, rate, keys, faults and operations, but nothing that fails a correct system',
    { tags: ['deep'] },
    () => {
      const all = drawPlans(SMALL_PLAN);
      expect(new Set(all.map(({ nodes }) => nodes))).toEqual(new Set([3, 4, 5]));
      for (const part of ['clients', 'rate', 'keys', 'opTimeout', 'ops', 'nemesis'] as const)
        expect(countDistinct(all.map((one) => one[part])), part).toBeGreaterThan(3);
      expect(new Set(all.map(({ time }) => time))).toEqual(new Set([10_000]));
      expect(countDistinct(all.map(({ options }) => options))).toBe(1);
      const sim = catalogue.hosts['sim']!;
      const families = (sim.available ? sim.faults : []).filter(
        (name) => !['dns', 'flip', 'hold', 'move', 'quiet', 'stall', 'upgrade'].includes(name),
      );
      expect(new Set(all.flatMap(({ nemesis }) => nemesis.map(({ fault }) => fault)))).toEqual(
        new Set(families),
      );
      // A violation can be found only if the workload has both reads and writes.
      for (const { ops } of all) {
        expect(ops['get']).toBeGreaterThan(0);
        expect(Object.keys(ops).length).toBeGreaterThan(1);
      }
    },
  );

  test("a variation that explore generates keeps the plan's own faults unchanged", () => {
    const planFaults = planFrom(BASE_PLANS['its own faults']).nemesis;
    for (const { nemesis } of drawPlans(BASE_PLANS['its own faults'], 50))
      expect(nemesis).toEqual(planFaults);
  });

  test('explore.faults replaces the faults of the plan', () => {
    const text = `${BASE_PLANS['its own faults']}explore: { faults: [crash] }\n`;
    const all = drawPlans(text, 50).flatMap(({ nemesis }) => nemesis.map(({ fault }) => fault));
    expect(new Set(all)).toEqual(new Set(['crash']));
  });

  test('a plan is rejected if its own faults are invalid for some explored cluster size', () => {
    const text = `${BASE_PLANS['its own faults']}explore: { nodes: [2, 5] }\n`;
    expect(() => buildSpace(planFrom(text), catalogue)).toThrow(UnexplorableError);
  });

  test(
    'changing the explored range of one setting does not change the values sampled for the others',
    { tags: ['deep'] },
    () => {
      const a = drawPlans(SMALL_PLAN, 50);
      const b = drawPlans(`${SMALL_PLAN}explore: { keys: 7, clients: [1, 2] }\n`, 50);
      expect(b.map(({ rate, ops, nemesis }) => ({ rate, ops, nemesis }))).toEqual(
        a.map(({ rate, ops, nemesis }) => ({ rate, ops, nemesis })),
      );
    },
  );
});

describe('the required number of operations', () => {
  const okOps = (text: string, rate: number, time: number): number => {
    const space = buildSpace(planFrom(text), catalogue);
    return planForVariation(space, { ...drawVariation(space, 1), rate, time }, 1).require.okOps;
  };
  const text = `${SMALL_PLAN}require: { okOps: 400 }\nexplore: { dense: false }\n`; // the plan invokes 2000 operations

  test("explore scales the required number of successful operations with the load, up to the plan's own value", () => {
    expect(okOps(text, 200, 10_000)).toBe(400);
    expect(okOps(text, 50, 10_000)).toBe(100);
    expect(okOps(text, 50, 5_000)).toBe(50);
    expect(okOps(text, 2000, 10_000)).toBe(400);
    expect(okOps(text, 0.01, 1000)).toBe(1);
  });
});

test('explore never generates an operation type to which the plan gives no weight', () => {
  const functions = (text: string): string[] => Object.keys(buildSpace(planFrom(text), catalogue).ops).sort();
  expect(functions(SMALL_PLAN.replace('keys: 3', 'keys: 3, ops: { get: 2, put: 1 }'))).toEqual([
    'get',
    'put',
  ]);
  expect(functions(SMALL_PLAN)).toEqual(['append', 'cas', 'delete', 'get', 'put']);
});

test(
  'a plan that explore generates with compare-and-set also has an operation that writes',
  { tags: ['deep'] },
  () => {
    const space = buildSpace(planFrom(SMALL_PLAN), catalogue);
    const drawnWeights = Array.from({ length: 200 }, (_, seed) => drawVariation(space, seed).ops);
    const withCas = drawnWeights.filter((ops) => 'cas' in ops);
    expect(withCas.length).toBeGreaterThan(20);
    expect(withCas.filter((ops) => !('put' in ops || 'append' in ops))).toEqual([]);
  },
);

test.each([
  ['', { reorderDelay: { min: 10, max: 100 }, slowFileCalls: true }],
  [
    'sim: { reorderDelay: { min: 1ms, max: 2ms }, slowFileCalls: false }',
    { reorderDelay: { min: 1, max: 2 }, slowFileCalls: false },
  ],
])('the plan of a seed names the delays of the search, unless the plan has its own: %j', (sim, delays) => {
  const space = buildSpace(planFrom(`${SMALL_PLAN}${sim}\n`), catalogue);

  expect(roundTrip(planForVariation(space, drawVariation(space, 1), 1)).sim).toMatchObject(delays);
});

test('a plan with one node keeps it, unless `explore` has other sizes', () => {
  const single = SMALL_PLAN.replace('nodes: 3', 'nodes: 1');
  expect(buildSpace(planFrom(single), catalogue).nodes).toEqual([1]);
  expect(buildSpace(planFrom(`${single}explore: { nodes: [3] }\n`), catalogue).nodes).toEqual([3]);
});
