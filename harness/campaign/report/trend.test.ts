import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { CampaignReport } from './report.ts';
import { addToTrend, readTrend, type Trend } from './trend.ts';

let folder: string;
let trendFile: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-trend-'));
  trendFile = join(folder, 'coverage.jsonl');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Appends a campaign to the trend file. `met` maps each coverage item to the number of seeds that covered it. */
function appendCampaign(
  met: Record<string, number>,
  { host = 'sim', shard }: { host?: string; shard?: string } = {},
): Trend {
  const report = {
    plan: 'small',
    host,
    tally: { seeds: 10, invalid: 0 },
    marks: [{ mark: 'leader', hits: 0, seeds: 0 }],
    met: Object.entries(met).map(([name, seeds]) => ({ name, seeds })),
  };
  return addToTrend(trendFile, report as unknown as CampaignReport, new Date(0), shard);
}

test('each campaign adds a line to the trend file, and is compared with the previous one', () => {
  expect(appendCampaign({ crash: 0, disk: 1 })).toMatchObject({
    previousLine: undefined,
    gainedItems: [],
    lostItems: [],
  });
  expect(appendCampaign({ crash: 1, disk: 0 })).toMatchObject({
    gainedItems: ['crash'],
    lostItems: ['disk'],
  });
  expect(readTrend(trendFile).map(({ never }) => never)).toEqual([
    ['crash', 'mark leader'],
    ['disk', 'mark leader'],
  ]);
});

test('the coverage trend does not report a value that was removed from the plan as newly covered', () => {
  appendCampaign({ 'nodes 7': 0 });
  expect(appendCampaign({}).gainedItems).toEqual([]);
});

test.each([{ host: 'process' }, { shard: '1/2' }])(
  'a campaign with %o is compared only with earlier campaigns of the same settings',
  (other) => {
    appendCampaign({ crash: 1 });
    expect(appendCampaign({ crash: 0 }, other).previousLine).toBeUndefined();
    expect(appendCampaign({ crash: 1 }).gainedItems).toEqual([]);
    expect(appendCampaign({ crash: 1 }, other).gainedItems).toEqual(['crash']);
  },
);

test.each<[string, (text: string) => string]>([
  ['a byte order mark', (text) => `\ufeff${text}`],
  ['CRLF', (text) => text.replaceAll('\n', '\r\n')],
  ['no last line end', (text) => text.trimEnd()],
  ['blank lines', (text) => `\n${text} \n`],
])('a coverage trend file saved with %s can be appended to', (_, saved) => {
  appendCampaign({ crash: 0 });
  writeFileSync(trendFile, saved(readFileSync(trendFile, 'utf8')));
  expect(appendCampaign({ crash: 1 }).gainedItems).toEqual(['crash']);
  expect(readTrend(trendFile)).toHaveLength(2);
});

test.each([
  [Buffer.from('name: x\n'), /:1 is not a trend record/],
  [Buffer.from('\n{"date":"20'), /:2 is not a trend record/],
  [Buffer.from('<<<<<<< HEAD\n'), /:1 has a merge conflict/],
  [Buffer.from('\ufeff{}\n', 'utf16le'), /is not UTF-8/],
])('an invalid trend file is rejected with the cause, and left unchanged (%#)', (bytes, cause) => {
  writeFileSync(trendFile, bytes);
  expect(() => appendCampaign({})).toThrow(cause);
  expect(readFileSync(trendFile)).toEqual(bytes);
});
