/** Tests the machine code with which `clock` faults skew a program's time without the tracer. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { check } from './support.mjs';

const HOUR_MS = 3_600_000;

await check('clock: a fault in real time changes the offset and the rate of a running program', async () => {
  const { ProcessClock } = await import('../../dist/harness/hosts/programs/nodes/clock/vdso.js');
  const child = spawn('./clock', { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const expectTime = async (skewed) => {
    const before = Date.now();
    child.stdin.write('\n');
    const times = (await lines.next()).value.split(' ').map(Number);
    const after = Date.now() + 1;
    for (const time of times)
      assert.ok(skewed(before) - 1 <= time && time <= skewed(after), `${time} is not ${skewed(before)}`);
  };
  try {
    await expectTime((time) => time);
    const clock = await ProcessClock.attach(child.pid);
    const start = Date.now() - HOUR_MS;
    for (const [offset, rate] of [
      [90_000, 1],
      [-7500, 1],
      [0, 2],
      [250, 0.5],
      [0, 1],
    ]) {
      const gain = BigInt((rate - 1) * 2 ** 32);
      clock.set({ offset: BigInt(offset * 1e6), startTime: BigInt(start) * 1_000_000n, gain });
      await expectTime((time) => start + (time - start) * rate + offset);
    }
    clock.close();
  } finally {
    child.stdin.end();
  }
});
