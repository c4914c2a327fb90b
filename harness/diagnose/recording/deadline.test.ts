import { once } from 'node:events';
import { expect, test, vi } from 'vitest';
import { OutOfTimeError, runBefore } from './deadline.ts';

const { signal } = new AbortController();

test('a run that ends in time gives its result, and none starts after the deadline', async () => {
  const run = vi.fn(() => Promise.resolve('passed'));
  await expect(runBefore(Infinity, signal, run)).resolves.toBe('passed');
  await expect(runBefore(performance.now(), signal, run)).rejects.toThrow(OutOfTimeError);
  expect(run).toHaveBeenCalledOnce();
});

test('a run is aborted at the deadline, and what it then resolves with does not count', async () => {
  const run = (limited: AbortSignal): Promise<string> => once(limited, 'abort').then(() => 'passed');
  await expect(runBefore(performance.now() + 20, signal, run)).rejects.toThrow(OutOfTimeError);
});
