/**
 * Runs seeds of swarms on host `lockstep` as a campaign does, once for each number of jobs, and then each seed alone. Exits with 1 if a hash or a
 * history differs, and then keeps both run folders.
 *
 *   npm run bench -- lockstep-campaign [--seed FIRST] [--seeds COUNT] [--jobs COUNT,...] [--time DURATION] PLAN...
 */
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import pLimit from 'p-limit';
import { loadCampaign } from '../harness/cli/search/explore/campaign.ts';
import type { ExploreCliOptions } from '../harness/cli/search/explore/options.ts';
import { freshCandidate } from '../harness/campaign/strategy.ts';
import { compareRuns, enableTracerReuse, readSummary } from '../tracer/index.ts';
import type { Plan } from '../harness/plan/index.ts';
import { runPlan } from '../harness/run/plan/run.ts';
import { RunFolder } from '../harness/store/run-folder.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '10' },
    jobs: { type: 'string', default: '1' },
    time: { type: 'string' },
    set: { type: 'string', multiple: true },
  },
});
const resultsFolder = mkdtempSync(join(tmpdir(), 'faultline-campaign-'));
chmodSync(resultsFolder, 0o711);

for (const name of positionals) {
  const plans = await loadLockstepPlans(name);
  const campaigns = new Map<string, readonly string[]>();
  for (const jobs of values.jobs.split(',')) {
    const closeTracers = enableTracerReuse();
    campaigns.set(jobs, await pLimit(Number(jobs)).map(plans, runAndHash).finally(closeTracers));
  }
  for (const [index, plan] of plans.entries()) {
    const standaloneRun = await runAndHash(plan);
    for (const [jobs, folders] of campaigns)
      compareHistoryFiles(`${name}, seed ${plan.seed}, --jobs ${jobs}`, folders[index]!, standaloneRun);
  }
}
if (process.exitCode === undefined) rmSync(resultsFolder, { recursive: true });

async function loadLockstepPlans(name: string): Promise<readonly Plan[]> {
  const { seed, time, set } = values;
  const options = {
    host: 'lockstep',
    seed,
    time,
    set,
    out: resultsFolder,
    jobs: 1,
    steer: false,
    reporter: [],
  };
  const campaign = await loadCampaign(name, options as ExploreCliOptions);
  if (campaign === undefined) process.exit(1);
  const seeds = Array.from({ length: Number(values.seeds) }, (_, index) => Number(seed) + index);
  return seeds.map((planSeed) => freshCandidate(campaign.space, planSeed).plan);
}

async function runAndHash(plan: Plan): Promise<string> {
  const { signal } = new AbortController();
  return (await runPlan(plan, { resultsFolder, signal, onEvent: () => undefined, reproduce: () => [] }))
    .folder;
}

function compareHistoryFiles(label: string, campaignFolder: string, standaloneFolder: string): void {
  const [first, second] = [campaignFolder, standaloneFolder].map((folder) =>
    readFileSync(new RunFolder(folder).history),
  );
  const comparison = compareRuns(campaignFolder, standaloneFolder);
  const summary = readSummary(campaignFolder);
  if (comparison?.isExact === true && first!.equals(second!) && summary?.end.kind === 'exited') {
    const cpu = `${summary.cpuMs} ms of CPU time in the campaign, ${readSummary(standaloneFolder)!.cpuMs} alone`;
    return console.log(`${label}: identical, ${comparison.steps} steps, hash ${comparison.hash}; ${cpu}`);
  }
  console.log(
    `${label}: DIFFERENT, see ${campaignFolder} and ${standaloneFolder}`,
    comparison?.difference,
    summary?.end,
  );
  process.exitCode = 1;
}
