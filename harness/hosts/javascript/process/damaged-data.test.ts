/**
 * Tests a real raft-kv node on a damaged data directory. A torn last record, as a crash leaves it, is truncated. Any
 * other damage is corruption, and the node refuses to serve.
 *
 * @module-tag deep
 */
import { appendFileSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { useRaftTrio } from './testing/raft-trio.ts';

const cluster = useRaftTrio();
/** The number of writes, enough to have records before and after the damaged one. */
const WRITE_COUNT = 20;

/** Returns the path of the node's log, which is its largest file. */
function findLogFile(node: string): string {
  const data = join(cluster.directory, node, 'data');
  const files = readdirSync(data).map((name) => join(data, name));
  return files.sort((a, b) => statSync(b).size - statSync(a).size)[0]!;
}

test('a node discards an incomplete last record of its log and keeps serving', async () => {
  await cluster.write(WRITE_COUNT);
  await cluster.waitForReplication(WRITE_COUNT);
  await cluster.host.crash('n1');
  const log = findLogFile('n1');
  const originalSize = statSync(log).size;
  // Append a torn record: the first 11 of the 12 bytes of a record header.
  appendFileSync(log, readFileSync(log).subarray(0, 11));
  await cluster.host.restart('n1');
  expect(cluster.host.state('n1')).toBe('up');
  await expect
    .poll(() => readFileSync(join(cluster.directory, 'n1', 'node.log'), 'utf8'))
    .toMatch(/incomplete end/);
  await cluster.write(WRITE_COUNT);
  await expect.poll(async () => (await cluster.host.status('n1'))?.commit).toBeGreaterThanOrEqual(40);
  expect(statSync(log).size).toBeGreaterThan(originalSize - 1);
  expect(cluster.events).toEqual([]);
});

test('a node with a flipped bit in its log halts with the file and offset, and the others keep serving', async () => {
  await cluster.write(WRITE_COUNT);
  await cluster.waitForReplication(WRITE_COUNT);
  await cluster.host.crash('n1');
  const log = findLogFile('n1');
  const bytes = readFileSync(log);
  const middle = bytes.length >> 1;
  bytes[middle] = bytes[middle]! ^ 0x10;
  writeFileSync(log, bytes);
  await cluster.host.restart('n1').catch(() => undefined); // the restart may or may not reject, depending on how soon the node exits
  await expect.poll(() => cluster.host.state('n1')).toBe('halted');
  expect(cluster.events).toHaveLength(1);
  expect(cluster.events[0]).toMatchObject({ node: 'n1', state: 'halted' });
  const offset = Number(/\b(?:byte|offset) (\d+)/.exec(cluster.events[0]!.reason)?.[1]);
  expect(cluster.events[0]!.reason).toContain(log.split('/').at(-1)!);
  expect(offset).toBeGreaterThan(0);
  expect(offset).toBeLessThanOrEqual(middle);
  expect(await cluster.invoke({ f: 'get', key: 'k3' })).toMatchObject({ type: 'ok', value: 'x'.repeat(50) });
});
