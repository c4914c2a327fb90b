/**
 * `npm run bench:explore`: how much faster `faultline explore` is on several threads than on one.
 *
 * Both commands run the same `--seeds N` (10,000 by default), one with `--jobs 1` and one with `--jobs N` (2 by
 * default), in turns. Starting and compiling count, and the single thread may use the other cores for its compiler
 * and collector. With `--pinned` (Linux) each command has only as many cores as threads.
 *
 * `--turn SECONDS` is the single thread's turn; N threads get an Nth of it. A core that was idle can be slow for a few
 * seconds, so short turns count against the command that uses more cores.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { faultline, inTurns, PLAN, type Campaign } from './explore/turns.ts';

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '10000' },
    jobs: { type: 'string', default: '2' },
    turn: { type: 'string', default: '40' },
    pinned: { type: 'boolean', default: false },
  },
});
const out = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
try {
  console.log(`${values.seeds} seeds on 1 thread and on ${values.jobs}, in turns`);
  const [one, many] = await inTurns(onThreads(1), onThreads(Number(values.jobs)));
  if (!isDeepStrictEqual(one.report.marks, many.report.marks))
    throw new Error('the two commands reached different marks, so their times are not comparable');
  for (const { seconds, report } of [one, many]) {
    const rate = (report.tally.seeds / seconds).toFixed(1);
    const memory = (report.peakMemory / 2 ** 20).toFixed(0);
    console.log(`--jobs ${report.jobs}: ${seconds.toFixed(1)} s, ${rate} seeds/s, ${memory} MiB`);
  }
  console.log(`${(one.seconds / many.seconds).toFixed(2)} times as fast`);
} finally {
  rmSync(out, { recursive: true, force: true });
}

function onThreads(threads: number): Campaign {
  const options = ['--seed', '1', '--seeds', values.seeds, '--jobs', String(threads), '--out', out, '--json'];
  const cores = values.pinned ? `0-${threads - 1}` : undefined;
  const turn = (Number(values.turn) * 1000) / threads;
  return { turn, start: () => [faultline(['explore', PLAN, ...options], cores)] };
}
