/** Searches and runs of systems from `defineSystem`, with the mistakes that their authors make. */
import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { faultlineIn } from '../testing/in-process.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const folder = temporaryFolder('protocols');
mkdirSync(join(folder, 'node_modules'));
symlinkSync(root, join(folder, 'node_modules/faultline'));
copyFileSync(join(root, 'systems/define/fixtures/raft.mjs'), join(folder, 'raft.mjs'));

async function faultline(command: string, system: object, fields: object, ...options: string[]) {
  const plan = {
    host: 'sim',
    system,
    workload: { name: 'kv', clients: 4, rate: '30/s' },
    time: '2s',
    seed: 1,
    ...fields,
  };
  writeFileSync(join(folder, 'plan.yaml'), JSON.stringify(plan));
  const { exitCode, stdout, stderr } = await faultlineIn(folder, command, 'plan.yaml', ...options);
  return [exitCode, stdout + stderr];
}

const searchRaft = (system: object, seeds: number) =>
  faultline(
    'explore',
    { name: './raft.mjs', ...system },
    { time: '5s' },
    `--seeds=${seeds}`,
    '--jobs=1',
    '--no-shrink',
  );

test(
  'a correct Raft passes, is crashed after its messages, and learns which fields it lacks',
  { tags: ['deep'] },
  async () => {
    expect(await searchRaft({}, 25)).toEqual([
      0,
      expect.stringMatching(/lacks `applied`.*interrupted: .*requestVote_ok/s),
    ]);
  },
);

test('the rules find a forgotten vote', { tags: ['deep'] }, async () => {
  expect(await searchRaft({ bugs: ['vote-not-restored'] }, 100)).toEqual([
    1,
    expect.stringContaining('one-vote-a-term'),
  ]);
});

test('faults and seeds are fitted to slow elections', { tags: ['deep'] }, async () => {
  expect((await searchRaft({ options: { election: '2s' } }, 8))[1]).toMatch(
    /faults scaled by [48] · seeds of .*20/,
  );
});

const KV = 'get: ({ key }) => data.get(key), put: ({ key, value }) => data.set(key, value)';
const FAILING_CALL = `const beat = () => data.missing.term; setInterval(() => call('n1', beat).catch(() => {}), 100); return { calls: { beat }, operations: { ${KV} } };`;
const TAKE = `const take = async () => { const next = ((await storage.get('n')) ?? 0) + 1; await storage.set('n', next); return next; }; return { operations: { generate: take } };`;
let count = 0;

test.each<[string, string, object, number, string]>([
  ['a TypeError in a call', FAILING_CALL, {}, 2, 'beat() threw TypeError'],
  [
    'the same on processes',
    FAILING_CALL,
    { host: 'process', require: { okOps: 1 }, workload: { name: 'kv', opTimeout: '30s' } },
    2,
    'beat() threw TypeError',
  ],
  [
    'a misspelled operation',
    `return { operations: { ${KV}, compareAndSet() {} } };`,
    {},
    0,
    'no client invokes compareAndSet()',
  ],
  [
    'misplaced invariants',
    `return { operations: { ${KV} }, invariants: [] };`,
    {},
    2,
    'put them in defineSystem',
  ],
  [
    'an async status',
    `return { operations: { ${KV} }, status: async () => ({}) };`,
    {},
    2,
    '`status()` is async',
  ],
  [
    'writes that sometimes throw',
    `return { operations: { ${KV}, put: ({ key, value }) => { if (Math.random() < 0.3) throw new Error('no leader'); data.set(key, value); } } };`,
    {},
    2,
    'no fault explains the errors',
  ],
  [
    'a promise that never settles',
    `let count = 0; return { operations: { ${KV}, get: ({ key }) => (++count === 3 ? new Promise(() => {}) : data.get(key)) } };`,
    {},
    2,
    'never settled',
  ],
  [
    'checks that judge no result',
    `return { operations: { ${KV} } };`,
    { checks: ['answers'] },
    0,
    'no check judged the results',
  ],
  [
    'a read and a write that are not atomic',
    TAKE,
    { workload: { name: 'unique-ids', rate: '500/s' } },
    1,
    'duplicate id',
  ],
  [
    'reads that take longer than their timeout',
    `return { operations: { ${KV}, get: ({ key }) => sleep(400, data.get(key)) } };`,
    { workload: { name: 'kv', opTimeout: '250ms' }, require: { okOps: 1 } },
    0,
    ': timed out; look for a request',
  ],
])('%s', { tags: ['deep'] }, async (_, body, fields, exitCode, text) => {
  const name = `./system-${++count}.mjs`;
  const imports =
    "import { setTimeout as sleep } from 'node:timers/promises'; import { defineSystem } from 'faultline';";
  writeFileSync(
    join(folder, name),
    `${imports} export default defineSystem({ nodes: 1, node({ call, storage }) { const data = new Map(); ${body} } });`,
  );
  expect(await faultline('run', { name }, fields)).toEqual([exitCode, expect.stringContaining(text)]);
});
