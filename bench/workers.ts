/**
 * `npm run bench -- workers`: how much sooner workers find a rare bug than a single thread.
 *
 * The bug is raft-kv's `vote-not-persisted`, in the general swarm and without invariants, so only the client history
 * can reveal it. One thread and `--workers N` (default 2, one thread each, on a private Redis server) each search twice
 * from `--seed N`. Fails unless all stop at the same seed and `faultline run` reproduces its history byte for byte.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { hasRedis, startRedis } from '../harness/campaign/workers/queue/testing/redis-server.ts';
import { compareCampaignTimes, startCli, PLAN_PATH } from './explore/campaigns.ts';

const PLAN_OVERRIDES = ['system.bugs=[vote-not-persisted]', 'checks=[linearizable]', 'expect=invalid'];

const { values } = parseArgs({
  options: { seed: { type: 'string', default: '2000' }, workers: { type: 'string', default: '2' } },
});
if (!hasRedis) throw new Error('this benchmark needs redis-server: apt-get install redis-server');
const workers = Number(values.workers);
const resultsFolder = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
const redis = await startRedis(resultsFolder);
try {
  const queue = ['--queue', redis.url];
  const reports = await compareCampaignTimes(
    { name: '1 thread', start: () => [startCli([...exploreArguments('thread'), '--jobs', '1'])] },
    {
      name: `${workers} workers`,
      start: () => [
        startCli([...exploreArguments('workers'), ...queue]),
        ...Array.from({ length: workers }, () => startCli(['worker', '--jobs', '1', ...queue])),
      ],
    },
  );
  const { seed, plan } = reports[0]!.failures[0]!.failures[0]!;
  await startCli(['run', plan!, '--out', join(resultsFolder, 'again')]);
  const repeated = readHistoryFile(join(resultsFolder, 'again', 'latest'));
  if (!reports.every(({ recorded }) => readHistoryFile(recorded[0]!.folder).equals(repeated)))
    throw new Error('the thread, the workers and faultline run did not record the same history');
  console.log(`seed ${seed} fails, and faultline run repeats it byte for byte (${repeated.length} bytes)`);
} finally {
  await redis.end();
  rmSync(resultsFolder, { recursive: true, force: true });
}

function exploreArguments(folder: string): string[] {
  const settings = PLAN_OVERRIDES.flatMap((setting) => ['--set', setting]);
  const seeds = ['--seed', values.seed, '--seeds', '100000'];
  return [
    'explore',
    PLAN_PATH,
    ...settings,
    ...seeds,
    '--no-shrink',
    '--json',
    '--out',
    join(resultsFolder, folder),
  ];
}

function readHistoryFile(folder: string): Buffer {
  return readFileSync(join(folder, 'history.jsonl'));
}
