import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { staleRead, writeRun } from './fixtures/runs.ts';
import { openRun } from './run.ts';
import { summaryLines } from './summary.ts';

let folder: string;
let runFolder: string;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-summary-'));
  const startedAt = '2026-01-31T23:59:00.000Z';
  runFolder = await writeRun(folder, 'run', { plan: 'stale', seed: 7, startedAt, history: staleRead('1') });
});
afterAll(() => rmSync(folder, { recursive: true }));

async function renderSummary(): Promise<string> {
  const run = openRun(runFolder);
  await run.history.load(() => undefined);
  const text = summaryLines(run, 120).map((line) => line.map((span) => span.text).join(''));
  run.close();
  return text.join('\n');
}

test('the summary reports a history file that has fewer operations than when it was checked', async () => {
  expect(await renderSummary()).not.toContain('shorter than its verdict');
  const file = join(runFolder, 'history.jsonl');
  const lines = readFileSync(file, 'utf8').split('\n');
  writeFileSync(file, `${lines.slice(0, 20).join('\n')}\n`);
  expect(await renderSummary()).toContain(
    'the history is shorter than its verdict records: 35 operations missing',
  );
});
