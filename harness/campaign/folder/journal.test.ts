import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Outcome } from '../../run/subject.ts';
import { Journal, type JournalHeader } from './journal.ts';

const head: JournalHeader = { id: 'a', faultline: '1', seed: 1, identity: {}, known: [] };
const { signal } = new AbortController();

let folder: string;
let executed: number[];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-journal-'));
  executed = [];
});
afterEach(() => rmSync(folder, { recursive: true }));

const reopen = (now?: () => number): Journal => new Journal(folder, Journal.readHeader(folder)!, now);
const hung = (index: number): Outcome => ({ kind: 'hung', limit: index });
const request = (journal: Journal, index: number, outcomeOf = hung, runSignal = signal): Promise<Outcome> =>
  journal.outcomeAt(index, async () => (executed.push(index), outcomeOf(index)), runSignal);

test.each([
  ['a kill in the middle of a line', '[2,{"kind":"hu'],
  ['a power loss that left zeros', '\0\0\0\0"limit":2},0]\n'],
])('after %s, a journal returns its whole outcomes and runs only the remaining cases', async (_, damage) => {
  const first = Journal.begin(folder, head);
  for (const index of [0, 1]) await request(first, index);
  appendFileSync(join(folder, 'campaign.jsonl'), damage);
  const reopened = reopen();
  expect([reopened.head, reopened.size]).toEqual([head, 2]);
  for (const index of [0, 1, 2]) expect(await request(reopened, index)).toEqual(hung(index));
  expect(executed).toEqual([0, 1, 2]);
  expect(reopen().size).toBe(3);
});

test(
  'a journal with long lines out of order and a gap returns the recorded outcome of each case',
  { tags: ['deep'] },
  async () => {
    // Each line spans two chunk boundaries, so at least one splits a three-byte character.
    const long = (index: number): Outcome => ({ kind: 'crashed', error: `${index}${'…'.repeat(800_000)}` });
    const first = Journal.begin(folder, head);
    for (const index of [2, 0, 1, 6, 3, 5]) await request(first, index, long);
    const reopened = reopen();
    const indexes = [0, 1, 2, 3, 4, 5, 6];
    const outcomes = await Promise.all(indexes.map((index) => request(reopened, index)));
    expect(indexes.filter((index) => !isDeepStrictEqual(outcomes[index], long(index)))).toEqual([4]);
    expect([reopened.caseCount, reopen().size]).toEqual([7, 7]);
  },
);

test('the outcome of a run that was cut short is not recorded', async () => {
  await request(Journal.begin(folder, head), 0, hung, AbortSignal.abort());
  expect(reopen().size).toBe(0);
});

test("a campaign's elapsed time accumulates across resumes", async () => {
  let now = 0;
  const takingASecond = (index: number): Outcome => ((now += 1000), hung(index));
  await request(
    Journal.begin(folder, head, () => now),
    0,
    takingASecond,
  );
  now += 60_000; // time passes while the campaign is stopped
  await request(
    reopen(() => now),
    1,
    takingASecond,
  );
  expect(reopen().elapsedMs).toBe(2000);
});
