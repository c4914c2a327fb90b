/** Writes the record that a shard leaves for `faultline merge`. Each function returns a line that explains how to merge it. */
import { relative } from 'node:path';
import { shellWord } from '../../../platform/text/shell-words.ts';
import type { KnownSignatures } from '../../judge/findings/known.ts';
import type { FinishedCampaign } from '../folder/campaign-folder.ts';
import { relocateReport } from '../report/relocate-report.ts';
import {
  addFaultlineVersion,
  saveShard,
  type ShardIdentity,
  type ShardRecord,
  type ShardRun,
} from './shard-record.ts';
import { shardName, type Shard } from './shard.ts';
import { inputDigestsOf } from '../../store/inputs.ts';
import { portableInputs } from './shard-inputs.ts';

/** What all shards of a campaign have in common. */
export interface ShardedCampaign extends Pick<ShardIdentity, 'command' | 'plans' | 'options'> {
  readonly shard: Shard;
  readonly out: string;
  readonly knownSignatures: KnownSignatures;
}

export function saveRunsShard(
  campaign: ShardedCampaign,
  runs: readonly ShardRun[],
  { startedAt, interrupted }: { readonly startedAt: Date; readonly interrupted: boolean },
): string {
  return save(campaign, {
    started: startedAt.toISOString(),
    interrupted,
    inputs: portableInputs(
      runs.flatMap(({ folder }) => (folder === undefined ? [] : Object.entries(inputDigestsOf(folder)))),
      campaign.out,
    ),
    runs: runs.map(({ file, plan, seed, round, wasRun, seconds, folder, verdict, failure }) => ({
      file,
      plan,
      seed,
      round,
      wasRun,
      seconds,
      verdict,
      failure,
      folder: folder === undefined ? undefined : relative(campaign.out, folder),
    })),
  });
}

export function saveCampaignShard(
  campaign: ShardedCampaign,
  { report, folder, startedAt, inputs }: FinishedCampaign,
): string {
  const inResults = (path: string): string => relative(campaign.out, path);
  return save(campaign, {
    started: startedAt.toISOString(),
    interrupted: report.interrupted,
    inputs: portableInputs(inputs ?? [], campaign.out),
    exploration: relocateReport(report, inResults),
    folder: folder && inResults(folder),
  });
}

function save(
  { command, plans, options, shard, out, knownSignatures }: ShardedCampaign,
  results: Omit<ShardRecord, 'format' | 'campaign' | 'shard'>,
): string {
  // Compare the signatures instead of the file's path, which may differ between machines.
  const known = knownSignatures.size > 0 && { known: [...knownSignatures].sort() };
  const campaign = addFaultlineVersion({ command, of: shard.of, plans, options: { ...options, ...known } });
  const file = saveShard(out, { campaign, shard: shard.index, ...results });
  return `shard ${shardName(shard)}: ${file}; collect ${shellWord(out)} from every shard, then run: faultline merge FOLDER...`;
}
