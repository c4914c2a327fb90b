/** Tests on a real seeded bug that operations queued before a crash are removed, and the crash is moved earlier. */
import { expect, test } from 'vitest';
import { loadCatalogue, loadPlan, type Plan } from '../../../plan/index.ts';
import { normalizeScheduledFault } from '../../../plan/index.ts';
import { simulate } from '../../../run/plan/run-in-memory.ts';
import { findingsOf } from '../../../judge/findings.ts';
import { fewerQueuedOperations } from './queued.ts';
import type { CandidateRunner } from '../failing.ts';

const componentCatalogue = await loadCatalogue();

/** Returns a plan with ten consecutive writes, and a crash of all nodes right after the last is acknowledged. */
async function queuedBeforeCrash(): Promise<Plan> {
  const loaded = loadPlan(
    'plans/bugs/raft-kv/log-not-fsynced.yaml',
    { host: 'sim', seed: 1 },
    componentCatalogue,
  );
  if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
  const { plan } = loaded;
  const { explore: _, ...fixed } = plan;
  const operations = Array.from({ length: 10 }, (_, i) => ({
    at: 2000,
    client: 0,
    f: 'put',
    key: 'k1',
    value: `${i}`,
  }));
  const listed = (at: number): Plan => ({
    ...fixed,
    system: { ...plan.system, nodes: 3 },
    workload: { ...plan.workload, clients: 1, keys: 1, operations },
    nemesis: [],
    schedule: [
      normalizeScheduledFault({
        at,
        until: at + 50,
        effect: { fault: 'crash', about: '', nodes: ['n1', 'n2', 'n3'] },
      }),
    ],
    time: 4000,
    require: { okOps: 1 },
    expect: 'invalid',
    onViolation: 'stop',
  });
  const fullRun = await simulate(listed(3900));
  const ends = fullRun.history.filter(({ type, f }) => type === 'ok' && f === 'put').map(({ time }) => time);
  const begin = fullRun.history.find(({ f }) => f === 'put')!.time;
  return listed(2000 + Math.ceil(((ends.at(-1)! - begin) / 1e6) * 10) / 10);
}

test('shrinking removes operations queued before a crash, and moves the crash earlier by their duration', async () => {
  const plan = await queuedBeforeCrash();
  const run = await simulate(plan);
  expect(run.verdict).toBe('invalid');
  const { checker } = findingsOf(run)[0]!;
  const attempt: CandidateRunner = async (candidate) => {
    const trialRun = await simulate(candidate);
    return findingsOf(trialRun).some((found) => found.checker === checker)
      ? { plan: candidate, run: trialRun }
      : undefined;
  };
  const { plan: left } = await fewerQueuedOperations.shrink({ plan, run }, attempt);
  expect(left.workload.operations).toHaveLength(1);
  // The crash moves much earlier, because only one of the ten writes remains.
  expect(left.schedule![0]!.at - 2000).toBeLessThan((plan.schedule![0]!.at - 2000) / 4);
});
