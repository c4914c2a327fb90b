import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { planFrom, SMALL_PLAN } from '../../../campaign/workers/fixtures/plans.ts';
import { Journal } from '../../../campaign/folder/journal.ts';
import type { Plan } from '../../../plan/index.ts';
import { campaignMismatch, journalHeaderOf } from './journal-head.ts';
import { workerInstructions } from './queue-executor.ts';

test.each(['redis://queue:6379', 'rediss://queue:6380/2'])(
  'the printed worker command keeps the scheme and database of the queue URL %s',
  (url) => expect(workerInstructions(url)).toBe(`faultline worker --queue ${url}`),
);

test.each(['redis://:secret@queue', 'redis://ci:secret@queue', 'redis://queue?password=secret'])(
  'the password of the queue URL %s is not printed',
  (url) => {
    expect(workerInstructions(url)).toContain('FAULTLINE_QUEUE');
    expect(workerInstructions(url)).not.toContain('secret');
  },
);

describe('resuming a campaign', () => {
  let folder: string;
  let plan: Plan;
  let journal: Journal;
  const options = { steer: true, shard: { index: 1, of: 2 } } as const;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'faultline-resume-'));
    writeFileSync(join(folder, 'index.js'), 'export const system = 1;');
    const small = planFrom(SMALL_PLAN);
    plan = { ...small, system: { ...small.system, name: folder } };
    journal = Journal.begin(folder, { id: 'x', ...journalHeaderOf(plan, options) });
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  test('a campaign is resumed if nothing has changed', () =>
    expect(campaignMismatch(journal, plan, options)).toBeUndefined());

  test("a campaign is not resumed after the system's code has changed", () => {
    writeFileSync(join(folder, 'index.js'), 'export const system = 2;');
    expect(campaignMismatch(journal, plan, options)).toMatch(
      /^the code of your system is \w+, and \w+ when it began$/,
    );
  });

  test('a campaign is not resumed as a different shard, which generates other plans for the same seeds', () => {
    expect(campaignMismatch(journal, plan, { ...options, shard: undefined })).toBe(
      'the shard is none, and 1/2 when it began',
    );
  });
});
