import { expect, test } from 'vitest';
import { HeapMonitor } from './heap-monitor.ts';

test('the heap monitor rejects a history as too large only if heap usage is still high after garbage collection', () => {
  let live = 0;
  let garbage = 0;
  let collected = 0;
  const room = new HeapMonitor({
    limit: 100 * 2 ** 20,
    usedBytes: () => (live + garbage) * 2 ** 20,
    collect() {
      collected++;
      garbage = 0;
    },
  });
  garbage = 90;
  room.check('some.jsonl', 2 ** 20);
  expect(collected).toBe(1);
  live = 40;
  room.check('some.jsonl', 2 ** 21);
  expect(collected).toBe(1);
  live = 55;
  expect(() => room.check('some.jsonl', 2 ** 30)).toThrow(
    /some.jsonl: exceeded Node’s heap limit of 100 MB after reading 1,024 MB.*--max-old-space-size=200/,
  );
});
