/** Test helpers that start a simulated gfs cluster and run client operations on it. */
import type { Client, Completion, Invocation, Json, NodeId } from '../../contract.ts';
import { Cluster, type ClusterOptions } from '../../testing/cluster.ts';
import { system } from '../index.ts';
import { Master } from '../master/master.ts';

export type ClusterOverrides = Partial<Omit<ClusterOptions, 'system'>>;

/** Starts a cluster and runs it until the master has had time to discover its chunkservers. */
export function startedCluster({ nodes = 5, seed = 1, ...overrides }: ClusterOverrides = {}): Cluster {
  const cluster = new Cluster({ system, nodes, seed, ...overrides });
  cluster.start();
  cluster.queue.run(50);
  return cluster;
}

/** Holds an operation's completion once it is available. */
export interface PendingCompletion {
  completion: Completion | undefined;
}

export function beginOperation(
  client: Client,
  f: string,
  key?: string,
  value?: Json,
  timeout = 5000,
): PendingCompletion {
  const pending: PendingCompletion = { completion: undefined };
  const invocation: Invocation = {
    f,
    ...(key !== undefined && { key }),
    ...(value !== undefined && { value }),
  };
  client.invoke(invocation, timeout, (end) => (pending.completion = end));
  return pending;
}

export function runUntilComplete(cluster: Cluster, pending: PendingCompletion): Completion {
  while (pending.completion === undefined) {
    if (!cluster.queue.step()) throw new Error('nothing is left to happen');
  }
  return pending.completion;
}

/** Runs one operation to completion. Uses a new client by default. */
export function runOperation(
  cluster: Cluster,
  f: string,
  key?: string,
  value?: Json,
  client?: Client,
): Completion {
  return runUntilComplete(cluster, beginOperation(client ?? cluster.client(), f, key, value));
}

/** Returns a chunk's primary and secondaries according to the master. */
export function replicasOf(
  cluster: Cluster,
  handle: number,
): { primary: NodeId; secondaries: readonly NodeId[] } {
  const { node } = cluster.getNode('n1');
  const lease =
    node instanceof Master ? node.leases.facts.find(([leased]) => leased === handle)?.[1] : undefined;
  if (lease === undefined) throw new Error(`no node leads chunk ${handle}`);
  const { primary, members } = lease;
  return { primary, secondaries: members.filter((id) => id !== primary) };
}
