import { expect, test } from 'vitest';
import { formatProblems, loadCatalogue, stringifyPlan, type Plan } from './index.ts';
import { resolvePlan } from './resolve.ts';
import { roundAlone, totalTimeOf, withOnlyRounds } from './rounds.ts';

const catalogue = await loadCatalogue();

function resolve(text: string): Plan {
  const resolved = resolvePlan(text, 'p.yaml', {}, catalogue);
  if ('problems' in resolved) throw new Error(formatProblems(resolved.problems));
  return resolved.plan;
}

const PLAN = `system: { name: raft-kv, nodes: 3 }
workload: { name: kv, rate: 20/s }
host: sim
seed: 1
time: 10s
rounds: [{ time: 300ms, rate: 80/s }, { time: 6s }]
nemesis:
  - { fault: pause, every: 100ms, for: 40ms, round: 1 }
  - { fault: partition, every: 4s, for: 3s, round: 2 }
  - { fault: crash, every: 4s, for: 1s }
`;
const plan = resolve(PLAN);
const faultsOf = ({ nemesis }: Plan) => nemesis.map(({ fault, timing }) => [fault, timing.round]);

test('a plan with rounds is stored and read without change', () => {
  expect(totalTimeOf(plan)).toBe(16_300);
  expect(resolve(stringifyPlan(plan))).toEqual(plan);
});

test.each([
  [1, 'pause', 300, 80],
  [2, 'partition', 6000, 20],
  [undefined, 'crash', 10_000, 20],
])('round %s alone has only its own faults, time and rate', (nth, fault, time, rate) => {
  const alone = roundAlone(plan, nth);
  expect(alone).toMatchObject({ time, workload: { rate } });
  expect(alone.rounds).toBeUndefined();
  expect(faultsOf(alone)).toEqual([[fault, undefined]]);
});

test('a round keeps its faults and its random choices when an earlier one is removed', () => {
  const shorter = withOnlyRounds(plan, [2]);
  expect(faultsOf(shorter)).toEqual([
    ['partition', 1],
    ['crash', undefined],
  ]);
  expect(roundAlone(shorter, 1)).toEqual(roundAlone(plan, 2));
  expect(roundAlone(plan, 1).seeds).not.toEqual(roundAlone(plan, 2).seeds);
});

test.each([
  ['round: 2', 'round: 3', 'a round from 1 to 2'],
  [/^rounds:.*/m, '', 'no `round` in a plan without `rounds`'],
  ['every: 100ms', 'after: 2s, every: 100ms', '300ms'],
])('replacing %s with "%s" is refused', (from, to, message) => {
  expect(() => resolve(PLAN.replace(from, to))).toThrow(message);
});
