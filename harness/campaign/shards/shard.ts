/**
 * One of several equal parts of a campaign, run by a job in a CI matrix, Slurm array or indexed Kubernetes Job. Work is
 * assigned round-robin, so each shard gets some of every plan and none needs to know the total number of seeds.
 */

export interface Shard {
  /** The shard's number, starting at 1. */
  readonly index: number;
  readonly of: number;
}

export const WHOLE_CAMPAIGN: Shard = { index: 1, of: 1 };
const MAX_SHARDS = 100_000;

/** Returns whether the campaign's item at the zero-based index `place` belongs to the shard. */
export function belongsToShard({ index, of }: Shard, place: number): boolean {
  return place % of === index - 1;
}

/** Returns the zero-based place in the whole campaign of a shard's item with the zero-based index `nth`. */
export function placeInCampaign({ index, of }: Shard, nth: number): number {
  return index - 1 + nth * of;
}

/** Seeds wrap around at the end of their range. */
export function seedAt(firstSeed: number, place: number): number {
  return (firstSeed + place) % 2 ** 32;
}

export function shardName({ index, of }: Shard): string {
  return `${index}/${of}`;
}

type ShardOrProblem = Shard | { readonly problem: string };
type Environment = { readonly [name: string]: string | undefined };

/**
 * Parses `3/8`, or `auto`, which reads the shard from the job's environment. Kubernetes does not expose the number of
 * jobs, so it needs the form `auto/8`.
 */
export function readShard(text: string, env: Environment): ShardOrProblem {
  const [, index, shardCount] = /^(auto|\d{1,6})(?:\/(\d{1,6}))?$/.exec(text) ?? [];
  if (index === undefined || (index !== 'auto' && shardCount === undefined))
    return { problem: 'expected a shard such as 3/8, or auto to read it from the CI job' };
  const total = shardCount === undefined ? undefined : Number(shardCount);
  return index === 'auto' ? shardFromEnvironment(env, total) : validateShard(Number(index), total!);
}

function validateShard(index: number, shardCount: number): ShardOrProblem {
  if (shardCount < 1 || shardCount > MAX_SHARDS) return { problem: `expected 1 to ${MAX_SHARDS} shards` };
  if (index < 1 || index > shardCount)
    return { problem: `there is no shard ${index} of ${shardCount}; the first is 1/${shardCount}` };
  return { index, of: shardCount };
}

interface ArrayJob {
  /** Name of the environment variable that identifies the job. */
  readonly name: string;
  /** The job's number, starting at 1. */
  readonly index: number;
  /** Total number of jobs. Undefined if the environment does not provide it. */
  readonly jobCount: number | undefined;
}

function shardFromEnvironment(env: Environment, total: number | undefined): ShardOrProblem {
  const jobs = [gitlabJob(env), slurmJob(env), kubernetesJob(env)].filter((job) => job !== undefined);
  const invalidJob = jobs.find((job) => 'problem' in job);
  if (invalidJob !== undefined) return invalidJob;
  const [job, other] = jobs as readonly ArrayJob[];
  if (job === undefined)
    return {
      problem:
        'cannot detect the job index: none of CI_NODE_INDEX (GitLab), SLURM_ARRAY_TASK_ID and JOB_COMPLETION_INDEX (Kubernetes) is set; specify the shard, such as 3/8',
    };
  if (other !== undefined)
    return { problem: `both ${job.name} and ${other.name} are set; specify the shard, such as 3/8` };
  if (job.jobCount === undefined && total === undefined)
    return {
      problem: `${job.name} does not give the number of jobs; add it, such as auto/8 (the Job's spec.completions)`,
    };
  if (job.jobCount !== undefined && total !== undefined && job.jobCount !== total)
    return {
      problem: `the job is one of ${job.jobCount} according to ${job.name}, not of ${total}; specify the shard, such as 3/${total}`,
    };
  return validateShard(job.index, job.jobCount ?? total!);
}

/** GitLab's `parallel` jobs count from 1. A job without `parallel` has only a total of 1. */
function gitlabJob(env: Environment): ArrayJob | { readonly problem: string } | undefined {
  const jobCount = readIntegerVariable(env, 'CI_NODE_TOTAL');
  const index = readIntegerVariable(env, 'CI_NODE_INDEX');
  if (index === undefined) return jobCount === 1 ? { name: 'CI_NODE_TOTAL', index: 1, jobCount } : undefined;
  // Reject index 0: some CI servers use GitLab's variables but count from 0, which would silently shift their other
  // jobs by one.
  if (index === 0)
    return { problem: 'CI_NODE_INDEX is 0, but GitLab counts from 1; specify the shard, such as 1/8' };
  return { name: 'CI_NODE_INDEX', index, jobCount };
}

/** Supports arrays such as `--array=1-8`, `0-7` or `0-14:2`. Task ids start at the array's lower bound. */
function slurmJob(env: Environment): ArrayJob | { readonly problem: string } | undefined {
  const name = 'SLURM_ARRAY_TASK_ID';
  const id = readIntegerVariable(env, name);
  if (id === undefined) return undefined;
  const count = readIntegerVariable(env, 'SLURM_ARRAY_TASK_COUNT');
  const min = readIntegerVariable(env, 'SLURM_ARRAY_TASK_MIN');
  const max = readIntegerVariable(env, 'SLURM_ARRAY_TASK_MAX');
  const step = readIntegerVariable(env, 'SLURM_ARRAY_TASK_STEP') ?? 1;
  if (count === undefined || min === undefined || max === undefined)
    return {
      problem: `${name} is set, but the number of tasks is not; specify the shard, such as 3/8`,
    };
  const isEven = step > 0 && (max - min) / step === count - 1 && (id - min) % step === 0;
  if (!isEven)
    return {
      problem: `the IDs of this Slurm array have gaps; specify the shard of task ${id}, such as 3/${count}`,
    };
  return { name, index: (id - min) / step + 1, jobCount: count };
}

/** Kubernetes counts from 0, and does not expose the total (`spec.completions`) to the pod. */
function kubernetesJob(env: Environment): ArrayJob | undefined {
  const name = 'JOB_COMPLETION_INDEX';
  const index = readIntegerVariable(env, name);
  return index === undefined ? undefined : { name, index: index + 1, jobCount: undefined };
}

function readIntegerVariable(env: Environment, name: string): number | undefined {
  const text = env[name] ?? '';
  return /^\d{1,9}$/.test(text) ? Number(text) : undefined;
}
