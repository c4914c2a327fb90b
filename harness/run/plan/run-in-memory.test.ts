/**
 * End-to-end tests of simulated runs: determinism, detection of violations, and stuck systems.
 *
 * @module-tag deep
 */
import { queryObjects } from 'node:v8';
import { expect, test } from 'vitest';
import { SimHost } from '../../hosts/javascript/sim/index.ts';
import { loadCatalogue, type Plan } from '../../plan/index.ts';
import { resolvePlan } from '../../plan/resolve.ts';
import { simulate } from './run-in-memory.ts';

const componentCatalogue = await loadCatalogue();
const PLAN = `
name: simulated
system: { name: raft-kv, nodes: 5 }
host: sim
workload: { name: kv, clients: 5, rate: 100/s, keys: 3 }
nemesis:
  - { fault: partition, shape: majorities-ring, every: 2s, for: 1s }
  - { fault: pause, target: leader, every: 1500ms, for: 700ms }
  - { fault: crash, target: minority, every: 2500ms, for: 500ms }
time: 5s
seed: 1
require: { okOps: 100 }
`;

function resolveTestPlan(...set: string[]): Plan {
  const resolved = resolvePlan(PLAN, 'plan.yaml', { set }, componentCatalogue);
  if ('plan' in resolved) return resolved.plan;
  throw new Error(JSON.stringify(resolved.problems));
}

const formatJsonLines = (ops: readonly unknown[]): string => ops.map((op) => JSON.stringify(op)).join('\n');

test('the same plan and seed give the same run, and another seed a different one', async () => {
  const first = await simulate(resolveTestPlan());
  const rerun = await simulate(resolveTestPlan());
  const other = await simulate(resolveTestPlan('seed=2'));
  expect(formatJsonLines(rerun.history)).toBe(formatJsonLines(first.history));
  expect(rerun.schedule).toEqual(first.schedule);
  expect(rerun.marks).toEqual(first.marks);
  expect(formatJsonLines(other.history)).not.toBe(formatJsonLines(first.history));
});

test('a run that never reaches a required coverage mark is garbage-collected afterwards', async () => {
  const runs = 12;
  const before = queryObjects(SimHost, { format: 'count' });
  for (let seed = 1; seed <= runs; seed++)
    expect((await simulate(resolveTestPlan(`seed=${seed}`, 'require.marks=[lease-read]'))).verdict).toBe(
      'unknown',
    );
  // The JIT compiler may still reference the last few hosts.
  expect(queryObjects(SimHost, { format: 'count' }) - before).toBeLessThan(runs);
});

test('a correct system is valid under all faults', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const { verdict, checks, schedule } = await simulate(resolveTestPlan(`seed=${seed}`));
    expect(verdict, JSON.stringify(checks)).toBe('valid');
    expect(schedule.length).toBeGreaterThan(3);
  }
});

test('a fault on the moment `after: reply` starts at the virtual time of the reply', async () => {
  const { history } = await simulate(
    resolveTestPlan('nemesis=[{ fault: crash, on: { after: reply, nth: 3 }, every: 1s, for: 100ms }]'),
  );
  const starts = history.filter(({ f, type }) => f === 'crash.start' && type === 'invoke');
  expect(starts.length).toBeGreaterThan(1);
  for (const { time, value } of starts) {
    const { trigger } = value as { trigger: string };
    expect(history).toContainEqual(expect.objectContaining({ type: 'ok', time, node: trigger }));
  }
});

test('changing only the network seed leaves the operations and the faults unchanged', async () => {
  const quiet = 'nemesis=[{ fault: crash, target: n2, every: 2s, for: 500ms }]';
  const one = await simulate(resolveTestPlan(quiet));
  const other = await simulate(resolveTestPlan(quiet, 'seeds.network=7'));
  const requestsOf = ({ history }: typeof one): unknown[] =>
    history.flatMap(({ type, f, key, process }) =>
      type === 'invoke' && typeof process === 'number' ? [[f, key]] : [],
    );
  const common = Math.min(requestsOf(one).length, requestsOf(other).length, 300);
  expect(requestsOf(other).slice(0, common)).toEqual(requestsOf(one).slice(0, common));
  expect(other.schedule).toEqual(one.schedule);
  expect(formatJsonLines(other.history)).not.toBe(formatJsonLines(one.history));
});

test('a simulation finds a seeded bug, and ends at the violation', async () => {
  const found: boolean[] = [];
  for (let seed = 1; seed <= 20 && !found.includes(true); seed++) {
    const { verdict, onlineViolation } = await simulate(
      resolveTestPlan(`seed=${seed}`, 'system.bugs=[ack-before-commit]', 'time=20s'),
    );
    found.push(verdict === 'invalid' && onlineViolation !== undefined);
  }
  expect(found).toContain(true);
});

test('membership actions add and remove nodes, and are rejected for a system without them', async () => {
  const change = (run: string): string => `{ fault: do, run: ${run}, target: one, every: 300ms }`;
  const members = `nemesis=[${change('add-member')}, ${change('remove-member')}]`;
  const { verdict, checks, history } = await simulate(resolveTestPlan('system.options.members=3', members));
  expect(verdict, JSON.stringify(checks)).toBe('valid');
  const answers = history.map(({ value }) => JSON.stringify(value) ?? '');
  for (const done of ['"added"', '"removed"', 'is a member already'])
    expect(answers.some((answer) => answer.includes(done))).toBe(true);
  expect(() =>
    resolveTestPlan('system={ name: gfs, nodes: 4 }', 'workload={ name: gfs-file }', members),
  ).toThrow('this system has no actions');
});

test('the final reads detect diverged replicas when they are repeated after the replicas have settled', async () => {
  const regions = (bugs: string): string[] => [
    `system={ name: gfs, nodes: 4, options: { mode: relaxed, chunkSize: 1024 }, bugs: [${bugs}] }`,
    'workload={ name: gfs-file, clients: 20, rate: 300/s, keys: 24, ops: { write: 1, read: 1 } }',
    'nemesis=[{ fault: packet, links: nodes, reorder: 20%, always: true }]',
    'checks=[gfs-regions]',
  ];
  const broken = await simulate(resolveTestPlan(...regions('secondaries-unordered')));
  expect(broken.checks.find(({ checker }) => checker === 'gfs-regions')!.verdict).toBe('invalid');
  const { verdict, checks } = await simulate(resolveTestPlan(...regions('')));
  expect(verdict, JSON.stringify(checks)).toBe('valid');
});
