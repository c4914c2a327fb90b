import { expect, test } from 'vitest';
import { holdLines, holdText } from './hold-text.ts';
import type { HeldThread } from './hold.ts';

const heldThread: HeldThread = {
  hold: { binary: 'b', at: 0x4d2, from: 0, pass: 1, for: 4 },
  path: '/usr/lib/libsqlite3.so.0',
  location: { function: 'walCheckpoint', file: '/src/wal.c', line: 2190 },
  pid: 100,
  thread: 3,
  time: 1,
  lasted: 4,
  meanwhile: [{ pid: 100, thread: 1 }],
};

test('a hold is described by its source line, or else by its function or its address', () => {
  expect(
    [heldThread.location, { function: 'walCheckpoint' }, {}].map((location) =>
      holdText({ ...heldThread, location }),
    ),
  ).toEqual([
    'thread 3 was held for 4 ms in walCheckpoint (wal.c:2190), while thread 1 ran',
    'thread 3 was held for 4 ms in walCheckpoint (libsqlite3.so.0+0x4d2), while thread 1 ran',
    'thread 3 was held for 4 ms at libsqlite3.so.0+0x4d2, while thread 1 ran',
  ]);
});

test('the report says that a failure needs its holds only if shrinking completed', () => {
  expect(holdLines([heldThread], true)[0]).toBe('The failure needs 1 hold:');
  expect(holdLines([heldThread], false).join('\n')).not.toContain('needs');
});

test('holds at several instructions of one line are listed once', () => {
  const location = { function: 'add', file: 'account.c', line: 17 };
  const held = [1, 2, 3].map((at) => ({ ...heldThread, location, hold: { ...heldThread.hold, at } }));
  expect(holdLines(held, true).slice(1)).toEqual([
    expect.stringMatching(/account\.c:17.*the last of 3 holds there/),
  ]);
});
