import { closeSync, ftruncateSync, mkdtempSync, openSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { onSlowStep } from '../../platform/node/slow-steps.ts';
import { cachedBytes, cachedDigest } from './site-cache.ts';

function openProgram(size: number): { readonly cache: string; readonly fd: number } {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-cache-'));
  const fd = openSync(join(folder, 'server'), 'w+');
  ftruncateSync(fd, size);
  onTestFinished(() => {
    closeSync(fd);
    rmSync(folder, { recursive: true });
  });
  return { cache: join(folder, 'cache'), fd };
}

test.each([
  [1e6, []],
  [50e6, [expect.stringMatching(/^analyzing .* \(50 MB\); later runs/)]],
])('a program of %i bytes is analyzed once, and announced beforehand if it is large', (size, notices) => {
  const { cache, fd } = openProgram(size);
  const events: string[] = [];
  onTestFinished(onSlowStep((text) => events.push(text)));
  const analyze = (): Buffer => Buffer.of(events.push('analyzed'));
  expect(cachedBytes(cache, 'a', analyze, fd)).toEqual(cachedBytes(cache, 'a', analyze, fd));
  expect([events, readdirSync(cache).length]).toEqual([[...notices, 'analyzed'], 1]);
});

test('the digest of a large file is kept once the file has settled, and until it changes', () => {
  onTestFinished(() => void vi.useRealTimers());
  vi.setSystemTime(Date.now());
  const { cache, fd } = openProgram(50e6);
  let count = 0;
  const digest = (): string => cachedDigest(cache, fd, 'sum', () => String(++count));
  expect([digest(), digest()]).toEqual(['1', '2']);
  vi.setSystemTime(Date.now() + 3_600_000);
  expect([digest(), digest()]).toEqual(['3', '3']);
  ftruncateSync(fd, 51e6);
  expect(digest()).toBe('4');
});
