/** Implements the `--trend FILE` option of `explore` and `merge`. */
import chalk from 'chalk';
import type { ExplorationReport } from '../../explore/report.ts';
import { addToTrend, readTrend, type Trend } from '../../explore/trend.ts';
import { tryWriting } from '../../store/try-writing.ts';
import { printableLine } from '../../words/printable.ts';
import { plural } from '../../words/text.ts';

/** The maximum number of changes to print. The trend file has the full lists. */
const MAX_LISTED = 8;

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
  report: ExplorationReport,
  { started, isWhole, shard }: { readonly started: Date; readonly isWhole: boolean; readonly shard?: string },
): readonly string[] {
  if (file === undefined) return [];
  if (!isWhole || report.tally.seeds === 0)
    return [
      chalk.dim(`trend:         not recorded in ${printableLine(file)}, because the campaign is incomplete`),
    ];
  const scope = `trend:         covers only shard ${shard}; faultline merge --trend records all shards`;
  return [
    ...trendLines(addToTrend(file, report, started, shard), printableLine(file)),
    ...(shard === undefined ? [] : [chalk.dim(scope)]),
  ];
}

function trendLines({ line, before, gained, lost }: Trend, file: string): readonly string[] {
  if (before === undefined) return [chalk.dim(`trend:         the first line for ${line.plan} in ${file}`)];
  const listed = (names: readonly string[]): string =>
    `${names.slice(0, MAX_LISTED).map(printableLine).join(', ')}${names.length > MAX_LISTED ? ', …' : ''}`;
  return [
    `since ${printableLine(before.date)}, with ${plural(before.seeds, 'seed')}: ${line.marks} marks, previously ${before.marks}`,
    ...(gained.length > 0 ? [chalk.green(`  new marks:    ${listed(gained)}`)] : []),
    ...(lost.length > 0 ? [chalk.yellow(`  lost marks:   ${listed(lost)}`)] : []),
  ];
}
