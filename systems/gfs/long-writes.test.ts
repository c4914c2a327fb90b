/**
 * Tests long, pipelined writes while the network loses, duplicates and reorders messages and chunkservers crash.
 * Acknowledged data must be complete, and must never overwrite later writes.
 *
 * @module-tag deep
 */
import { expect, test } from 'vitest';
import { caseCount } from '../../testing/same-draws.ts';
import type { Completion } from '../contract.ts';
import { beginOperation, runUntilComplete, startedCluster } from './testing/drive.ts';

const WRITE_SIZE = 3_400_000;
const OPTIONS = {
  chunkSize: 4_194_304,
  compactAfter: 16_777_216,
  lease: 300,
  deadAfter: 200,
  heartbeat: 50,
  attemptTimeout: 200,
};

const SEEDS = Array.from({ length: caseCount(12, 1) }, (_, before) => before + 1);

test.each(SEEDS)(
  'long GFS writes stay correct under message loss and chunkserver crashes (seed %i)',
  (seed) => {
    const cluster = startedCluster({
      seed,
      options: { ...OPTIONS, pushBuffer: seed % 2 === 0 ? 1_500_000 : 67_108_864 },
      settings: { loss: 0.02, duplicate: 0.05, reorder: 0.1, latency: { min: 1, max: 5 } },
    });
    let crashes = 0;
    const crash = (): void => {
      const id = cluster.nodes[1 + (crashes++ % (cluster.nodes.length - 1))]!;
      cluster.crashNow(id, (pending) => ({ operations: crashes % (pending + 1), tornBytes: 0 }));
      cluster.getNode(id).start();
    };
    const written = (data: string): Completion => {
      const write = beginOperation(
        cluster.client(),
        'write',
        '/a',
        { offset: 7, data, create: true },
        30_000,
      );
      for (let event = 1; write.completion === undefined; event++) {
        if (event % 120 === 0 && crashes < 12) crash();
        cluster.queue.step();
      }
      return write.completion;
    };

    for (const letter of ['a', 'b', 'c']) {
      expect(written(letter.repeat(WRITE_SIZE))).toMatchObject({ type: 'ok' });
      const read = runUntilComplete(
        cluster,
        beginOperation(cluster.client(), 'read', '/a', { offset: 7, length: WRITE_SIZE }, 30_000),
      );
      const found = typeof read.value === 'string' ? read.value : '';
      expect(found.length).toBe(WRITE_SIZE);
      expect(found === letter.repeat(WRITE_SIZE)).toBe(true);
    }
    expect(crashes).toBeGreaterThan(2);
  },
);
