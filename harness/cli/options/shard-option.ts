/** The `--shard 3/8` option, shared by the commands that can run part of a campaign. */
import { InvalidArgumentError, type Command } from 'commander';
import { readShard, shardName, type Shard } from '../../campaign/shards/shard.ts';
import { printError } from '../output.ts';
import type { LoadedPlan } from './plan-files.ts';

export function addShardOption(command: Command): Command {
  return command.option(
    '--shard <n/m>',
    'run shard n of m, such as 3/8; `auto` reads the job index from GitLab or Slurm, and `auto/8` from Kubernetes. Combine the results with "faultline merge"',
    parseShardArgument,
  );
}

function parseShardArgument(text: string): Shard {
  const read = readShard(text, process.env);
  if ('problem' in read) throw new InvalidArgumentError(read.problem);
  return read;
}

/**
 * Shards are disjoint only if they start from the same seed. Prints an error and returns false if a plan has no seed.
 */
export function checkSharedSeed(plans: readonly LoadedPlan[], shard: Shard | undefined): boolean {
  const planWithDrawnSeed = plans.find(({ isSeedDrawn }) => isSeedDrawn);
  if (shard === undefined || planWithDrawnSeed === undefined) return true;
  printError(
    `--shard ${shardName(shard)}: ${planWithDrawnSeed.file} has no seed, so each shard would pick a different one; give all of them the same --seed, such as the pipeline number`,
  );
  return false;
}
