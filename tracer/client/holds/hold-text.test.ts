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

test('an injected thread delay is described by its source line, or else by its function or its address', () => {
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

test('the report says that a failure needs its thread delays, or a long one, only if shrinking completed', () => {
  const long = [{ ...heldThread, lasted: 30 }];
  expect(holdLines(long, true).join('\n')).toMatch(
    /^The failure needs 1 hold:.*It needs a long hold \(30 ms\)/s,
  );
  expect(holdLines([heldThread], true).join('\n')).not.toContain('It needs');
  expect(holdLines(long, false).join('\n')).not.toContain('needs');
});
