/**
 * `npm run bench:workers`: how much sooner workers find a rare bug than a single thread.
 *
 * The bug is raft-kv's `vote-not-persisted`, in the general swarm and without invariants: only the clients' history can
 * show it. One thread and `--workers N` (2 by default, one thread each, on a Redis server of their own) search from
 * `--seed N` in turns. Fails unless both stop at the same seed and `faultline run` repeats its history byte for byte.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { hasRedis, startRedis } from '../harness/queue/testing/redis-server.ts';
import { faultline, inTurns, PLAN, type Measured } from './explore/turns.ts';

const SETTINGS = ['system.bugs=[vote-not-persisted]', 'checks=[linearizable]', 'expect=invalid'];
/** Short, as a stopped worker must not lose the lock on its batch. */
const TURN_MS = 2000;

const { values } = parseArgs({
  options: { seed: { type: 'string', default: '2000' }, workers: { type: 'string', default: '2' } },
});
if (!hasRedis) throw new Error('this benchmark needs redis-server: apt-get install redis-server');
const workers = Number(values.workers);
const out = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
const redis = await startRedis(out);
try {
  console.log(`from seed ${values.seed} on 1 thread and on ${workers} workers, in turns`);
  const queue = ['--queue', redis.url];
  const [one, many] = await inTurns(
    { turn: TURN_MS, start: () => [faultline([...search('thread'), '--jobs', '1'])] },
    {
      turn: TURN_MS / workers,
      start: () => [
        faultline([...search('workers'), ...queue]),
        ...Array.from({ length: workers }, () => faultline(['worker', '--jobs', '1', ...queue])),
      ],
    },
  );
  console.log(`1 thread: ${lineOf(one)}\n${workers} workers: ${lineOf(many)}`);
  console.log(`${(one.seconds / many.seconds).toFixed(2)} times as fast`);
  await faultline(['run', many.report.failures[0]!.failures[0]!.plan!, '--out', join(out, 'again')]);
  const repeated = historyIn(join(out, 'again', 'latest'));
  if (![one, many].every(({ report }) => historyIn(report.recorded[0]!.folder).equals(repeated)))
    throw new Error('the thread, the workers and faultline run did not record the same history');
  console.log(`faultline run repeats it byte for byte (${repeated.length} bytes)`);
} finally {
  await redis.end();
  rmSync(out, { recursive: true, force: true });
}

function search(folder: string): string[] {
  const settings = SETTINGS.flatMap((setting) => ['--set', setting]);
  const seeds = ['--seed', values.seed, '--seeds', '100000'];
  return ['explore', PLAN, ...settings, ...seeds, '--no-shrink', '--json', '--out', join(out, folder)];
}

function lineOf({ seconds, report }: Measured): string {
  return `seed ${report.recorded[0]!.seed} fails, after ${report.tally.seeds} seeds and ${seconds.toFixed(1)} s`;
}

function historyIn(folder: string): Buffer {
  return readFileSync(join(folder, 'history.jsonl'));
}
