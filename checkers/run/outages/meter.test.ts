import { expect, test } from 'vitest';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { OutageMeter } from './meter.ts';

function liveBytes(): number {
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  return process.memoryUsage().heapUsed;
}

test.each([
  { latencyMs: 2, maxBytes: 15 },
  { latencyMs: 150, maxBytes: 400 },
])('a write that succeeds in $latencyMs ms leaves less than $maxBytes bytes', ({ latencyMs, maxBytes }) => {
  const writes = 100_000;
  const before = liveBytes();
  const meter = new OutageMeter();
  for (let at = 0; at < writes; at++) {
    const put = { process: 0, f: 'put', key: `k${at % 5}`, value: at };
    meter.push({ ...put, index: 2 * at, type: 'invoke', time: at * 2e8 });
    meter.push({ ...put, index: 2 * at + 1, type: 'ok', time: at * 2e8 + latencyMs * 1e6 });
  }

  expect((liveBytes() - before) / writes).toBeLessThan(maxBytes);
  // Keeps the meter alive until it has been weighed.
  expect(meter.cluster).toBeDefined();
});
