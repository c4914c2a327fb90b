import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { resolveHistoryPath } from './find.ts';
import { AppendedLines, HistoryFile } from './history-file.ts';
import { canParseLinesSeparately, readHistory, readOps } from './reader.ts';

let folder: string;
let path: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'history-file-'));
  path = join(folder, 'history.jsonl');
});
afterEach(() => rmSync(folder, { recursive: true }));

const LINE_COUNT = 100;
const line = (index: number): string =>
  JSON.stringify({ index, time: index, process: 'host', type: 'info', f: 'note', value: 'é'.repeat(500) });
const linesOf = (batch: number): string[] =>
  Array.from({ length: LINE_COUNT }, (_, i) => line(batch * LINE_COUNT + i));
const batchOf = (batch: number): Buffer => Buffer.from(`${linesOf(batch).join('\n')}\n`);

test('a short history is not compressed', () => {
  const file = new HistoryFile(path, 1e6);
  file.append(batchOf(0));
  file.close();
  expect(readdirSync(folder)).toEqual(['history.jsonl']);
});

test(
  'the run folder and a live reader have every history line before, during and after compression',
  { tags: ['deep'] },
  () => {
    const file = new HistoryFile(path, 1e6);
    const follower = new AppendedLines(path);
    const listings = new Set<string>();
    for (let batch = 0; batch < 20; batch++) {
      expect(follower.read(file.append(batchOf(batch)))).toEqual(linesOf(batch));
      expect([...readHistory(resolveHistoryPath(folder))]).toHaveLength((batch + 1) * LINE_COUNT);
      listings.add(readdirSync(folder).join(' '));
    }
    file.close();
    expect([...listings]).toEqual([
      'history.jsonl',
      'history.jsonl history.jsonl.gz.draft',
      'history.jsonl.gz',
    ]);
    const all = Buffer.concat(Array.from({ length: 20 }, (_, batch) => batchOf(batch)));
    expect(gunzipSync(readFileSync(`${path}.gz`)).equals(all)).toBe(true);
    expect(canParseLinesSeparately(`${path}.gz`)).toBe(true);
  },
);

test('closing a history file completes a compression that is in progress', () => {
  const file = new HistoryFile(path, 1e6);
  for (let batch = 0; batch < 10; batch++) file.append(batchOf(batch));
  file.close();
  expect(readdirSync(folder)).toEqual(['history.jsonl.gz']);
  expect([...readHistory(`${path}.gz`)]).toHaveLength(10 * LINE_COUNT);
});

test('a truncated last block is skipped in the history of a killed run, and refused in that of a finished one', async () => {
  const file = new HistoryFile(path, 0);
  for (let batch = 0; batch < 3; batch++) file.append(batchOf(batch));
  file.close();
  truncateSync(`${path}.gz`, statSync(`${path}.gz`).size - 200);
  expect([...readHistory(`${path}.gz`)]).toHaveLength(2 * LINE_COUNT);
  for (const name of ['plan.yaml', 'schedule.json']) writeFileSync(join(folder, name), '');
  let ops = 0;
  let torn = 0;
  await readOps(`${path}.gz`, () => ops++, { onTorn: () => torn++ });
  expect(ops).toBeGreaterThanOrEqual(2 * LINE_COUNT);
  expect(torn).toBe(1);

  writeFileSync(join(folder, 'verdict.json'), '{}');
  await expect(readOps(`${path}.gz`, () => {})).rejects.toThrow('operations are missing');
});
