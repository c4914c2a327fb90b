import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Plan } from '../../plan/index.ts';
import { planFrom, SMALL_PLAN } from '../workers/fixtures/plans.ts';
import { Journal, type JournalHeader } from './journal.ts';
import type { SeedOutcome } from '../outcome.ts';

const journalHead: JournalHeader = { id: 'a', faultline: '1', plan: 'p', seed: 1, steer: true, host: 'sim' };
const { signal } = new AbortController();

let parentFolder: string;
let campaignFolder: string;
beforeEach(() => {
  parentFolder = mkdtempSync(join(tmpdir(), 'faultline-journal-'));
  campaignFolder = join(parentFolder, 'explored-2026-01-01T000000Z-1');
  mkdirSync(campaignFolder);
});
afterEach(() => rmSync(parentFolder, { recursive: true }));

const plan = (seed: number): Plan => ({ ...planFrom(SMALL_PLAN), seed });
const recordingRunner = (executedSeeds: number[]) => ({
  run: ({ seed }: Plan): Promise<SeedOutcome> => {
    executedSeeds.push(seed);
    return Promise.resolve({ kind: 'hung', limit: seed });
  },
});

test('a resumed campaign reuses recorded outcomes and runs only the remaining seeds', async () => {
  const executedSeeds: number[] = [];
  const first = Journal.begin(campaignFolder, journalHead).wrapRunner(recordingRunner(executedSeeds));
  for (const seed of [1, 2]) await first.run(plan(seed), signal);
  // Simulate a kill in the middle of writing a line.
  appendFileSync(join(campaignFolder, 'campaign.jsonl'), '[3,{"kind":"hu');
  const reopened = Journal.openUnfinished(parentFolder)!;
  expect([reopened.head, reopened.size]).toEqual([journalHead, 2]);
  const rest = reopened.wrapRunner(recordingRunner(executedSeeds));
  for (const seed of [1, 2, 3])
    expect(await rest.run(plan(seed), signal)).toEqual({ kind: 'hung', limit: seed });
  expect(executedSeeds).toEqual([1, 2, 3]);
  expect(Journal.openUnfinished(parentFolder)!.size).toBe(3);
});

test('a campaign journal with chunks out of order and a gap returns the recorded outcome of each seed', async () => {
  // Each line spans two chunk boundaries, so at least one splits a three-byte character.
  const outcomeOf = (seed: number): SeedOutcome => ({
    kind: 'crashed',
    error: `${seed}${'…'.repeat(800_000)}`,
  });
  const first = Journal.begin(campaignFolder, journalHead).wrapRunner({
    run: ({ seed }) => Promise.resolve(outcomeOf(seed)),
  });
  for (const seed of [3, 1, 2, 7, 4, 6]) await first.run(plan(seed), signal);
  const executedSeeds: number[] = [];
  const rest = Journal.openUnfinished(parentFolder)!.wrapRunner(recordingRunner(executedSeeds));
  const seeds = [1, 2, 3, 4, 5, 6, 7];
  const outcomes = await Promise.all(seeds.map((seed) => rest.run(plan(seed), signal)));
  expect(seeds.filter((seed, at) => !isDeepStrictEqual(outcomes[at], outcomeOf(seed)))).toEqual([5]);
  expect(executedSeeds).toEqual([5]);
  expect(Journal.openUnfinished(parentFolder)!.size).toBe(7);
});

test('an interrupted campaign is resumed, but a finished one is not', () => {
  Journal.begin(campaignFolder, journalHead);
  writeFileSync(join(campaignFolder, 'report.json'), '{"interrupted":true}');
  expect(Journal.openUnfinished(parentFolder)).toBeDefined();
  writeFileSync(join(campaignFolder, 'report.json'), '{"interrupted":false}');
  expect(Journal.openUnfinished(parentFolder)).toBeUndefined();
  expect(Journal.openUnfinished(join(parentFolder, 'none'))).toBeUndefined();
});

test("a campaign's elapsed time accumulates across resumes", async () => {
  let now = 0;
  const takingASecond = { run: (one: Plan) => ((now += 1000), recordingRunner([]).run(one)) };
  await Journal.begin(campaignFolder, journalHead)
    .wrapRunner(takingASecond, () => now)
    .run(plan(1), signal);
  now += 60_000; // time passes while the campaign is stopped
  await Journal.openUnfinished(parentFolder)!
    .wrapRunner(takingASecond, () => now)
    .run(plan(2), signal);
  expect(Journal.openUnfinished(parentFolder)!.elapsedMs).toBe(2000);
});
