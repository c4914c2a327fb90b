/** Writes the record that a shard of `run` or `explore` leaves for `faultline merge`. */
import { dirname, relative, resolve } from 'node:path';
import { shardName, type Shard } from '../../campaign/shards/shard.ts';
import {
  addFaultlineVersion,
  campaignPlan,
  saveShard,
  type ShardRecord,
} from '../../campaign/shards/shard-record.ts';
import { relocateReport } from '../../campaign/report/relocate-report.ts';
import type { CampaignReport } from '../../campaign/report/report.ts';
import type { KnownSignatures } from '../../judge/findings/known.ts';
import type { Plan } from '../../plan/index.ts';
import type { ReportedRun } from '../../views/ci/outcome.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import type { LoadedPlan } from '../options/plan-files.ts';

type ShardCompletion = Pick<ShardRecord, 'interrupted'> & { readonly startedAt: Date };

interface ExplorationOptions {
  readonly out: string;
  readonly steer: boolean;
  readonly keepGoing?: boolean;
  readonly seeds: number;
  readonly for?: number;
  readonly variant?: { readonly [dimension: string]: string };
}

/** Saves the shard record and returns a line that explains how to merge it. */
export function recordRuns(
  shard: Shard,
  plans: readonly LoadedPlan[],
  runs: readonly ReportedRun[],
  options: { readonly out: string; readonly repeat: number; readonly known: KnownSignatures },
  { startedAt, interrupted }: ShardCompletion,
): string {
  const { out } = options;
  const file = saveShard(out, {
    campaign: addFaultlineVersion({
      command: 'run',
      of: shard.of,
      plans: plans.map(buildCampaignPlanRecord),
      options: { repeat: options.repeat, ...knownSignaturesField(options.known) },
    }),
    shard: shard.index,
    started: startedAt.toISOString(),
    interrupted,
    runs: runs.map(({ file, plan, seed, round, wasRun, seconds, folder, verdict, failure }) => ({
      file,
      plan,
      seed,
      round,
      wasRun,
      seconds,
      verdict,
      failure,
      folder: folder === undefined ? undefined : relative(resolve(out), resolve(folder)),
    })),
  });
  return shardSavedText(shard, out, file);
}

export function recordExploration(
  shard: Shard,
  plan: LoadedPlan & { readonly knownSignatures: KnownSignatures },
  report: CampaignReport,
  options: ExplorationOptions,
  { startedAt, interrupted }: ShardCompletion,
): string {
  const { out, steer, keepGoing = false, for: time, variant } = options;
  const file = saveShard(out, {
    campaign: addFaultlineVersion({
      command: 'explore',
      of: shard.of,
      plans: [buildCampaignPlanRecord(plan)],
      options: {
        steer,
        'keep-going': keepGoing,
        ...(Number.isFinite(options.seeds) && { seeds: options.seeds }),
        ...(time !== undefined && { for: time }),
        ...(variant && {
          variant: Object.entries(variant)
            .map((pair) => pair.join('='))
            .sort(),
        }),
        ...knownSignaturesField(plan.knownSignatures),
      },
    }),
    shard: shard.index,
    started: startedAt.toISOString(),
    interrupted,
    exploration: relocateReport(report, (path) => relative(resolve(out), resolve(path))),
  });
  return shardSavedText(shard, out, file);
}

/** Compares the signatures instead of the file's path, which may differ between machines. */
function knownSignaturesField(knownSignatures: KnownSignatures): { readonly known?: string[] } {
  return knownSignatures.size === 0 ? {} : { known: [...knownSignatures].sort() };
}

function buildCampaignPlanRecord({ file, plan }: { readonly file: string; readonly plan: Plan }) {
  return campaignPlan(plan, resolve(dirname(file)));
}

function shardSavedText(shard: Shard, resultsFolder: string, file: string): string {
  return `shard ${shardName(shard)}: ${file}; collect ${shellWord(resultsFolder)} from every shard, then run: faultline merge FOLDER...`;
}
