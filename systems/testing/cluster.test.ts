/** Tests the simulated cluster with a Raft election and a write, advancing the clock, network and disks manually. */
import { expect, test } from 'vitest';
import { system } from '../raft-kv/index.ts';
import type { Completion, NodeId } from '../contract.ts';
import { Cluster } from './cluster.ts';

function roles(cluster: Cluster): (string | undefined)[] {
  return cluster.nodes.map((id) => cluster.getNode(id).node?.status().role);
}

function leaderOf(cluster: Cluster): NodeId | undefined {
  return cluster.nodes.find((id) => cluster.getNode(id).node?.status().role === 'leader');
}

test('stepping a three-node cluster elects a leader and stores a write on every disk', () => {
  const cluster = new Cluster({ system, nodes: 3, seed: 1 });
  cluster.start();
  expect(roles(cluster)).toEqual(['follower', 'follower', 'follower']);
  while (leaderOf(cluster) === undefined) expect(cluster.queue.step()).toBe(true);
  // The election takes the timeout, a round trip each for pre-vote and vote, and two consecutive saves of the term.
  expect(cluster.queue.now).toBeGreaterThan(300);
  expect(cluster.queue.now).toBeLessThan(610);

  let completion: Completion | undefined;
  cluster.client().invoke({ f: 'put', key: 'x', value: '1' }, 1000, (done) => (completion = done));
  while (completion === undefined) expect(cluster.queue.step()).toBe(true);
  expect(completion).toEqual({ type: 'ok', node: leaderOf(cluster) });

  cluster.queue.run(100);
  for (const id of cluster.nodes) {
    // The three entries are the leader's no-op, the client's registration and the put.
    expect(cluster.getNode(id).node?.status()).toMatchObject({ logEnd: 3, commit: 3, applied: 3 });
    expect(new TextDecoder().decode(cluster.getNode(id).disk.read('log'))).toContain('["put",2,1,"x","1"]');
  }
});

test('a test cluster repeats the same run for the same seed', () => {
  const run = (): string[] => {
    const lines: string[] = [];
    const cluster = new Cluster({
      system,
      nodes: 5,
      seed: 2,
      onLog: (node, event, data) =>
        lines.push(`${cluster.queue.now} ${node} ${event} ${JSON.stringify(data)}`),
    });
    cluster.start();
    cluster.queue.run(2000);
    return lines;
  };
  expect(run()).toEqual(run());
});

test('a crash loses unsynced data and keeps synced data', () => {
  const cluster = new Cluster({ system, nodes: 1, seed: 3 });
  cluster.start();
  cluster.queue.run(1000);
  const disk = cluster.getNode('n1').disk;
  const before = disk.read('log')!.length;
  disk.append('log', new Uint8Array(10));
  cluster.crashNow('n1', () => ({ operations: 0, tornBytes: 3 }));
  expect(disk.read('log')).toHaveLength(before + 3);
  cluster.getNode('n1').start();
  cluster.queue.run(10);
  expect(cluster.marks['torn-tail']).toBe(1);
  // The torn record is truncated, and a new 12-byte end-of-sync marker follows the rest.
  expect(disk.read('log')).toHaveLength(before + 12);
});
