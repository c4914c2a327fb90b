/** Test helpers that run jobs on a simulated cluster and fetch their actual and expected outputs. */
import type { Completion, Json, OptionValues } from '../../contract.ts';
import { Cluster, type ClusterOptions } from '../../testing/cluster.ts';
import { system } from '../index.ts';

/** A job with six map tasks and three reduce tasks, each large enough to take several steps. */
export const JOB: Json = { kind: 'word-count', reducers: 3, splits: 6, seed: 11, size: 400 };

const TEST_OPTIONS: OptionValues = {
  slice: 100,
  pace: 5,
  chunk: 64,
  heartbeat: 20,
  retry: 40,
  workerTimeout: 400,
  backupAfter: 200,
  fetchTimeout: 200,
};

type ClusterOverrides = Partial<
  Pick<ClusterOptions, 'nodes' | 'bugs' | 'options' | 'onMark' | 'onLog' | 'settings'>
>;

export function startJobs({ options, ...changes }: ClusterOverrides = {}): Cluster {
  const cluster = new Cluster({
    system,
    nodes: 4,
    seed: 1,
    ...changes,
    options: { ...TEST_OPTIONS, ...options },
  });
  cluster.start();
  return cluster;
}

export interface PendingCompletion {
  completion: Completion | undefined;
}

export function beginOperation(
  cluster: Cluster,
  f: string,
  key: string,
  value?: Json,
  timeout = 60_000,
): PendingCompletion {
  const pending: PendingCompletion = { completion: undefined };
  const invocation = { f, key, ...(value !== undefined && { value }) };
  cluster.client().invoke(invocation, timeout, (completion) => (pending.completion = completion));
  return pending;
}

/** Runs the simulation until the operation completes. */
export function runUntilComplete(cluster: Cluster, pending: PendingCompletion): Completion {
  while (pending.completion === undefined) {
    if (!cluster.queue.step()) throw new Error('nothing happens any more, and there is no answer');
  }
  return pending.completion;
}

/** Runs the simulation until `mark` has been reached `count` times. */
export function runUntilMark(cluster: Cluster, mark: string, count = 1): void {
  while ((cluster.marks[mark] ?? 0) < count) {
    if (cluster.queue.now > 60_000) throw new Error(`no node reached ${mark} within a minute`);
    cluster.queue.step();
  }
}

/** Returns the job's actual output and the expected output from a sequential run. */
export function actualAndExpectedOutput(
  cluster: Cluster,
  key: string,
  job: Json,
): { actual: Json; sequential: Json } {
  return {
    actual: runUntilComplete(cluster, beginOperation(cluster, 'output', key)).value ?? null,
    sequential: runUntilComplete(cluster, beginOperation(cluster, 'sequential', key, job)).value ?? null,
  };
}
