/**
 * `npm run bench -- explore`: how much faster `faultline explore` is on several threads than on one.
 *
 * Both commands run the same `--seeds N` (10,000 by default), one with `--jobs 1` and one with `--jobs N` (2 by
 * default), twice each. Starting and compiling count, and the single thread may use the other cores for its compiler
 * and collector. With `--pinned` (Linux) each command has only as many cores as threads.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { compareCampaignTimes, startCli, PLAN_PATH, type Campaign } from './explore/campaigns.ts';

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '10000' },
    jobs: { type: 'string', default: '2' },
    pinned: { type: 'boolean', default: false },
  },
});
const resultsFolder = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
try {
  const reports = await compareCampaignTimes(
    createThreadedCampaign(1),
    createThreadedCampaign(Number(values.jobs)),
  );
  if (!reports.every(({ marks }) => isDeepStrictEqual(marks, reports[0]!.marks)))
    throw new Error('the commands reached different marks, so their times are not comparable');
} finally {
  rmSync(resultsFolder, { recursive: true, force: true });
}

function createThreadedCampaign(threads: number): Campaign {
  const options = [
    '--seed',
    '1',
    '--seeds',
    values.seeds,
    '--jobs',
    String(threads),
    '--out',
    resultsFolder,
    '--json',
  ];
  const cores = values.pinned ? `0-${threads - 1}` : undefined;
  return { name: `--jobs ${threads}`, start: () => [startCli(['explore', PLAN_PATH, ...options], cores)] };
}
