/**
 * Tests clock and disk faults on real raft-kv processes, and how the nodes react to them.
 *
 * @module-tag deep
 */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { raftTrio } from './testing/raft-trio.ts';

const trio = raftTrio();

async function follower(): Promise<string> {
  const leads = await Promise.all(
    trio.host.nodes.map(async (node) => (await trio.host.status(node, 120_000))?.role === 'leader'),
  );
  return trio.host.nodes[leads.indexOf(false)]!;
}

/** The precision in ms of a measured clock error, which is read between two readings of the true time. */
const BLUR = 0.1;

describe('clocks', () => {
  test('a clock bump has the requested offset, survives a restart and ends at once when healed', async () => {
    expect(Math.abs((await trio.host.clockError!('n1'))!)).toBeLessThan(BLUR);
    await trio.host.skew!('n1', { offset: -750, rate: 1 });
    expect(Math.abs((await trio.host.clockError!('n1'))! + 750)).toBeLessThan(BLUR);
    expect(Math.abs((await trio.host.clockError!('n2'))!)).toBeLessThan(BLUR);
    await trio.host.crash('n1');
    expect(await trio.host.clockError!('n1')).toBeUndefined();
    await trio.host.restart('n1');
    expect(Math.abs((await trio.host.clockError!('n1'))! + 750)).toBeLessThan(BLUR);
    await trio.host.skew!('n1', null);
    expect(Math.abs((await trio.host.clockError!('n1'))!)).toBeLessThan(BLUR);
  });

  test('a clock drift grows with elapsed time, also across a restart', async () => {
    const asked = performance.now();
    await trio.host.skew!('n1', { offset: 0, rate: 1.5 });
    const begin = performance.now();
    await trio.host.crash('n1');
    await trio.host.restart('n1');
    const before = performance.now();
    const error = (await trio.host.clockError!('n1'))!;
    const after = performance.now();
    expect(error).toBeGreaterThanOrEqual((before - begin) * 0.5 - BLUR);
    expect(error).toBeLessThanOrEqual((after - asked) * 0.5 + BLUR);
  });

  test('a clock fault on a paused node applies when it resumes', async () => {
    await trio.host.pause('n1');
    await trio.host.skew!('n1', { offset: 100, rate: 1 });
    await trio.host.resume('n1');
    expect(Math.abs((await trio.host.clockError!('n1'))! - 100)).toBeLessThan(BLUR);
  });
});

describe('disks', () => {
  test('a slow disk delays syncs, is counted, and recovers', async () => {
    await trio.write(3);
    await expect.poll(async () => (await trio.host.diskCounters!('n1')).syncs).toBeGreaterThan(0);
    expect((await trio.host.diskCounters!('n1')).slowed).toBe(0);
    for (const node of trio.host.nodes) await trio.host.trouble!(node, { kind: 'slow', delay: 60 });
    const begin = performance.now();
    await trio.write(1);
    expect(performance.now() - begin).toBeGreaterThanOrEqual(59);
    const during = await Promise.all(trio.host.nodes.map((node) => trio.host.diskCounters!(node)));
    expect(during.filter(({ slowed }) => slowed > 0).length).toBeGreaterThanOrEqual(2); // at least a majority of the nodes
    for (const node of trio.host.nodes) await trio.host.trouble!(node, null);
    await trio.write(3);
    const after = (await trio.host.diskCounters!('n1')).syncs;
    await trio.host.crash('n1');
    expect((await trio.host.diskCounters!('n1')).syncs).toBeGreaterThanOrEqual(after);
    await trio.host.restart('n1');
    expect((await trio.host.diskCounters!('n1')).syncs).toBeGreaterThanOrEqual(after);
  });

  test.each(['fail', 'full'] as const)(
    'with the disk fault %s, the node halts, the others keep serving, and it restarts on a healthy disk',
    async (kind) => {
      await trio.write(3);
      const node = await follower();
      await trio.host.trouble!(node, { kind });
      await trio.write(3);
      await expect.poll(() => trio.host.state(node)).toBe('halted');
      expect(trio.events).toMatchObject([
        { node, state: 'halted', reason: expect.stringContaining(kind === 'fail' ? 'EIO' : 'ENOSPC') },
      ]);
      expect((await trio.host.diskCounters!(node)).failed).toBeGreaterThan(0);
      await trio.host.trouble!(node, null);
      await trio.host.restart(node);
      await trio.write(3);
      await expect.poll(async () => (await trio.host.status(node))?.applied).toBeGreaterThanOrEqual(9);
      expect(trio.events).toHaveLength(1);
    },
  );

  test('a disk fault survives a restart', async () => {
    await trio.write(3);
    const node = await follower();
    await trio.host.crash(node);
    await trio.host.trouble!(node, { kind: 'fail' });
    await trio.host.restart(node).catch(() => undefined);
    await trio.write(3);
    await expect.poll(() => trio.host.state(node)).toBe('halted');
  });

  test('a node that a disk fault halts has exited by the time the fault ends', async () => {
    await trio.write(3);
    const node = await follower();
    for (let round = 0; round < 5; round++) {
      await trio.host.trouble!(node, { kind: 'fail' });
      await trio.invoke({ f: 'put', key: 'k', value: `${round}` });
      await trio.host.trouble!(node, null);
      const seen = trio.host.state(node);
      await trio.host.status(node, 120_000); // once the node responds, it has handled all earlier events
      expect(trio.host.state(node)).toBe(seen);
      if (seen === 'halted') await trio.host.restart(node);
    }
    expect(trio.events.every(({ state }) => state === 'halted')).toBe(true);
  });
});

test('a request to a starting node is answered once it has started', async () => {
  await trio.host.crash('n1');
  const restarted = trio.host.restart('n1');
  while (trio.host.state('n1') !== 'up') await new Promise(setImmediate);
  expect(await trio.host.clockError!('n1')).toBeDefined();
  await restarted;
});

describe('a flipped bit', () => {
  test('a flipped bit in the middle of the log halts the node, and the others keep serving', async () => {
    await trio.write(20);
    await trio.replicated(20);
    const node = await follower();
    await expect(trio.host.flip!(node, 0.5)).rejects.toThrow(`${node} is up`);
    await trio.host.crash(node);
    const before = readFileSync(join(trio.directory, node, 'data', 'log'));
    // The small file `hard-state` sorts before `log`, so the middle of the data is in `log`.
    const place = await trio.host.flip!(node, 0.5);
    expect(place?.file).toBe('log');
    const after = readFileSync(join(trio.directory, node, 'data', 'log'));
    expect([...after].flatMap((byte, offset) => (byte === before[offset] ? [] : [offset]))).toEqual([
      place!.offset,
    ]);
    await trio.host.restart(node).catch(() => undefined); // the restart may or may not reject, depending on how soon the node exits
    await expect.poll(() => trio.host.state(node)).toBe('halted');
    expect(trio.events).toMatchObject([
      { node, state: 'halted', reason: expect.stringMatching(/^log: .* at byte \d+/) },
    ]);
    await trio.write(3);
    expect(statSync(join(trio.directory, node, 'data', 'log')).size).toBe(before.length);
  });
});
