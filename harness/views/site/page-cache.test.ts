import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { PageCache } from './page-cache.ts';

const folder = temporaryFolder('faultline-pages-');

test('a page is built once, its rest only on request, and both again after a change or a failure', async () => {
  const rest = vi.fn(() => Promise.resolve('rest'));
  const stage = vi.fn(() => Promise.resolve({ start: () => 'start', rest, whole: rest }));
  const pages = new PageCache();
  const load = async (): Promise<string | undefined> => (await pages.get(folder, stage)).rest?.();
  const builds = (): number[] => [stage.mock.calls.length, rest.mock.calls.length];

  expect((await pages.get(folder, stage)).page).toBe('start');
  expect(builds()).toEqual([1, 0]);
  expect(await Promise.all([load(), load()])).toEqual(['rest', 'rest']);
  expect(builds()).toEqual([1, 1]);

  writeFileSync(join(folder, 'why.json'), '{}');
  rest.mockRejectedValueOnce(new Error('unreadable'));
  await expect(load()).rejects.toThrow('unreadable');
  expect(await load()).toBe('rest');
  expect(builds()).toEqual([3, 3]);
});
