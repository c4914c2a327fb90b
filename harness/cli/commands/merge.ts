/** `faultline merge FOLDER...` */
import { Command } from 'commander';
import { reporterOption } from './run.ts';
import type { MergeCliOptions } from '../merge.ts';

export function mergeCommand(): Command {
  return new Command('merge')
    .description(
      'put the shards of a campaign together: verdicts, coverage, what failed; a missing one is never green',
    )
    .argument('<folder...>', 'what --out was for each shard, or a folder that has them all')
    .option('--out <dir>', 'where the runs and found plans of all shards go', 'results')
    .addOption(reporterOption('also junit=FILE, or github'))
    .option(
      '--trend <file>',
      'add a line on what the shards of an exploration met together to this file, and tell what changed since the last',
    )
    .option('--json', 'the merged campaigns as JSON on stdout; all else goes to stderr')
    .addHelpText(
      'after',
      `
Examples:
  faultline explore raft-kv --seeds 8000 --seed 1 --shard 3/8 --out shard-3      on each of eight machines
  faultline merge shard-1 shard-2 shard-3 shard-4 shard-5 shard-6 shard-7 shard-8
  faultline merge downloaded --reporter junit=results/junit.xml --reporter github
  faultline merge downloaded --trend coverage.jsonl

Exit codes: 0 every shard is there and as expected, 1 a violation (or an expected one that no shard found), 2 unknown, or a
shard is missing or was interrupted, 254 no shards, or one given twice, 255 the harness failed in one.`,
    )
    .action(async (folders: string[], options: MergeCliOptions) => {
      const { merge } = await import('../merge.ts');
      process.exitCode = merge(folders, options);
    });
}
