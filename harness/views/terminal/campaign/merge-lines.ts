/** What `faultline merge` prints about the shards of a campaign. */
import chalk from 'chalk';
import { plural } from '../../../../platform/text/text.ts';
import type { MergedCampaign } from '../../../campaign/shards/merge.ts';
import { describeInputDifference, whyMixed } from '../../../campaign/shards/shard-inputs.ts';

export function mergeHeadline({ campaign: { command, of, plans }, missing }: MergedCampaign): string {
  const names = plans.length === 1 ? plans[0]!.name : plural(plans.length, 'plan');
  return chalk.bold(`${command} of ${names}: ${of - missing.length} of ${plural(of, 'shard')}`);
}

/** The report of a search has its own line about different programs. */
export function inputLines({ campaign, inputDifferences }: MergedCampaign): readonly string[] {
  const [first, ...others] = inputDifferences;
  const mixed = whyMixed(inputDifferences);
  if (mixed !== undefined) return campaign.command === 'run' ? [chalk.red(`✗ ${mixed}`)] : [];
  const more = others.length === 0 ? '' : `, as well as ${plural(others.length, 'other file')}`;
  return first === undefined ? [] : [chalk.yellow(`warning: ${describeInputDifference(first)}${more}`)];
}

export const NO_CORPUS_LINE =
  "warning: a shard's corpus.json is missing or damaged, so --from cannot continue this campaign";

export function missingShardLines({
  campaign: { of },
  missing,
  records,
  differenceFromLargest,
}: MergedCampaign): readonly string[] {
  const interrupted = records.filter(({ record }) => record.interrupted).map(({ record }) => record.shard);
  const formatShards = (shards: readonly number[]): string =>
    shards.map((shard) => `${shard}/${of}`).join(', ');
  return [
    ...(interrupted.length > 0 ? [chalk.red(`✗ interrupted: ${formatShards(interrupted)}`)] : []),
    ...(missing.length > 0
      ? [chalk.red(`✗ missing: ${formatShards(missing)}; their results are unknown`)]
      : []),
    ...(differenceFromLargest === undefined
      ? []
      : [
          chalk.red(
            `✗ ${records.map(({ file }) => file).join(', ')}: from a different campaign than the others: ${differenceFromLargest}`,
          ),
        ]),
  ];
}
