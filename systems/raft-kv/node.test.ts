/** Tests what transcripts cover poorly: invalid input, limits, failing disks and the number of syncs. */
import { expect, test } from 'vitest';
import * as fc from 'fast-check';
import type { Json, Message, OptionValues } from '../contract.ts';
import { SimDisk } from '../../harness/hosts/javascript/sim/disk.ts';
import { Cluster } from '../testing/cluster.ts';
import { system } from './index.ts';
import { Log } from '../kit/log.ts';
import { raftEntries } from './entry.ts';
import { RaftNode } from './node.ts';
import type { Entry } from './replicated.ts';

function clusterOf(nodes: number, options: OptionValues = {}, lines: string[] = []): Cluster {
  const cluster = new Cluster({
    system,
    nodes,
    seed: 1,
    options,
    onLog: (node, event) => lines.push(`${node} ${event}`),
  });
  cluster.start();
  cluster.queue.run(2000);
  return cluster;
}

function leaderOf(cluster: Cluster): string {
  return cluster.nodes.find((id) => cluster.getNode(id).node?.status().role === 'leader')!;
}

function requestFromLeader(cluster: Cluster, body: Json): Message | undefined {
  let reply: Message | undefined;
  cluster.request(leaderOf(cluster), body, 1000, (answer) => (reply = answer));
  cluster.queue.run(200);
  return reply;
}

const messageTypes = ['ask-vote', 'vote', 'append', 'ack', 'nack', 'snapshot', 'snapshot-ack', 'other'];
const malformedMessages = fc.oneof(
  fc.jsonValue() as fc.Arbitrary<Json>,
  fc.record(
    {
      type: fc.constantFrom(...messageTypes),
      pre: fc.oneof(fc.boolean(), fc.constant(1)),
      granted: fc.boolean(),
      ...Object.fromEntries(
        [
          'term',
          'lastIndex',
          'lastTerm',
          'prevIndex',
          'prevTerm',
          'commit',
          'round',
          'match',
          'index',
          'size',
          'offset',
          'received',
          'conflictTerm',
          'conflictIndex',
        ].map((name) => [
          name,
          fc.oneof(fc.integer({ min: -2, max: 5 }), fc.constant(null), fc.constant(1e300), fc.constant('1')),
        ]),
      ),
      data: fc.oneof(fc.string(), fc.constant(null)),
      entries: fc.array(
        fc.oneof(fc.jsonValue(), fc.constant([1, null]), fc.constant([1, ['put', 1, 1, 'k', 'v']])),
      ),
    },
    { requiredKeys: [] },
  ) as unknown as fc.Arbitrary<Json>,
);

test('a Raft node does not throw, whatever message it receives', async () => {
  await fc.assert(
    fc.property(fc.array(malformedMessages, { maxLength: 30 }), (messages) => {
      const cluster = clusterOf(3);
      for (const message of messages) {
        for (const id of cluster.nodes) {
          const peer = cluster.nodes.find((peer) => peer !== id)!;
          for (const from of [peer, 'stranger'])
            cluster.getNode(id).runOnNode((node) => node.onMessage(from, message));
          cluster.getNode(id).runOnNode((node) => node.onRequest(0, message));
        }
        cluster.queue.run(5);
      }
      cluster.queue.run(2000);
    }),
    { numRuns: 50 },
  );
});

test.each<[string, Json]>([
  ['a body that is not an object', 'put'],
  ['an unknown operation', { f: 'incr', key: 'x' }],
  ['no key', { f: 'get' }],
  ['a key of 1025 characters', { f: 'get', key: 'k'.repeat(1025) }],
  ['a number for a value', { f: 'put', session: 2, seq: 1, key: 'x', value: 1 }],
  ['no session', { f: 'put', seq: 1, key: 'x', value: 'a' }],
  ['a negative sequence number', { f: 'put', session: 2, seq: -1, key: 'x', value: 'a' }],
  ['a cas of one value', { f: 'cas', session: 2, seq: 1, key: 'x', value: ['a'] }],
  [
    'a value of more than 256 Ki characters',
    { f: 'put', session: 2, seq: 1, key: 'x', value: 'v'.repeat(262_145) },
  ],
])('a Raft node refuses a request with %s', (_, body) => {
  expect(requestFromLeader(clusterOf(1), body)).toMatchObject({ refused: 'bad-request' });
});

test('a Raft node logs and ignores a malformed message', () => {
  const lines: string[] = [];
  const cluster = clusterOf(3, {}, lines);
  cluster.getNode('n1').runOnNode((node) => node.onMessage('n2', { type: 'append', term: 99 }));
  expect(lines.at(-1)).toBe('n1 ignored an unknown message');
  expect(cluster.getNode('n1').node!.status().term).toBeLessThan(99);
});

test('an append that would make a value too long is rejected, also on retry', () => {
  const cluster = clusterOf(1);
  requestFromLeader(cluster, { f: 'register' });
  const append = (seq: number): Message | undefined =>
    requestFromLeader(cluster, { f: 'append', session: 2, seq, key: 'x', value: 'v'.repeat(262_144) });
  expect([1, 2, 3, 4].map(append)).toEqual(Array(4).fill({ ok: null }));
  expect(append(5)).toEqual({ refused: 'value-too-large' });
  expect(append(5)).toEqual({ refused: 'value-too-large' });
});

test('beyond maxPending, writes and reads are refused as overloaded', () => {
  const cluster = clusterOf(3, { maxPending: 5, checkQuorum: false });
  const leader = leaderOf(cluster);
  cluster.network.cut(
    cluster.network.links.filter(({ from, to }) => from === leader && cluster.nodes.includes(to)),
    'discard',
  );
  const replies: (Message | undefined)[] = [];
  for (let at = 0; at < 8; at++) {
    cluster.request(leader, { f: 'register' }, 1e6, (reply) => replies.push(reply));
    cluster.request(leader, { f: 'get', key: 'x' }, 1e6, (reply) => replies.push(reply));
  }
  cluster.queue.run(100);
  expect(replies).toEqual(Array(6).fill({ refused: 'overloaded' }));
});

test.each([
  [1000, true],
  [60_000, false],
])('a leader whose syncs take %i ms stays in office: %s', (delay, stays) => {
  const cluster = clusterOf(3);
  const leader = leaderOf(cluster);
  cluster.getNode(leader).disk.setFault = { kind: 'slow', delay };
  requestFromLeader(cluster, { f: 'register' });
  cluster.queue.run(4000);
  expect([leaderOf(cluster) === leader, leaderOf(cluster) !== undefined]).toEqual([stays, true]);
});

test('the leader keeps at most maxInFlight appends pending for a partitioned follower', () => {
  const cluster = clusterOf(3, { maxInFlight: 4, maxBatch: 1 });
  const leader = leaderOf(cluster);
  const slow = cluster.nodes.find((id) => id !== leader)!;
  const sent = { entries: 0 };
  cluster.onArriving = ({ link, inFlightMessage }) => {
    const text = JSON.stringify(inFlightMessage.message.json);
    if (link.from === leader && link.to === slow && !text.includes('"entries":[]')) sent.entries++;
  };
  cluster.network.cut([{ from: leader, to: slow }], 'discard');
  for (let at = 0; at < 50; at++) requestFromLeader(cluster, { f: 'register' });
  expect(sent.entries).toBe(4);
  expect(cluster.getNode(leader).node!.status().commit).toBe(51);
  cluster.healAll();
  cluster.queue.run(1000);
  expect(cluster.getNode(slow).node!.status()).toMatchObject({ logEnd: 51, commit: 51 });
});

test('the leader batches fifty concurrent requests into two syncs', () => {
  const cluster = clusterOf(3);
  const leader = leaderOf(cluster);
  const { disk } = cluster.getNode(leader);
  const before = disk.counters.syncs;
  let answered = 0;
  for (let at = 0; at < 50; at++) cluster.request(leader, { f: 'register' }, 1000, () => answered++);
  cluster.queue.run(100);
  expect({ answered, syncs: disk.counters.syncs - before }).toEqual({ answered: 50, syncs: 2 });
});

test('a Raft node halts if its disk fails', () => {
  const cluster = clusterOf(3);
  const leader = leaderOf(cluster);
  cluster.getNode(leader).disk.setFault = { kind: 'fail' };
  requestFromLeader(cluster, { f: 'register' });
  expect(cluster.haltReason(leader)).toBe('the disk failed: EIO: i/o error');
  cluster.queue.run(2000);
  expect(requestFromLeader(cluster, { f: 'register' })).toHaveProperty('ok');
});

test('every Raft node evicts the same least recently used client session', () => {
  const cluster = clusterOf(3, { maxSessions: 2 });
  const sessions = [1, 2].map(() => (requestFromLeader(cluster, { f: 'register' }) as { ok: number }).ok);
  const put = (session: number, seq: number): Message | undefined =>
    requestFromLeader(cluster, { f: 'put', session, seq, key: 'x', value: 'a' });
  put(sessions[0]!, 1);
  requestFromLeader(cluster, { f: 'register' });
  expect(put(sessions[1]!, 1)).toEqual({ refused: 'session-expired' });
  expect(put(sessions[0]!, 1)).toEqual({ ok: null });
  cluster.queue.run(200);
  const states = cluster.nodes.map((id) => {
    const { node } = cluster.getNode(id);
    return node instanceof RaftNode ? JSON.stringify(node.member.machine.dump()) : undefined;
  });
  expect(new Set(states).size).toBe(1);
});

test('a sync that began before the log was truncated does not make the new entries durable', () => {
  const finishes: (() => void)[] = [];
  const log: Log<Entry> = new Log(
    new SimDisk({
      now: () => 0,
      duration: () => 1,
      schedule: (_time, finish) => finishes.push(finish),
      complete: ({ token }) => log.onDiskCompletion(token),
      fail: ({ error }) => expect(error).toBeUndefined(),
    }),
    raftEntries,
  );
  log.write(1, [
    [1, null],
    [1, null],
    [1, null],
  ]);
  log.write(2, [
    [2, null],
    [2, null],
  ]);
  finishes.shift()!();
  expect(log.durableIndex).toBe(1);
  log.sync();
  finishes.shift()!();
  expect(log.durableIndex).toBe(3);
});
