import { expect, test } from 'vitest';
import { formatProblems, stringifyPlan, type Plan } from '../../plan/index.ts';
import { resolvePlan } from '../../plan/resolve.ts';
import { roundAlone, totalTimeOf } from '../../plan/rounds.ts';
import type { JudgedSeed } from '../outcome.ts';
import { buildSpace } from '../space/space.ts';
import { freshCandidate } from '../strategy.ts';
import { catalogue as loaded } from '../workers/fixtures/plans.ts';
import { Budget } from './budget.ts';

const catalogue = { ...loaded, hosts: { ...loaded.hosts, lockstep: loaded.hosts['netns']! } };
const SERVER = `
system:
  nodes: 3
  command: server
  setup: initialize
  status: { http: 'GET :80/status', role: role, term: term }
  client: { program: client, operations: [get, put] }
host: lockstep
workload: { name: kv }
seed: 1
time: 10s`;

/** Draws seeds of a cluster that needs `overhead` steps to start and end, and 10 for each ms of load. */
function drawPlans({
  set = [] as string[],
  overhead = 100_000,
  preparationSteps = undefined as number | undefined,
  count = 12,
  election = undefined as number | undefined,
} = {}) {
  const resolved = resolvePlan(SERVER, 'p.yaml', { set }, catalogue);
  if ('problems' in resolved) throw new Error(formatProblems(resolved.problems));
  const built = buildSpace(resolved.plan, catalogue, 'lockstep');
  const space = { ...built, faults: { ...built.faults!, election }, whyInvalid: () => undefined };
  const budget = new Budget();
  return Array.from({ length: count }, (_, nth) => {
    const candidate = budget.complete(space, nth + 1, (one) => ({ candidate: freshCandidate(one, nth + 1) }));
    const { plan } = candidate;
    const steps = { starting: 0.7 * overhead, faults: 10 * totalTimeOf(plan), ending: 0.3 * overhead };
    budget.add(candidate, {
      cost: { steps, preparationSteps },
      findings: [],
      fromCopy: plan.fromCopy,
    } as unknown as JudgedSeed);
    return plan;
  });
}

const plans = drawPlans();
const entriesOfRounds = (some: Plan[]) =>
  some.flatMap(({ nemesis }) => nemesis.filter(({ timing }) => timing.round !== undefined));

test.each([100_000, 300_000])(
  'a start and an ending of %i steps take at most a quarter of a seed',
  (overhead) => {
    for (const plan of drawPlans({ overhead, count: 4 }).slice(1))
      expect(overhead / (overhead + 10 * totalTimeOf(plan))).toSatisfy(
        (share) => share > 0.1 && share <= 0.25,
      );
  },
);

test('a fixed time holds for all rounds together', () => {
  for (const plan of drawPlans({ set: ['explore.time=30s'], count: 4 })) {
    expect(plan.rounds!.length).toBeGreaterThan(1);
    expect(totalTimeOf(plan)).toSatisfy((time) => time > 29_000 && time <= 30_000);
  }
});

test('rounds have their own scenarios and loads, and faults from milliseconds to several seconds', () => {
  const rounds = plans.flatMap((plan) => plan.rounds!);
  expect(new Set(rounds.map(({ scenarios }) => scenarios![0])).size).toBeGreaterThan(4);
  expect(new Set(rounds.map(({ rate }) => rate)).size).toBeGreaterThan(rounds.length / 4);
  const lengths = entriesOfRounds(plans).flatMap(({ timing }) =>
    timing.kind === 'clock' ? timing.for.max : [],
  );
  expect(Math.min(...lengths)).toBeLessThan(10);
  expect(Math.max(...lengths)).toBeGreaterThan(3000);
});

test('seeds begin with a failover until one has been measured', () => {
  const [first] = entriesOfRounds(plans);
  expect(first).toMatchObject({ fault: 'partition', shape: 'isolate-leader', timing: { round: 1 } });
  const beginnings = (some: Plan[]) => some.map(({ rounds }) => rounds![0]!.scenarios![0]);
  expect(new Set(beginnings(plans))).toEqual(new Set(['failover']));
  expect(beginnings(drawPlans({ election: 900, count: 4 }))).not.toContain('failover');
});

test('a fault that excuses something is only in the last round', () => {
  const some = drawPlans({ set: ['explore.faults=[partition, flip, disk]'] });
  const excuses = (one: Plan['nemesis'][number]) =>
    one.fault === 'flip' || (one.fault === 'disk' && one.trouble !== 'slow');
  expect(some.flatMap((plan) => roundAlone(plan).nemesis).filter(excuses)).not.toEqual([]);
  expect(entriesOfRounds(some).length).toBeGreaterThan(20);
  expect(entriesOfRounds(some).filter(excuses)).toEqual([]);
});

test('a few seeds start from nothing, the sooner the less that costs, unless the plan decides', () => {
  const fromNothing = (some: Plan[]) =>
    some.filter(({ fromCopy }) => fromCopy !== true).map(({ seed }) => seed);
  const seeds = fromNothing(drawPlans({ overhead: 5000, count: 40 }));
  expect(seeds[0]).toBe(2);
  expect(fromNothing(drawPlans({ overhead: 5000, preparationSteps: 150_000 }))[0]).toBeGreaterThan(4);
  expect(seeds.length).toSatisfy((count) => count > 1 && count < 20);
  expect(fromNothing(drawPlans({ set: ['fromCopy=false'], count: 4 }))).toHaveLength(4);
});

test('each round of a stored plan is the round that ran', () => {
  for (const plan of drawPlans({ overhead: 33_333, count: 10 })) {
    const stored = resolvePlan(stringifyPlan(plan), 'p.yaml', {}, catalogue);
    if ('problems' in stored) throw new Error(formatProblems(stored.problems));
    expect([stored.plan.rounds, stored.plan.nemesis]).toEqual([plan.rounds, plan.nemesis]);
  }
});

test('the same measurements give the same seeds', () => {
  expect(drawPlans({ count: 3 })).toEqual(plans.slice(0, 3));
});
