/** Groups shard records by campaign, and detects missing, duplicate and mismatched shards. */
import { describeDifference, isSameCampaign, type ShardIdentity, type FoundRecord } from './shard-record.ts';
import { inputDifferences, type InputDifference } from './shard-inputs.ts';

export interface MergedCampaign {
  readonly campaign: ShardIdentity;
  /** Sorted by shard number. */
  readonly records: readonly FoundRecord[];
  /** Numbers of the missing shards, counted from 1. */
  readonly missing: readonly number[];
  /**
   * For an incomplete campaign: how it differs from the campaign with the most shards, which it may have been meant to
   * join.
   */
  readonly differenceFromLargest: string | undefined;
  readonly inputDifferences: readonly InputDifference[];
}

export type MergeResult = { readonly campaigns: readonly MergedCampaign[] } | { readonly problem: string };

/** Returns the campaigns by descending number of shards found. */
export function mergeShards(foundRecords: readonly FoundRecord[]): MergeResult {
  const groups: FoundRecord[][] = [];
  for (const one of foundRecords) {
    const group = groups.find(([first]) => isSameCampaign(first!.record.campaign, one.record.campaign));
    if (group === undefined) groups.push([one]);
    else group.push(one);
  }
  groups.sort((a, b) => b.length - a.length);
  const main = groups[0]?.[0]?.record.campaign;
  const campaigns: MergedCampaign[] = [];
  for (const group of groups) {
    const records = group.sort((a, b) => a.record.shard - b.record.shard);
    const { campaign } = records[0]!.record;
    const duplicateIndex = records.findIndex(
      ({ record }, at) => record.shard === records[at + 1]?.record.shard,
    );
    if (duplicateIndex >= 0) {
      const one = records[duplicateIndex]!;
      const other = records[duplicateIndex + 1]!;
      return {
        problem: `shard ${one.record.shard}/${campaign.of} is given twice, by ${one.file} and ${other.file}; leave one of them out`,
      };
    }
    const presentShards = new Set(records.map(({ record }) => record.shard));
    const missing = Array.from({ length: campaign.of }, (_, at) => at + 1).filter(
      (shard) => !presentShards.has(shard),
    );
    const isOther = missing.length > 0 && campaign !== main;
    campaigns.push({
      campaign,
      records,
      missing,
      inputDifferences: inputDifferences(records.map(({ record }) => record)),
      differenceFromLargest: isOther ? describeDifference(campaign, main!) : undefined,
    });
  }
  return { campaigns };
}
