/**
 * Operations for a role, with the built-in clients on real servers.
 *
 * @module-tag deep
 */
import { existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import type { Op } from '../../../../history/op.ts';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';
import { isInstalled } from '../../../../tracer/client/holds/testing/compile.ts';
import { faultlineIn, type CommandResult } from '../../../cli/testing/in-process.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';

const { available } = await lockstepAvailability();
const folder = temporaryFolder('faultline-roles-');

const hasRedis = available && isInstalled('redis-server');

// The client of PostgreSQL loads `pg` from the project.
beforeAll(() =>
  symlinkSync(join(import.meta.dirname, '../../../../node_modules'), join(folder, 'node_modules')),
);

function run(system: string, workload = 'kv'): Promise<CommandResult> {
  const plan = `system: { ${system} }
workload: { name: ${workload}, clients: 3, rate: 60/s }
time: 1s
host: lockstep
seed: 1`;
  writeFileSync(join(folder, 'plan.yaml'), plan);
  return faultlineIn(folder, 'run', 'plan.yaml');
}

/** Returns the nodes that have answered `f` in the latest run, before its final reads or during them. */
function nodesOf(f: string, isFinal = false): ReadonlySet<string | undefined> {
  const lines = readFileSync(join(folder, 'results/latest/history.jsonl'), 'utf8').trim().split('\n');
  const ops = lines.map((line) => JSON.parse(line) as Op);
  const end = ops.findIndex((op) => op.f === 'final-reads');
  const answers = (isFinal ? ops.slice(end) : ops.slice(0, end)).filter(
    (op) => op.type === 'ok' && op.f === f,
  );
  return new Set(answers.map(({ node }) => node));
}

test.for([
  ['etcd', available && isInstalled('etcd')],
  ['redis-sentinel', hasRedis],
  ['postgres', available && existsSync('/usr/lib/postgresql')],
] as const)(
  'the client of %s writes to the leader and reads from followers',
  { timeout: 300_000 },
  async ([name, canRun], { skip }) => {
    skip(!canRun);
    await run(`name: ${name}, client: { put: { to: leader }, get: { to: followers } }`);
    const writers = nodesOf('put');
    const readers = nodesOf('get');
    expect(writers.size).toBe(1);
    expect(readers.size).toBeGreaterThan(0);
    expect(readers.intersection(writers)).toEqual(new Set());
  },
);

test.runIf(hasRedis)('the final reads of a client that finds the primary go there', async () => {
  await run('name: redis-sentinel, client: { read: { to: followers } }', 'set');
  expect(nodesOf('read', true)).toEqual(new Set(['n1']));
});

test.runIf(hasRedis)('a run in which no node has the role is unknown', async () => {
  const { exitCode, stdout } = await run('name: redis, client: { get: { to: followers } }');
  expect([exitCode, stdout]).toEqual([2, expect.stringContaining('no operation went to `followers`')]);
});
