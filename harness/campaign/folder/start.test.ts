import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { findStart } from './start.ts';

const folder = temporaryFolder('campaign-start');

test.each([
  ['results', { note: expect.stringContaining('the first campaign') }],
  ['resluts', { problem: expect.stringContaining('there is no folder') }],
  ['results/plan/latest', { problem: expect.stringContaining('there is no folder') }],
])('`--from %s` before there are results', (from, expected) => {
  const request = { command: 'explore', subject: 'plan', identity: {}, seed: undefined } as const;
  expect(
    findStart({ ...request, parent: join(folder, 'results/plan'), from: join(folder, from) }),
  ).toMatchObject(expected);
});
