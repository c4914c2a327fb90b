/**
 * Tests status polling during a run: the violations that it reveals, and that it does not otherwise affect the run.
 *
 * @module-tag deep
 */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { Op } from '../../../../history/op.ts';
import { loadCatalogue, loadPlan, type Plan } from '../../../plan/index.ts';
import { resolvePlan } from '../../../plan/resolve.ts';
import { simulate } from '../run-in-memory.ts';
import { POLL_INTERVAL_MS } from './statuses.ts';

const componentCatalogue = await loadCatalogue();
const PLAN = `
name: asked
system: { name: raft-kv, nodes: 5, options: { snapshotEvery: 50 } }
host: sim
workload: { name: kv, clients: 5, rate: 100/s, keys: 3 }
nemesis:
  - { fault: partition, shape: majorities-ring, every: 2s, for: 1s }
  - { fault: pause, target: leader, every: 1500ms, for: 700ms }
  - { fault: crash, target: minority, every: 2500ms, for: 500ms }
time: 6s
seed: 1
`;

function planOf(...set: string[]): Plan {
  const resolved = resolvePlan(PLAN, 'plan.yaml', { set }, componentCatalogue);
  if ('plan' in resolved) return resolved.plan;
  throw new Error(JSON.stringify(resolved.problems));
}

const isStatusPoll = ({ f }: Op): boolean => f === 'node.status';
const BOTH_CHECKS_OVERRIDE = 'checks=[linearizable, invariants]';

test('sampling node statuses changes nothing in a run except the status ops', async () => {
  for (const seed of [1, 2, 3]) {
    const runWithoutChecks = await simulate(planOf(`seed=${seed}`, 'checks=[linearizable]'));
    const runWithChecks = await simulate(planOf(`seed=${seed}`, BOTH_CHECKS_OVERRIDE));
    expect(runWithoutChecks.history.filter(isStatusPoll)).toEqual([]);
    const rest = runWithChecks.history
      .filter((op) => !isStatusPoll(op))
      .map((op, index) => ({ ...op, index }));
    expect(rest).toEqual(runWithoutChecks.history);
    expect(runWithChecks.schedule).toEqual(runWithoutChecks.schedule);
    expect(runWithChecks.marks).toEqual(runWithoutChecks.marks);
  }
});

test('every node is sampled during and after the run, except while paused or down', async () => {
  const { history, virtual } = await simulate(planOf(BOTH_CHECKS_OVERRIDE));
  const looks = history.filter(isStatusPoll);
  const rounds = new Map<number, Op[]>();
  for (const look of looks) rounds.set(look.time, [...(rounds.get(look.time) ?? []), look]);
  for (const round of rounds.values())
    expect(round.map(({ node }) => node)).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
  const times = [...rounds.keys()].map((ns) => ns / 1e6);
  expect(times.length).toBeGreaterThan(virtual / POLL_INTERVAL_MS - 2);
  for (const [at, time] of times.slice(1, -1).entries()) expect(time - times[at]!).toBe(POLL_INTERVAL_MS);
  const finalReads = history.findIndex(({ f }) => f === 'final-reads');
  expect(history.findLastIndex(isStatusPoll)).toBeGreaterThan(
    history.findLastIndex(({ process }) => typeof process === 'number'),
  );
  expect(history.findLastIndex(isStatusPoll)).toBeGreaterThan(finalReads);
  const states = new Map<string, Set<boolean>>();
  for (const { value } of looks) {
    const { state, role } = value as { state: string; role?: string };
    states.set(state, (states.get(state) ?? new Set()).add(role !== undefined));
  }
  expect(Object.fromEntries([...states].map(([state, said]) => [state, [...said]]))).toEqual({
    up: [true],
    paused: [false],
    down: [false],
  });
});

test('a correct system violates no invariant', async () => {
  for (let seed = 1; seed <= 8; seed++) {
    const { checks } = await simulate(planOf(`seed=${seed}`, BOTH_CHECKS_OVERRIDE));
    const invariants = checks.find(({ checker }) => checker === 'invariants');
    expect(invariants?.verdict, JSON.stringify(invariants)).toBe('valid');
  }
});

test('a violated invariant ends the run before any client observes an anomaly', async () => {
  const file = fileURLToPath(
    new URL('../../../../plans/bugs/raft-kv/two-leaders-one-term.yaml', import.meta.url),
  );
  const loaded = loadPlan(file, { host: 'sim', seed: 1, set: [BOTH_CHECKS_OVERRIDE] }, componentCatalogue);
  if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
  const { verdict, onlineViolation, checks, history, virtual } = await simulate(loaded.plan);
  expect(verdict).toBe('invalid');
  expect(onlineViolation?.checker).toBe('invariants');
  expect(onlineViolation?.description).toMatch(/^one-leader-a-term: n\d and n\d both led term \d+$/);
  expect(isStatusPoll(history[onlineViolation!.index]!)).toBe(true);
  expect(virtual).toBeLessThan(loaded.plan.time);
  expect(checks.slice(0, 2).map(({ checker, verdict }) => [checker, verdict])).toEqual([
    ['linearizable', 'valid'],
    ['invariants', 'invalid'],
  ]);
});

/**
 * Each invariant finds a seeded bug with no other check enabled. GFS's `one-primary-a-version` is tested separately.
 */
test.each([
  ['one-leader-a-term', 'raft-kv/two-leaders-one-term'],
  ['logs-match', 'raft-kv/no-prev-check'],
  ['committed-entries-survive', 'raft-kv/vote-ignores-log'],
  ['one-primary-an-epoch', 'primary-backup/no-test-and-set'],
  ['states-agree', 'primary-backup/state-transfer-loses-tail'],
  ['one-lease-at-a-time', 'gfs/overlapping-leases'],
  ['replicas-equal', 'gfs/secondaries-unordered'],
  ['committed-mutations-survive', 'gfs/ack-before-secondaries'],
])('the invariant %s is the only check that fails with the seeded bug %s', async (invariant, bug) => {
  const file = fileURLToPath(new URL(`../../../../plans/bugs/${bug}.yaml`, import.meta.url));
  const loaded = loadPlan(file, { host: 'sim', set: ['checks=[invariants]'] }, componentCatalogue);
  if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
  const { onlineViolation, history } = await simulate(loaded.plan);
  expect(onlineViolation).toMatchObject({ checker: 'invariants' });
  expect(onlineViolation!.description.split(':')[0]).toBe(invariant);
  expect(isStatusPoll(history[onlineViolation!.index]!)).toBe(true);
});
