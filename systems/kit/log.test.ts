/** Damages the log file byte by byte, and tests how the log recovers at startup. */
import { expect, test } from 'vitest';
import { EventQueue } from '../../harness/hosts/sim/event-queue.ts';
import { LOSE_ALL, SimDisk } from '../../harness/hosts/sim/disk.ts';
import { raftEntries } from '../raft-kv/entry.ts';
import type { Entry } from '../raft-kv/replicated.ts';
import { CorruptFile } from './json-records.ts';
import { Log } from './log.ts';

function rig() {
  const queue = new EventQueue();
  const log: { current?: Log<Entry> } = {};
  const disk = new SimDisk({
    now: () => queue.now,
    schedule: (time, finish) => void queue.at(time, 'disk', finish),
    duration: () => 1,
    complete: ({ token }) => {
      log.current?.completed(token);
      log.current?.sync();
    },
    fail: ({ error }) => expect(error).toBeUndefined(),
  });
  log.current = new Log(disk, raftEntries);
  return { queue, disk, log: log.current };
}

const put = (value: string): Entry => [1, ['put', 1, 1, 'x', value]];

/** Returns a log after three syncs, the last with two runs of entries. With `rewritten`, the file is also compacted. */
function synced(rewritten: boolean) {
  const { queue, disk, log } = rig();
  log.write(1, [put('one')]);
  queue.run(5);
  log.write(2, [put('two'), put('three')]);
  queue.run(5);
  log.write(4, [put('four')]);
  log.write(5, [put('five')]);
  queue.run(5);
  if (rewritten) {
    log.compact(2);
    queue.run(5);
  }
  expect(log.durable).toBe(5);
  return { disk, log };
}

function recovered(disk: SimDisk): Log<Entry> {
  const log = new Log(disk, raftEntries);
  log.recover();
  return log;
}

test.each([false, true])(
  'a flipped bit never silently loses a synced log entry (log rewritten: %s)',
  (rewritten) => {
    const bits = 8 * synced(rewritten).disk.read('log')!.length;
    let noticed = 0;
    for (let bit = 0; bit < bits; bit++) {
      const { disk, log } = synced(rewritten);
      disk.flip((bit + 0.5) / bits);
      try {
        const again = recovered(disk);
        for (let index = log.start.index + 1; index <= 5; index++) {
          expect(again.at(index), `bit ${bit}, entry ${index}`).toEqual(log.at(index));
        }
      } catch (error) {
        if (!(error instanceof CorruptFile)) throw error;
        noticed++;
      }
    }
    // Every flipped bit is detected, except those in the last 12-byte end-of-sync marker.
    expect(noticed).toBe(bits - 8 * 12);
  },
);

test('a crash keeps all synced entries, and unsynced leftovers are not mistaken for corruption', () => {
  const { log: whole } = synced(false);
  for (let operations = 0; operations <= 4; operations++) {
    for (let torn = 0; torn < 60; torn++) {
      const { disk, log } = synced(false);
      log.write(6, [put('six')]);
      log.write(7, [put('seven')]);
      disk.crash(() => ({ operations, torn }));
      const again = recovered(disk);
      for (let index = 1; index <= 5; index++) expect(again.at(index)).toEqual(whole.at(index));
      expect(again.lastIndex).toBeGreaterThanOrEqual(5);
    }
  }
});

test('after a log is truncated, new entries follow the point of truncation', () => {
  const { disk, log } = synced(false);
  log.write(6, [put('six')]);
  disk.crash(() => ({ operations: 0, torn: 20 }));
  const again = recovered(disk);
  expect(again.lastIndex).toBe(5);
  again.write(6, [put('another six')]);
  disk.crash((pending) => ({ operations: pending, torn: 0 }));
  expect(recovered(disk).at(6)).toEqual(put('another six'));
  disk.crash(LOSE_ALL);
});
