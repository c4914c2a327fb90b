/** Implements the `--trend FILE` option of `explore` and `merge`. */
import chalk from 'chalk';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { addToTrend, readTrend, type Trend } from '../../../campaign/report/trend.ts';
import { tryWriting } from '../../../store/try-writing.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { plural } from '../../../../platform/text/text.ts';

/** The maximum number of changes to print. The trend file has the full lists. */
const MAX_LISTED_CHANGES = 8;

/** Returns an error message if the trend file is unusable. Called before the campaign, which may take hours. */
export function whyNoTrend(file: string | undefined): string | undefined {
  if (file === undefined) return undefined;
  try {
    tryWriting(file);
    readTrend(file);
    return undefined;
  } catch (error) {
    return `--trend: ${error instanceof Error ? error.message : String(error)}`;
  }
}

/** Appends the campaign's record if it completed, and returns lines that describe the changes in coverage. */
export function recordTrend(
  file: string | undefined,
  report: CampaignReport,
  {
    startedAt,
    isComplete,
    shard,
  }: { readonly startedAt: Date; readonly isComplete: boolean; readonly shard?: string },
): readonly string[] {
  if (file === undefined) return [];
  if (!isComplete || report.tally.seeds === 0)
    return [
      chalk.dim(`trend:         not recorded in ${printableLine(file)}, because the campaign is incomplete`),
    ];
  const scope = `trend:         covers only shard ${shard}; faultline merge --trend records all shards`;
  return [
    ...trendLines(addToTrend(file, report, startedAt, shard), printableLine(file)),
    ...(shard === undefined ? [] : [chalk.dim(scope)]),
  ];
}

function trendLines({ line, previousLine, gainedItems, lostItems }: Trend, file: string): readonly string[] {
  if (previousLine === undefined)
    return [chalk.dim(`trend:         the first line for ${line.plan} in ${file}`)];
  const listed = (names: readonly string[]): string =>
    `${names.slice(0, MAX_LISTED_CHANGES).map(printableLine).join(', ')}${names.length > MAX_LISTED_CHANGES ? ', …' : ''}`;
  return [
    `since ${printableLine(previousLine.date)}, with ${plural(previousLine.seeds, 'seed')}: ${line.marks} marks, previously ${previousLine.marks}`,
    ...(gainedItems.length > 0 ? [chalk.green(`  new marks:    ${listed(gainedItems)}`)] : []),
    ...(lostItems.length > 0 ? [chalk.yellow(`  lost marks:   ${listed(lostItems)}`)] : []),
  ];
}
