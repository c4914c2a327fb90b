/**
 * Damages the log file byte by byte, and tests how the log recovers at startup.
 *
 * @module-tag deep
 */
import { expect, test } from 'vitest';
import { EventQueue } from '../../harness/hosts/javascript/sim/event-queue.ts';
import { LOSE_ALL_UNSYNCED, SimDisk } from '../../harness/hosts/javascript/sim/disk.ts';
import { raftEntries } from '../raft-kv/entry.ts';
import type { Entry } from '../raft-kv/replicated.ts';
import { CorruptFile } from './json-records.ts';
import { Log } from './log.ts';

function createFixture() {
  const queue = new EventQueue();
  const log: { current?: Log<Entry> } = {};
  const disk = new SimDisk({
    now: () => queue.now,
    schedule: (time, finish) => void queue.scheduleAt(time, 'disk', finish),
    duration: () => 1,
    complete: ({ token }) => {
      log.current?.onDiskCompletion(token);
      log.current?.sync();
    },
    fail: ({ error }) => expect(error).toBeUndefined(),
  });
  log.current = new Log(disk, raftEntries);
  return { queue, disk, log: log.current };
}

const putEntry = (value: string): Entry => [1, ['put', 1, 1, 'x', value]];

/** Returns a log after three syncs, the last with two runs of entries. With `rewritten`, the file is also compacted. */
function syncedLog(rewritten: boolean) {
  const { queue, disk, log } = createFixture();
  log.write(1, [putEntry('one')]);
  queue.run(5);
  log.write(2, [putEntry('two'), putEntry('three')]);
  queue.run(5);
  log.write(4, [putEntry('four')]);
  log.write(5, [putEntry('five')]);
  queue.run(5);
  if (rewritten) {
    log.compact(2);
    queue.run(5);
  }
  expect(log.durableIndex).toBe(5);
  return { disk, log };
}

function recoverLog(disk: SimDisk): Log<Entry> {
  const log = new Log(disk, raftEntries);
  log.recover();
  return log;
}

test.each([false, true])(
  'a flipped bit never silently loses a synced log entry (log rewritten: %s)',
  (rewritten) => {
    const bits = 8 * syncedLog(rewritten).disk.read('log')!.length;
    let noticed = 0;
    for (let bit = 0; bit < bits; bit++) {
      const { disk, log } = syncedLog(rewritten);
      disk.flipBitAtFraction((bit + 0.5) / bits);
      try {
        const recovered = recoverLog(disk);
        for (let index = log.start.index + 1; index <= 5; index++) {
          expect(recovered.at(index), `bit ${bit}, entry ${index}`).toEqual(log.at(index));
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
  const { log: whole } = syncedLog(false);
  for (let operations = 0; operations <= 4; operations++) {
    for (let tornBytes = 0; tornBytes < 60; tornBytes++) {
      const { disk, log } = syncedLog(false);
      log.write(6, [putEntry('six')]);
      log.write(7, [putEntry('seven')]);
      disk.crash(() => ({ operations, tornBytes }));
      const recovered = recoverLog(disk);
      for (let index = 1; index <= 5; index++) expect(recovered.at(index)).toEqual(whole.at(index));
      expect(recovered.lastIndex).toBeGreaterThanOrEqual(5);
    }
  }
});

test('after a log is truncated, new entries follow the point of truncation', () => {
  const { disk, log } = syncedLog(false);
  log.write(6, [putEntry('six')]);
  disk.crash(() => ({ operations: 0, tornBytes: 20 }));
  const recovered = recoverLog(disk);
  expect(recovered.lastIndex).toBe(5);
  recovered.write(6, [putEntry('another six')]);
  disk.crash((pending) => ({ operations: pending, tornBytes: 0 }));
  expect(recoverLog(disk).at(6)).toEqual(putEntry('another six'));
  disk.crash(LOSE_ALL_UNSYNCED);
});
