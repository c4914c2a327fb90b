/**
 * Procedures, `started` and operations for a role, on a simulated program.
 *
 * @module-tag deep
 */
import { copyFileSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import type { Op } from '../../../../history/op.ts';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';
import { applyNemesisOp, bandFaults } from '../../../views/tui/dashboard/fault-views.ts';
import { faultlineIn, type CommandResult } from '../../testing/in-process.ts';

const folder = temporaryFolder('faultline-procedures-');
const faultline = (...args: string[]): Promise<CommandResult> => faultlineIn(folder, ...args);
const outcome = ({ exitCode, stdout, stderr }: CommandResult) => [
  exitCode,
  (stdout + stderr).replaceAll(/\s+/g, ' '),
];
const save = (file: string, text: string): void => writeFileSync(join(folder, file), text);
const read = (file: string): string => readFileSync(join(folder, file), 'utf8');

const PLAN = `system:
  nodes: 2
  command: node mirror.mjs {ip} {node}
  status: { http: 'GET :8080/status', role: role }
  leader: primary
  actions:
    stop: { http: 'POST :8080/stop' }
    take: { http: 'POST :8080/take/{source}' }
    serve: { http: 'POST :8080/serve' }
  changesMembers: { stop: false, take: false, serve: false }
  client:
    http: 8080
    get: { do: 'GET /kv/{key}', to: leader, ok: { 200: text, 404: null } }
    put: { do: 'PUT /kv/{key}/{value}', to: leader, ok: 200 }
    refused: 503
workload: { name: kv, clients: 2, keys: 2 }
nemesis: [{ fault: ./move.ts, every: 1s }]
explore: { faults: [partition] }
time: 3s
host: sim
seed: 1`;

/** `copy` is the statement that copies the data. */
const move = (
  copy: string,
): string => `export default async function ({ nodes, status, act, inject, sleep }: any) {
  const [old, next] = (await status('n1')).role === 'primary' ? nodes : [...nodes].reverse();
  const take = () => act('take', next, { source: old }).then(() => true, () => false);
  await act('stop', old);
  ${copy}
  await act('serve', next);
}`;

beforeAll(() => {
  copyFileSync(new URL('fixtures/mirror.mjs', import.meta.url), join(folder, 'mirror.mjs'));
  save('plan.yaml', PLAN);
});

test('a search breaks a procedure that ignores a failed step, names that step, and keeps the procedure whole', async () => {
  save('move.ts', move('await take();'));
  expect((await faultline('run', 'plan.yaml')).exitCode).toBe(0);
  expect(outcome(await faultline('replay', 'results/latest'))).toEqual([
    0,
    expect.stringContaining('identical'),
  ]);

  expect(outcome(await faultline('explore', 'plan.yaml', '--seeds', '20', '--jobs', '1'))).toEqual([
    1,
    expect.stringMatching(
      /hit\s+the\s+procedure\s+move\s+in\s+its\s+step\s+`take\s+on\s+n\d`,\s+which\s+failed/,
    ),
  ]);
  expect(read('results/latest/plan.yaml')).toContain('move.ts');
}, 180_000);

test('the terminal, the report and the dashboard show the steps under the name of the procedure', async () => {
  save('move.ts', move('await take();'));
  expect((await faultline('run', 'plan.yaml', '--verbose')).stdout).toMatch(/move: .*take on n2/);
  await faultline('report', 'results/latest');
  expect(read('results/latest/report.html')).toContain('(step of move)');

  const ops = read('results/latest/history.jsonl').trim().split('\n');
  const faults = ops.map((line) => JSON.parse(line) as Op).reduce(applyNemesisOp, []);
  expect(bandFaults(faults, 0).map(({ text }) => text)).toContain('take on n2');
});

test('a search adds faults of its own to an action that has a trigger', async () => {
  const action = 'nemesis: [{ fault: do, run: serve, target: n1, on: { after: reply }, every: 1s }]';
  save('kept.yaml', PLAN.replace(/^nemesis.*\n.*/m, action));
  // The action changes nothing, and only a crash loses data.
  expect((await faultline('run', 'kept.yaml')).exitCode).toBe(0);
  const search = await faultline('explore', 'kept.yaml', '--seeds', '20', '--jobs', '1', '--no-shrink');
  expect(search.exitCode).toBe(1);
}, 180_000);

test('`shrink` drops the runs of a procedure that are not needed', async () => {
  save('move.ts', move('await take();'));
  const runs = ['1s', '2s', '2500ms'].map((at) => `{ at: ${at}, fault: ./move.ts }`);
  const schedule = `schedule: [{ at: 0s, for: 1500ms, fault: partition, links: [n1>n2] }, ${runs.join(', ')}]`;
  save('many.yaml', `${PLAN.replace(/^nemesis.*/m, schedule)}\nonViolation: continue`);
  expect((await faultline('run', 'many.yaml')).exitCode).toBe(1);
  const { stdout, stderr } = await faultline('shrink', 'results/latest');
  expect(stdout.match(/▼ procedure move/g), stdout + stderr).toHaveLength(1);
}, 180_000);

test('a replay in real time finds the procedure after the project has moved', async () => {
  const before = join(folder, 'before');
  const after = join(folder, 'after');
  mkdirSync(before);
  save('before/brief.mjs', "export default ({ inject }) => inject({ fault: 'pause', target: 'n1' });");
  const plan = `system: raft-kv
workload: { name: kv, rate: 20/s }
nemesis: [{ fault: ./brief.mjs, after: 100ms, every: 1h }]
time: 1s
host: process`;
  save('before/plan.yaml', plan);
  await faultlineIn(before, 'run', 'plan.yaml');
  renameSync(before, after);
  expect((await faultlineIn(after, 'replay', 'results/latest')).stdout).toContain('brief: pause n1');
}, 180_000);

test('a fault that was already active is said to have hit the procedure', async () => {
  save('move.ts', move('await take();'));
  const schedule =
    'schedule: [{ at: 0s, for: 2s, fault: partition, links: [n1>n2] }, { at: 1s, fault: ./move.ts }]';
  save('early.yaml', PLAN.replace(/^nemesis.*/m, schedule));
  expect(outcome(await faultline('run', 'early.yaml'))).toEqual([
    1,
    expect.stringMatching(/\(n1 ↛ n2\);\s+that\s+hit\s+the\s+procedure\s+move/),
  ]);
});

test('a search of a correct procedure passes, and says which steps it has interrupted', async () => {
  save('move.ts', move('while (!(await take())) await sleep(10);'));
  const search = (seeds: string, ...more: string[]) =>
    faultline('explore', 'plan.yaml', '--seeds', seeds, '--jobs', '1', ...more);
  expect(outcome(await search('15'))).toEqual([
    0,
    expect.stringContaining(
      '3 steps of move interrupted: stop (partition) · take (partition) · serve (partition)',
    ),
  ]);
  expect(outcome(await search('1', '--set', 'explore.faults=[]'))).toEqual([
    0,
    expect.stringContaining('no seed interrupted these steps: stop of move, take of move, serve of move'),
  ]);
}, 180_000);

test.each([
  [
    "await inject({ fault: 'pause', targt: old });",
    /unknown field `targt`; did you mean `target`\? \(\S*move.ts:5\)/,
  ],
  ["await inject({ fault: 'crash', victim: old });", /expected one of fault, target, among, for, nodes \(/],
  ["await inject({ fault: 'pause', target: 'n7' });", /no node `n7`/],
  ["await act('take', next).catch(() => {});", /take gets no value for \{source\}; .* \(\S*move.ts:5\)/],
  [
    'for (;;) await sleep(500);',
    /move had not ended 15 s after the other faults were healed \(\S*move.ts:5\)/,
  ],
])('`%s` makes the run unknown, although no node serves afterwards', async (statement, message) => {
  save('move.ts', move(statement));
  expect(outcome(await faultline('run', 'plan.yaml'))).toEqual([2, expect.stringMatching(message)]);
});

test('an operation goes to the node with its role', async () => {
  const run = await faultline(
    'run',
    'plan.yaml',
    '--set',
    'nemesis=[]',
    '--set',
    'workload.route=any',
    '--verbose',
  );
  expect(outcome(run)).toEqual([0, expect.stringMatching(/\d+ ok, 0 fail, 0 unknown/)]);
});

test('`started` runs after every start, at first as soon as `prepare` has taken its value', async () => {
  save(
    'sealed.yaml',
    `extends: ./plan.yaml
system:
  command: node mirror.mjs {ip} {node} sealed
  prepare: [{ http: 'GET :8080/key', take: { word: text } }, { http: 'PUT :8080/kv/warm/1', within: 1s }]
  started: { http: 'POST :8080/unseal/{word}' }
workload: { operations: [{ at: 10ms, client: 0, f: get, key: k1 }, { at: 2s, client: 0, f: put, key: k1, value: '1' }] }
nemesis:
  - { fault: crash, target: all, after: 500ms, for: 100ms, every: 1h }
  - { fault: pause, target: n1, after: 610ms, for: 500ms, every: 1h }`,
  );
  expect(outcome(await faultline('run', 'sealed.yaml', '--verbose'))).toEqual([
    0,
    expect.stringMatching(/\d+ ok, 0 fail, 0 unknown/),
  ]);
});

test('after a flip on all nodes, a cluster may halt', async () => {
  const flip = 'nemesis=[{ fault: flip, target: all, after: 1s, every: 1h }]';
  const run = await faultline(
    'run',
    'raft-kv',
    '--host',
    'sim',
    '--seed',
    '1',
    '--time',
    '3s',
    '--set',
    flip,
  );
  expect(outcome(run)).toEqual([0, expect.stringContaining('not checked: recovery')]);
});
