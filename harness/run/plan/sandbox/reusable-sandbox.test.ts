/** Runs on host `lockstep` that share a tracer and a driver. */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { enableTracerReuse, readSummary } from '../../../../tracer/index.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { loadCatalogue, loadPlan, type Plan } from '../../../plan/index.ts';
import { isSandboxReusable } from './reusable-sandbox.ts';
import { runPlan } from '../run.ts';

const { available } = await lockstepAvailability();
const hasRedis = spawnSync('redis-server', ['--version']).status === 0;

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-reuse-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  chmodSync(folder, 0o711);
  return folder;
}

async function planOf(fields: object): Promise<Plan> {
  const file = join(newFolder(), 'plan.yaml');
  writeFileSync(file, JSON.stringify({ host: 'lockstep', ...fields }));
  const loaded = loadPlan(file, {}, await loadCatalogue([file]));
  if (!('plan' in loaded)) throw new Error(loaded.problems[0]!.message);
  return loaded.plan;
}

/** Runs Redis with a power loss. Returns what must repeat. */
async function runRedis(seed: number): Promise<{ hash: string; history: string }> {
  const plan = await planOf({
    system: { name: 'redis' },
    workload: { name: 'set', clients: 2, rate: '40/s' },
    nemesis: [{ fault: 'power-loss', after: '200ms', for: '100ms', every: '1h' }],
    time: '1s',
    seed,
  });
  const resultsFolder = newFolder();
  const { signal } = new AbortController();
  const { folder } = await runPlan(plan, {
    resultsFolder,
    signal,
    onEvent: () => undefined,
    reproduce: () => [],
  });
  const history = readFileSync(join(folder, 'history.jsonl'), 'utf8');
  expect(history).toContain('"ok"');
  return { hash: readSummary(folder)!.hash, history };
}

/** Returns the ids of the drivers among the descendants of `pid`. */
function driverPids(pid = String(process.pid)): string[] {
  const children = readdirSync(`/proc/${pid}/task`).flatMap(
    (tid) => readFileSync(`/proc/${pid}/task/${tid}/children`, 'utf8').match(/\d+/g) ?? [],
  );
  return children.flatMap((child) =>
    readFileSync(`/proc/${child}/cmdline`, 'utf8').includes('sandbox-main') ? [child] : driverPids(child),
  );
}

describe.runIf(available && hasRedis)('a campaign', { tags: ['deep'] }, () => {
  test('one sandbox process serves several runs, and a later run has the same hash as when it runs alone', async () => {
    const closeTracers = enableTracerReuse();
    onTestFinished(closeTracers);
    const first = await runRedis(1);
    const keptPids = driverPids();
    expect(keptPids).toHaveLength(1);
    const second = await runRedis(2);
    expect(driverPids()).toEqual(keptPids);
    expect(second.hash).not.toBe(first.hash);
    await closeTracers();
    expect(driverPids()).toEqual([]);
    expect(await runRedis(2)).toEqual(second);
  });
});

test.runIf(available)(
  'a sandbox process is not reused after a run that used a password',
  { tags: ['deep'] },
  async () => {
    const planWith = (system: object): Promise<Plan> =>
      planOf({ system: { name: 'redis', ...system }, workload: { name: 'set' } });
    expect(await isSandboxReusable(await planWith({}))).toBe(true);
    expect(await isSandboxReusable(await planWith({ login: { password: '${PATH}' } }))).toBe(false);
  },
);
