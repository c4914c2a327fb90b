/** A branch keeps the run before its time, and draws the rest anew. */
import { expect, test } from 'vitest';
import { isClientOp, type Op } from '../../../history/op.ts';
import { addBranch } from '../../../nemesis/branching.ts';
import { findExecutable } from '../../../platform/os/executables.ts';
import { enableTracerReuse } from '../../../tracer/index.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';
import { loadCatalogue, resolvePlan, stringifyPlan, type Plan } from '../../plan/index.ts';
import { selectTrialRunner } from './trial/index.ts';

const componentCatalogue = await loadCatalogue();
const canTraceRedis =
  (await lockstepAvailability()).available &&
  findExecutable('redis-server', process.env['PATH'] ?? '') !== undefined;

const SIMULATED_PLAN = `
system: { name: raft-kv, nodes: 3 }
host: sim
workload: { name: kv, clients: 3, rate: 50/s }
nemesis: [{ fault: crash, target: one, every: { min: 300ms, max: 900ms }, for: 100ms }]
time: 3s
seed: 1`;
const TRACED_PLAN = `
system: { name: redis }
host: lockstep
holds: true
workload: { name: kv, clients: 3, rate: 100/s }
nemesis: [{ fault: power-loss, target: one, every: { min: 200ms, max: 500ms }, for: 20ms }]
time: 1500ms
seed: 2`;

function planOf(text: string): Plan {
  const resolved = resolvePlan(text, 'plan.yaml', {}, componentCatalogue);
  if ('plan' in resolved) return resolved.plan;
  throw new Error(JSON.stringify(resolved.problems));
}

const historyOf = async (plan: Plan): Promise<readonly Op[]> =>
  (await selectTrialRunner(plan).run(plan)).history;
const opsBetween = (history: readonly Op[], from: number, to = Infinity): readonly Op[] =>
  history.filter(({ time }) => time >= from * 1e6 && time < to * 1e6);
const faultStarts = (history: readonly Op[]): readonly number[] =>
  history.filter(({ f, type }) => f.endsWith('.start') && type === 'invoke').map(({ time }) => time);
const requestsOf = (history: readonly Op[]): readonly string[] =>
  history.filter((op) => isClientOp(op) && op.type === 'invoke').map(({ f, key }) => `${f} ${key}`);

async function expectBranches(plan: Plan, first: number, second: number): Promise<void> {
  const oneBranchPlan = addBranch(plan, { at: first, seed: 7 });
  const twoBranchPlan = addBranch(oneBranchPlan, { at: second, seed: 8 });
  const original = await historyOf(plan);
  const child = await historyOf(oneBranchPlan);
  const grandchild = await historyOf(twoBranchPlan);
  expect(faultStarts(opsBetween(original, 0, first))).not.toEqual([]);
  expect(opsBetween(child, 0, first)).toEqual(opsBetween(original, 0, first));
  expect(requestsOf(opsBetween(child, first)).slice(0, 10)).not.toEqual(
    requestsOf(opsBetween(original, first)).slice(0, 10),
  );
  expect(faultStarts(opsBetween(child, first))[0]).not.toBe(faultStarts(opsBetween(original, first))[0]);
  expect(opsBetween(grandchild, 0, second)).toEqual(opsBetween(child, 0, second));
  expect(grandchild).not.toEqual(child);
  expect(await historyOf(planOf(stringifyPlan(twoBranchPlan)))).toEqual(grandchild);
}

test('a branch of a simulated run repeats its prefix, continues with new random choices, and can be saved and branched again', () =>
  expectBranches(planOf(SIMULATED_PLAN), 1200.5, 2000));

test.runIf(canTraceRedis)(
  'a branch of a deterministic run of real programs repeats its prefix, makes new random choices, and can be saved and rebranched',
  { tags: ['deep'] },
  () => {
    const release = enableTracerReuse();
    return expectBranches(planOf(TRACED_PLAN), 700.5, 1100).finally(release);
  },
);

test('a run that branches from another with `faults: false` starts no fault after the branch point', async () => {
  const plan = planOf(SIMULATED_PLAN);
  const original = await historyOf(plan);
  const calm = await historyOf(addBranch(plan, { at: 1200, seed: 7, faults: false }));
  expect(faultStarts(opsBetween(original, 1200))).not.toEqual([]);
  expect(faultStarts(calm)).toEqual(faultStarts(opsBetween(original, 0, 1200)));
});

test('a plan whose branch points for reseeding the run are not in time order is rejected', () => {
  expect(() => planOf(`${SIMULATED_PLAN}\nbranches: [{ at: 2s, seed: 1 }, { at: 1s, seed: 1 }]`)).toThrow(
    /in order of time/,
  );
});
