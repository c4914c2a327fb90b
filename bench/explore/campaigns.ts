/** Times two campaigns against each other, as whole commands. */
import { execa, type ResultPromise } from 'execa';
import { fileURLToPath } from 'node:url';
import { listenForInterruption } from '../../harness/cli/interruption.ts';
import type { CampaignReport } from '../../harness/campaign/report/report.ts';

const CLI_PATH = fileURLToPath(new URL('../../harness/cli/main.js', import.meta.url));
export const PLAN_PATH = fileURLToPath(new URL('../../../plans/explore/raft-kv.yaml', import.meta.url));
const { signal: cancelSignal } = listenForInterruption(console.error);

export interface Campaign {
  readonly name: string;
  /** Starts `explore --json` and its workers, if any. */
  start(): readonly [explore: ResultPromise, ...workers: ResultPromise[]];
}

/** Starts the CLI. `cores` is a CPU list in `taskset` format. */
export function startCli(args: readonly string[], cores?: string): ResultPromise {
  const pinned = cores === undefined ? [] : ['taskset', '-c', cores];
  const run = execa({ cancelSignal, env: { FAULTLINE_QUEUE: '' } });
  return run`${pinned} ${process.execPath} ${CLI_PATH} ${args}`;
}

/**
 * Runs fast, slow, slow, fast, so that a steady drift of the machine's speed cancels out; prints the times and their
 * ratio, and gives the four reports. Pausing one campaign for the other would distort both: V8 shrinks the heap of a
 * paused process, and a core that was idle is slow at first.
 */
export async function compareCampaignTimes(
  slow: Campaign,
  fast: Campaign,
): Promise<readonly CampaignReport[]> {
  const runs: { campaign: Campaign; seconds: number; report: CampaignReport }[] = [];
  for (const campaign of [fast, slow, slow, fast]) {
    const { seconds, report } = await timeCampaign(campaign);
    const memory = (report.peakMemory / 2 ** 20).toFixed(0);
    console.log(`${campaign.name}: ${report.tally.seeds} seeds in ${seconds.toFixed(1)} s, ${memory} MiB`);
    runs.push({ campaign, seconds, report });
  }
  const timesOf = (campaign: Campaign): number[] =>
    runs.filter((run) => run.campaign === campaign).map(({ seconds }) => seconds);
  const sum = (times: readonly number[]): number => times.reduce((a, b) => a + b);
  const ratio = sum(timesOf(slow)) / sum(timesOf(fast));
  const minRatio = Math.min(...timesOf(slow)) / Math.max(...timesOf(fast));
  console.log(`${ratio.toFixed(2)} times as fast; ${minRatio.toFixed(2)} by the least favourable pair`);
  return runs.map(({ report }) => report);
}

async function timeCampaign(campaign: Campaign): Promise<{ seconds: number; report: CampaignReport }> {
  const begin = performance.now();
  const processes = campaign.start();
  try {
    // Treat a worker that exits before `explore` as a failure.
    const { stdout } = await Promise.race(processes);
    const seconds = (performance.now() - begin) / 1000;
    return { seconds, report: JSON.parse(String(stdout)) as CampaignReport };
  } finally {
    for (const one of processes) one.kill();
    await Promise.allSettled(processes);
  }
}
