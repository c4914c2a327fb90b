import { expect, test } from 'vitest';
import { setTimer } from './timer.ts';

test('a timer with a fractional delay never fires early', async () => {
  const earlyFirings: number[] = [];
  const waits = Array.from({ length: 400 }, (_, i) => {
    const delay = i * 0.37;
    const start = performance.now();
    return new Promise<void>((resolve) => {
      setTimer(delay, () => {
        const waited = performance.now() - start;
        if (waited < delay) earlyFirings.push(waited - delay);
        resolve();
      });
    });
  });
  await Promise.all(waits);
  expect(earlyFirings).toEqual([]);
});

test('a cancelled timer does not fire, even if it had been rearmed', async () => {
  let fired = 0;
  const cancels = [0, 5, 30].map((delay) => setTimer(delay, () => fired++));
  for (const cancel of cancels) cancel();
  await new Promise<void>((resolve) => setTimer(40, resolve));
  expect(fired).toBe(0);
});

test('a timer with a delay beyond the range of setTimeout does not fire at once', async () => {
  let fired = false;
  const cancel = setTimer(2 ** 40, () => (fired = true));
  await new Promise<void>((resolve) => setTimer(10, resolve));
  cancel();
  expect(fired).toBe(false);
});
