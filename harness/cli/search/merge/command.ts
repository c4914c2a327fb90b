/** `faultline merge FOLDER...`: combines the results of sharded jobs. */
import { Command } from 'commander';
import { reporterOption } from '../../options/reporter-option.ts';
import type { MergeCliOptions } from './merge.ts';
import { verboseOption } from '../../options/verbose-option.ts';

export function mergeCommand(): Command {
  return new Command('merge')
    .description('combine the results of sharded jobs; fails if a shard is missing')
    .argument('<folder...>', 'the --out directory of each shard, or a directory that contains all of them')
    .option('--out <dir>', 'directory for the merged runs and failing plans', 'results')
    .addOption(reporterOption('additional reporter: junit=FILE or github'))
    .option(
      '--trend <file>',
      'append the combined coverage to this file and print the changes since the previous record',
    )
    .addOption(verboseOption('coverage tables and the measurements of failing runs'))
    .option('--json', 'print the merged campaigns as JSON; other output goes to stderr')
    .addHelpText(
      'after',
      `
Examples:
  faultline explore raft-kv --seeds 8000 --seed 1 --shard 3/8 --out shard-3      # on each of 8 machines
  faultline merge shard-1 shard-2 shard-3 shard-4 shard-5 shard-6 shard-7 shard-8
  faultline exec --for 1h --shard 3/8 --out shard-3 -- ./server.test             # the same for tests
  faultline merge downloaded --reporter junit=results/junit.xml --reporter github
  faultline merge downloaded --trend coverage.jsonl

Exit codes: 0 all shards are present and passed, 1 a new finding (or no shard found an expected one),
2 too many seeds were unknown, or a shard is missing or was interrupted, 254 no shards or a duplicate shard, 255 internal
error in a shard.`,
    )
    .action(async (folders: string[], options: MergeCliOptions) => {
      const { merge } = await import('./merge.ts');
      process.exitCode = merge(folders, options);
    });
}
