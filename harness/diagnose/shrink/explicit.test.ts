/**
 * Tests that a simulated run with generated operations repeats if the same operations are listed explicitly.
 *
 * @module-tag deep
 */
import { expect, test } from 'vitest';
import { isClientOp, type Op } from '../../../history/op.ts';
import { loadCatalogue, stringifyPlan, type Plan } from '../../plan/index.ts';
import { resolvePlan } from '../../plan/resolve.ts';
import { simulate } from '../../run/plan/run-in-memory.ts';
import { explicitPlan, isExplicit } from './explicit.ts';

const componentCatalogue = await loadCatalogue();

function planOf(text: string): Plan {
  const resolved = resolvePlan(text, 'p.yaml', {}, componentCatalogue);
  if ('problems' in resolved) throw new Error(JSON.stringify(resolved.problems));
  return resolved.plan;
}

const randomPlan = (seed: number, nemesis: string): Plan =>
  planOf(`name: drawn
system: { name: raft-kv, nodes: 3 }
host: sim
workload: { name: kv, clients: 4, rate: 60/s, keys: 3, opTimeout: 300ms }
nemesis: [${nemesis}]
time: 5s
seed: ${seed}
require: { okOps: 1 }
`);

const clientOps = (history: readonly Op[]) =>
  history
    .filter(isClientOp)
    .map(({ time, process, type, f, key, value }) => ({ time, process, type, f, key, value }));

const expectExplicitPlanMatches = async (nemesis: string): Promise<number> => {
  let renumbered = 0;
  for (const seed of [1, 2, 3]) {
    const plan = randomPlan(seed, nemesis);
    const run = await simulate(plan);
    const explicit = explicitPlan({ plan, run });
    expect(isExplicit(explicit)).toBe(true);
    const before = clientOps(run.history);
    const after = clientOps((await simulate(explicit)).history);
    expect(after.map(({ time: _, ...op }) => op)).toEqual(before.map(({ time: _, ...op }) => op));
    // Allow a small difference: listed times are whole nanoseconds, and generated times are not.
    for (const [index, { time }] of after.entries()) {
      expect(Math.abs(time - before[index]!.time)).toBeLessThan(1000);
    }
    renumbered += before.filter(({ type }) => type === 'info').length;
  }
  return renumbered;
};

test.each([
  [
    'on a timer, aimed at the leader',
    '{ fault: partition, shape: isolate-leader, every: 1500ms, for: 600ms }',
  ],
  ['that overlap', '{ fault: pause, every: 1200ms, for: 400ms }, { fault: crash, every: 900ms, for: 100ms }'],
])(
  "a plan that lists a run's operations and its faults %s repeats the same operations, results and times",
  async (_, nemesis) => {
    // Some clients must have continued under new process numbers, to test that they are still recognized.
    expect(await expectExplicitPlanMatches(nemesis)).toBeGreaterThan(0);
  },
);

test("a plan that lists a run's operations and faults repeats faults that were triggered by a coverage mark", () =>
  expectExplicitPlanMatches('{ fault: crash, target: trigger, on: leader, every: 1s, for: 100ms }'));

test("a plan that lists a run's operations and faults round-trips through a file", async () => {
  const plan = randomPlan(1, '{ fault: partition, every: 1s, for: 500ms }');
  const explicit = explicitPlan({ plan, run: await simulate(plan) });
  // `rate` and `ops` have no effect on listed operations, so they are not saved and come back as defaults.
  const { rate, ops } = planOf('system: { name: raft-kv }\nworkload: { name: kv }\n').workload;
  expect(planOf(stringifyPlan(explicit))).toEqual({
    ...explicit,
    workload: { ...explicit.workload, rate, ops },
  });
});

test('shrinking leaves a workload with watch streams randomly generated, because a plan cannot list such operations', async () => {
  const plan = randomPlan(1, '{ fault: pause, every: 2s, for: 200ms }');
  const run = await simulate(plan);
  const history = run.history.map((op) => (op.key === 'k2' ? { ...op, key: 's1' } : op));
  const explicit = explicitPlan({ plan, run: { ...run, history } });
  expect(explicit.workload).toEqual(plan.workload);
  expect(explicit.schedule).not.toHaveLength(0);
});

test.each([
  ['calm.began calm.ended final-reads', 'loaded'],
  ['calm.began final-reads', 'idle'],
  ['calm.began calm final-reads', 'idle'],
  ['calm.began final-reads calm', 'loaded'],
])(
  'after the marks %s, a plan that lists everything has only a last calm period, which is %s',
  (marks, calm) => {
    const plan = { ...randomPlan(1, ''), calm: 'loaded', calmPeriods: [{ at: 1, kind: 'idle' }] } as const;
    const history = marks.split(' ').map((f) => ({ process: 'runner', type: 'info', f, value: 'idle' }));
    const run = { history, schedule: [] } as unknown as Parameters<typeof explicitPlan>[0]['run'];
    expect(explicitPlan({ plan, run })).toMatchObject({ calm, calmPeriods: undefined });
  },
);

test('operations that ran after `time`, as while a procedure finishes, are within the plan that lists them', async () => {
  const plan = randomPlan(1, '{ fault: pause, every: 1s, for: 200ms }');
  const explicit = explicitPlan({ plan: { ...plan, time: 4000 }, run: await simulate(plan) });
  expect(planOf(stringifyPlan(explicit)).workload.operations!.at(-1)!.at).toBeGreaterThan(4500);
  expect(explicit.schedule!.at(-1)!.until).toBeLessThanOrEqual(4000);
});
