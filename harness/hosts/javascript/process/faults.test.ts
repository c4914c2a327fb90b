/**
 * Tests clock and disk faults on real raft-kv processes, and how the nodes react to them.
 *
 * @module-tag deep
 */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { useRaftTrio } from './testing/raft-trio.ts';

const cluster = useRaftTrio();

async function findFollower(): Promise<string> {
  const leads = await Promise.all(
    cluster.host.nodes.map(async (node) => (await cluster.host.status(node, 120_000))?.role === 'leader'),
  );
  return cluster.host.nodes[leads.indexOf(false)]!;
}

/** The precision in ms of a measured clock error, which is read between two readings of the true time. */
const CLOCK_TOLERANCE_MS = 0.1;

/** Asks again if the node takes longer to answer than the host waits. */
const clockError = (node: string): Promise<number> =>
  vi.waitFor(async () => (await cluster.host.clockError!(node)) ?? expect.fail('no report'), 120_000);

describe('clocks', () => {
  test('a clock bump has the requested offset, survives a restart and ends at once when healed', async () => {
    expect(Math.abs(await clockError('n1'))).toBeLessThan(CLOCK_TOLERANCE_MS);
    await cluster.host.skew!('n1', { offset: -750, rate: 1 });
    expect(Math.abs((await clockError('n1')) + 750)).toBeLessThan(CLOCK_TOLERANCE_MS);
    expect(Math.abs(await clockError('n2'))).toBeLessThan(CLOCK_TOLERANCE_MS);
    await cluster.host.crash('n1');
    expect(await cluster.host.clockError!('n1')).toBeUndefined();
    await cluster.host.restart('n1');
    expect(Math.abs((await clockError('n1')) + 750)).toBeLessThan(CLOCK_TOLERANCE_MS);
    await cluster.host.skew!('n1', null);
    expect(Math.abs(await clockError('n1'))).toBeLessThan(CLOCK_TOLERANCE_MS);
  });

  test('a clock drift grows with elapsed time, also across a restart', async () => {
    const startTime = performance.now();
    await cluster.host.skew!('n1', { offset: 0, rate: 1.5 });
    const begin = performance.now();
    await cluster.host.crash('n1');
    await cluster.host.restart('n1');
    const before = performance.now();
    const error = await clockError('n1');
    const after = performance.now();
    expect(error).toBeGreaterThanOrEqual((before - begin) * 0.5 - CLOCK_TOLERANCE_MS);
    expect(error).toBeLessThanOrEqual((after - startTime) * 0.5 + CLOCK_TOLERANCE_MS);
  });

  test('a clock reading is not taken from an earlier request for the status', async () => {
    await cluster.host.skew!('n1', { offset: 0, rate: 1.5 });
    const begin = performance.now();
    const status = cluster.host.status('n1', 120_000);

    // Block this process, as a busy machine would, so that the node's answer stays unread.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
    const before = performance.now();

    expect(await clockError('n1')).toBeGreaterThanOrEqual((before - begin) * 0.5 - CLOCK_TOLERANCE_MS);
    await status;
  });

  test('a clock fault on a paused node applies when it resumes', async () => {
    await cluster.host.pause('n1');
    await cluster.host.skew!('n1', { offset: 100, rate: 1 });
    await cluster.host.resume('n1');
    expect(Math.abs((await clockError('n1')) - 100)).toBeLessThan(CLOCK_TOLERANCE_MS);
  });
});

describe('disks', () => {
  test('a slow disk delays syncs, is counted, and recovers', async () => {
    await cluster.write(3);
    await expect.poll(async () => (await cluster.host.diskCounters!('n1')).syncs).toBeGreaterThan(0);
    expect((await cluster.host.diskCounters!('n1')).slowed).toBe(0);
    for (const node of cluster.host.nodes) await cluster.host.trouble!(node, { kind: 'slow', delay: 60 });
    const begin = performance.now();
    await cluster.write(1);
    expect(performance.now() - begin).toBeGreaterThanOrEqual(59);
    const during = await Promise.all(cluster.host.nodes.map((node) => cluster.host.diskCounters!(node)));
    expect(during.filter(({ slowed }) => slowed > 0).length).toBeGreaterThanOrEqual(2); // at least a majority of the nodes
    for (const node of cluster.host.nodes) await cluster.host.trouble!(node, null);
    await cluster.write(3);
    const after = (await cluster.host.diskCounters!('n1')).syncs;
    await cluster.host.crash('n1');
    expect((await cluster.host.diskCounters!('n1')).syncs).toBeGreaterThanOrEqual(after);
    await cluster.host.restart('n1');
    expect((await cluster.host.diskCounters!('n1')).syncs).toBeGreaterThanOrEqual(after);
  });

  test.each(['fail', 'full'] as const)(
    'with the disk fault %s, the node halts, the others keep serving, and it restarts on a healthy disk',
    async (kind) => {
      await cluster.write(3);
      const node = await findFollower();
      await cluster.host.trouble!(node, { kind });
      await cluster.write(3);
      await expect.poll(() => cluster.host.state(node)).toBe('halted');
      expect(cluster.events).toMatchObject([
        { node, state: 'halted', reason: expect.stringContaining(kind === 'fail' ? 'EIO' : 'ENOSPC') },
      ]);
      expect((await cluster.host.diskCounters!(node)).failed).toBeGreaterThan(0);
      await cluster.host.trouble!(node, null);
      await cluster.host.restart(node);
      await cluster.write(3);
      await expect.poll(async () => (await cluster.host.status(node))?.applied).toBeGreaterThanOrEqual(9);
      expect(cluster.events).toHaveLength(1);
    },
  );

  test('a disk fault survives a restart', async () => {
    await cluster.write(3);
    const node = await findFollower();
    await cluster.host.crash(node);
    await cluster.host.trouble!(node, { kind: 'fail' });
    await cluster.host.restart(node).catch(() => undefined);
    await cluster.write(3);
    await expect.poll(() => cluster.host.state(node)).toBe('halted');
  });

  test('a node that a disk fault halts has exited by the time the fault ends', async () => {
    await cluster.write(3);
    const node = await findFollower();
    for (let round = 0; round < 5; round++) {
      await cluster.host.trouble!(node, { kind: 'fail' });
      await cluster.invoke({ f: 'put', key: 'k', value: `${round}` });
      await cluster.host.trouble!(node, null);
      const seen = cluster.host.state(node);
      await cluster.host.status(node, 120_000); // once the node responds, it has handled all earlier events
      expect(cluster.host.state(node)).toBe(seen);
      if (seen === 'halted') await cluster.host.restart(node);
    }
    expect(cluster.events.every(({ state }) => state === 'halted')).toBe(true);
  });
});

test('a request to a starting node is answered once it has started', async () => {
  await cluster.host.crash('n1');
  const restarted = cluster.host.restart('n1');
  while (cluster.host.state('n1') !== 'up') await new Promise(setImmediate);
  expect(await cluster.host.status('n1', 120_000)).toBeDefined();
  await restarted;
});

describe('a flipped bit', () => {
  test('a flipped bit in the middle of the log halts the node, and the others keep serving', async () => {
    await cluster.write(20);
    await cluster.waitForReplication(20);
    const node = await findFollower();
    await expect(cluster.host.flip!(node, 0.5)).rejects.toThrow(`${node} is up`);
    await cluster.host.crash(node);
    const before = readFileSync(join(cluster.directory, node, 'data', 'log'));
    // The small file `hard-state` sorts before `log`, so the middle of the data is in `log`.
    const place = await cluster.host.flip!(node, 0.5);
    expect(place?.file).toBe('log');
    const after = readFileSync(join(cluster.directory, node, 'data', 'log'));
    expect([...after].flatMap((byte, offset) => (byte === before[offset] ? [] : [offset]))).toEqual([
      place!.offset,
    ]);
    await cluster.host.restart(node).catch(() => undefined); // the restart may or may not reject, depending on how soon the node exits
    await expect.poll(() => cluster.host.state(node)).toBe('halted');
    expect(cluster.events).toMatchObject([
      { node, state: 'halted', reason: expect.stringMatching(/^log: .* at byte \d+/) },
    ]);
    await cluster.write(3);
    expect(statSync(join(cluster.directory, node, 'data', 'log')).size).toBe(before.length);
  });
});
