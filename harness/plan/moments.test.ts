import { expect, test } from 'vitest';
import { loadCatalogue } from './index.ts';
import { resolvePlan } from './resolve.ts';
import { stringifyPlan } from './stringify.ts';

const loadedCatalogue = await loadCatalogue();
const netnsSupport = {
  available: true,
  faults: ['crash', 'partition', 'power-loss'],
  modes: ['stall'],
} as const;
const componentCatalogue = { ...loadedCatalogue, hosts: { ...loadedCatalogue.hosts, netns: netnsSupport } };

const resolveFaults = (faults: string, system = 'etcd', host = 'netns') =>
  resolvePlan(
    `{ system: { name: ${system} }, host: ${host}, workload: { name: kv }, ${faults} }`,
    'p.yaml',
    {},
    componentCatalogue,
  );

test.each([
  "nemesis: [{ fault: crash, on: { before: rename, file: '*.tmp', to: db, nth: 2, node: n2, following: ['sync a'] } }]",
  'nemesis: [{ fault: partition, on: { after: reply }, after: 5ms }]',
  'nemesis: [{ fault: crash, on: { after: role-change, to: leader }, until: 5s }]',
  'nemesis: [{ fault: crash, on: { during: action } }]',
  'startup: { forming: [{ fault: partition, target: n1, after: 0s }], preparing: [] }',
  "schedule: [{ fault: crash, at: 0s, on: { after: sync, file: '#.wal' }, for: 1s, nodes: [n1] }]",
])('the fault trigger %s is saved and read back unchanged', (faults) => {
  const resolved = resolveFaults(faults);
  if ('problems' in resolved) throw new Error(JSON.stringify(resolved.problems));
  for (const entry of resolved.plan.nemesis) expect(entry).toMatchObject({ target: 'trigger' });
  expect(resolvePlan(stringifyPlan(resolved.plan), 'p.yaml', {}, componentCatalogue)).toEqual({
    plan: resolved.plan,
  });
});

test.each([
  ['{ file: a }', 'needs `before`, `after`, `during` or `enter`'],
  ['{ before: sync, after: sync }', 'mutually exclusive'],
  ['{ before: fsync }', 'fsync'],
  ['{ before: reply }', 'reply'],
  ['{ after: reply, file: a }', 'takes no `file`'],
  ['{ before: sync, to: a }', 'takes no `to`'],
  ['{ before: sync, file: /var/a }', 'relative to the data folder'],
  ['{ before: sync, node: n9 }', 'no node `n9`'],
  ['{ before: sync, nth: 0 }', 'an integer from 1'],
  ["{ before: sync, following: ['write a'] }", 'other than write'],
  ['{ after: connect }', 'cannot stop a thread that uses a connection'],
  ['{ during: action, bytes: 9 }', 'takes no `bytes`'],
  ['{ after: role-change, to: laeder }', 'did you mean `leader`'],
  ['{ before: sync, files: a }', 'unknown field `files`'],
])('the fault trigger `on: %s` is rejected', (moment, message) => {
  expect(JSON.stringify(resolveFaults(`nemesis: [{ fault: crash, on: ${moment} }]`))).toMatch(
    new RegExp(`"problems".*${message}`),
  );
});

test('a host without disk faults accepts a fault trigger after a reply, but none on a file operation', () => {
  const on = (moment: string) =>
    resolveFaults(`nemesis: [{ fault: crash, on: ${moment} }]`, 'raft-kv', 'sim');
  expect(on('{ after: reply }')).toHaveProperty('plan');
  expect(on('{ after: sync }')).toMatchObject({
    problems: [{ message: 'host `sim` cannot see file operations' }],
  });
});

test('`privateLocalhost` is rejected on the host that cannot provide it', () => {
  expect(resolveFaults('privateLocalhost: true')).toHaveProperty('plan');
  expect(resolveFaults('privateLocalhost: true', 'raft-kv', 'sim')).toMatchObject({
    problems: [{ path: 'privateLocalhost' }],
  });
});

test('a plan that starts nodes from copied data is rejected on a host without disks', () => {
  expect(resolveFaults('fromCopy: true', 'raft-kv', 'sim')).toMatchObject({
    problems: [{ message: 'host `sim` cannot copy data folders' }],
  });
});

test.each([
  ['nemesis: [{ fault: crash, after: 3s, until: 2s }]', 'this fault never happens'],
  ['startup: { forming: [{ fault: crash, after: 1s }] }', 'cannot be injected before the workload begins'],
  [
    'startup: { forming: [{ fault: partition, on: { after: reply } }] }',
    'only for a mark or a network moment',
  ],
  ['startup: { preparing: [{ fault: partition, target: n9, after: 0s }] }', 'n9'],
  ['explore: { actions: [defrg] }', 'did you mean `defrag`'],
])('the fault timing %s is rejected', (fields, message) => {
  expect(JSON.stringify(resolveFaults(fields))).toMatch(new RegExp(`"problems".*${message}`));
});

test('`cpus` is refused on a host without the tracer, and selects lockstep if the plan names no host', () => {
  expect(resolveFaults('cpus: 2')).toMatchObject({
    problems: [{ message: 'host `netns` cannot set the number of processors' }],
  });
  const hosts = { ...componentCatalogue.hosts, lockstep: netnsSupport };
  const plan = '{ system: { name: etcd }, workload: { name: kv }, cpus: 2 }';
  expect(resolvePlan(plan, 'p.yaml', {}, { ...componentCatalogue, hosts })).toMatchObject({
    plan: { host: 'lockstep' },
  });
});
