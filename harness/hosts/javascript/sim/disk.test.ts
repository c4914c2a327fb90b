import { expect, test } from 'vitest';
import type { DiskCompletion } from '../../../../systems/contract.ts';
import { LOSE_ALL_UNSYNCED, SimDisk } from './disk.ts';
import { EventQueue } from './event-queue.ts';

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

function setUpDisk(duration = 10) {
  const queue = new EventQueue();
  const completions: DiskCompletion[] = [];
  const disk = new SimDisk({
    now: () => queue.now,
    schedule: (time, finish) => void queue.scheduleAt(time, 'disk', finish),
    duration: () => duration,
    complete: (completion) => completions.push(completion),
    fail: (completion) => completions.push(completion),
  });
  const text = (file: string): string | undefined => {
    const read = disk.read(file);
    return read && new TextDecoder().decode(read);
  };
  return { queue, completions, disk, text };
}

test('written data on a simulated disk is readable immediately, and durable only after a sync', () => {
  const { queue, completions, disk, text } = setUpDisk();
  disk.append('log', bytesOf('one'));
  expect(text('log')).toBe('one');
  const token = disk.sync('log');
  disk.append('log', bytesOf(' two'));
  queue.run(9);
  expect(completions).toEqual([]);
  queue.run(1);
  expect(completions).toEqual([{ token }]);
  disk.crash(LOSE_ALL_UNSYNCED);
  expect(text('log')).toBe('one');
});

test('a crash before a sync completes loses the unsynced data and a newly created file', () => {
  const { queue, disk, text } = setUpDisk();
  disk.append('log', bytesOf('one'));
  disk.sync('log');
  queue.run(5);
  disk.crash(LOSE_ALL_UNSYNCED);
  expect(text('log')).toBeUndefined();
  expect(disk.list()).toEqual([]);
});

test('a crash may keep a prefix of the unsynced appends and tear the next one', () => {
  const { disk, text } = setUpDisk();
  disk.append('log', bytesOf('one'));
  disk.append('log', bytesOf('two'));
  disk.append('log', bytesOf('three'));
  disk.crash(() => ({ operations: 1, tornBytes: 2 }));
  expect(text('log')).toBe('onetw');
});

test('file replacement on a simulated disk is atomic, even with torn writes', () => {
  const { queue, disk, text } = setUpDisk();
  disk.replace('vote', bytesOf('old'));
  queue.run(10);
  disk.replace('vote', bytesOf('new'));
  disk.crash(() => ({ operations: 0, tornBytes: 2 }));
  expect(text('vote')).toBe('old');
  disk.replace('vote', bytesOf('new'));
  disk.crash(() => ({ operations: 1, tornBytes: 0 }));
  expect(text('vote')).toBe('new');
});

test('disk operations take effect in the order in which they were requested', () => {
  const { queue, disk, text } = setUpDisk();
  disk.append('log', bytesOf('abcdef'));
  disk.truncate('log', 3);
  disk.append('log', bytesOf('X'));
  expect(text('log')).toBe('abcX');
  disk.replace('log', bytesOf('new file'));
  disk.truncate('log', 3);
  disk.append('log', bytesOf('!'));
  disk.remove('gone');
  disk.sync('log');
  queue.run(20); // the two syncs run one after the other
  disk.crash(LOSE_ALL_UNSYNCED);
  expect(text('log')).toBe('new!');
  disk.remove('log');
  expect(disk.list()).toEqual([]);
  disk.crash(LOSE_ALL_UNSYNCED);
  expect(disk.list()).toEqual(['log']);
});

test('the simulated disk never modifies the buffers that a node passes in', () => {
  const { queue, disk, text } = setUpDisk();
  const inputBytes = bytesOf('given');
  disk.replace('file', inputBytes);
  disk.truncate('file', 2);
  disk.append('file', bytesOf('+++'));
  queue.run(10);
  expect(text('file')).toBe('gi+++');
  expect(new TextDecoder().decode(inputBytes)).toBe('given');
});

test('syncs of one file complete in the order in which they were requested', () => {
  const queue = new EventQueue();
  const durations = [10, 1];
  const ended: number[] = [];
  const disk = new SimDisk({
    now: () => queue.now,
    schedule: (time, finish) => void queue.scheduleAt(time, 'disk', finish),
    duration: () => durations.shift()!,
    complete: ({ token }) => ended.push(token),
    fail: ({ error }) => expect(error).toBeUndefined(),
  });
  const first = disk.sync('log');
  const second = disk.sync('log');
  queue.run(20);
  expect(ended).toEqual([first, second]);
});

test('a slow disk delays and counts every sync', () => {
  const { queue, completions, disk } = setUpDisk();
  disk.setFault = { kind: 'slow', delay: 100 };
  disk.sync('log');
  queue.run(109);
  expect(completions).toEqual([]);
  queue.run(1);
  expect(completions).toHaveLength(1);
  expect(disk.counters).toEqual({ syncs: 1, slowed: 1, failed: 0 });
});

test('a failing disk reports an error for each sync, and nothing becomes durable', () => {
  const { queue, completions, disk, text } = setUpDisk();
  disk.setFault = { kind: 'fail' };
  disk.append('log', bytesOf('one'));
  disk.sync('log');
  queue.run(10);
  expect(completions[0]?.error).toMatch(/EIO/);
  disk.crash(LOSE_ALL_UNSYNCED);
  expect(text('log')).toBeUndefined();
  expect(disk.counters).toEqual({ syncs: 1, slowed: 0, failed: 1 });
});

test('on a full disk, growing a file fails and shortening it works', () => {
  const { queue, completions, disk } = setUpDisk();
  disk.append('log', bytesOf('one'));
  disk.sync('log');
  queue.run(10);
  completions.length = 0;
  disk.setFault = { kind: 'full' };
  disk.truncate('log', 1);
  const shortened = disk.sync('log');
  disk.append('log', bytesOf('two'));
  const grown = disk.sync('log');
  const replaced = disk.replace('vote', bytesOf('x'));
  queue.run(30);
  const errorOf = (token: number): string | undefined =>
    completions.find((completion) => completion.token === token)!.error;
  expect(errorOf(shortened)).toBeUndefined();
  expect(errorOf(grown)).toMatch(/ENOSPC/);
  expect(errorOf(replaced)).toMatch(/ENOSPC/);
});

test('a bit flip changes one bit at the sampled position', () => {
  const { queue, disk } = setUpDisk();
  disk.append('a', new Uint8Array(10));
  disk.append('b', new Uint8Array(30));
  disk.sync('a');
  disk.sync('b');
  queue.run(20);
  expect(disk.flipBitAtFraction(0)).toEqual({ file: 'a', offset: 0 });
  expect(disk.flipBitAtFraction(0.25)).toEqual({ file: 'b', offset: 0 });
  expect(disk.flipBitAtFraction(0.9999)).toEqual({ file: 'b', offset: 29 });
  expect([...disk.read('a')!]).toEqual([1, ...new Array<number>(9).fill(0)]);
  expect(disk.read('b')![29]).toBe(128);
});

test('a bit flip at a given byte applies only if that byte is durable', () => {
  const { queue, disk } = setUpDisk();
  disk.append('log', new Uint8Array(10));
  disk.sync('log');
  queue.run(10);
  disk.append('log', new Uint8Array(10));
  disk.flipBit('log', 9, 2);
  expect([...disk.read('log')!].slice(8, 11)).toEqual([0, 4, 0]);
  expect(() => disk.flipBit('log', 10, 0)).toThrow('log has no byte 10');
  expect(() => disk.flipBit('vote', 0, 0)).toThrow('vote has no byte 0');
});

test('a bit flip on an empty disk has no effect', () => {
  const { disk } = setUpDisk();
  disk.append('log', bytesOf('not durable'));
  expect(disk.flipBitAtFraction(0.5)).toBeUndefined();
});
