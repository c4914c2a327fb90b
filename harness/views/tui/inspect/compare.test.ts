import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { compareRuns, isSameFault } from './compare.ts';
import { staleRead, writeRun } from './fixtures/runs.ts';
import { openRun } from './run.ts';

let folder: string;
let baseRun: string;
let identicalRun: string;
let differentRun: string;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-compare-'));
  const startedAt = '2026-01-31T23:59:00.000Z';
  const run = { plan: 'stale', seed: 7, startedAt, history: staleRead('1') };
  baseRun = await writeRun(folder, 'one', run);
  identicalRun = await writeRun(folder, 'same', run);
  differentRun = await writeRun(folder, 'other', { ...run, seed: 8, history: staleRead('2') });
});
afterAll(() => rmSync(folder, { recursive: true }));

test('comparing identical runs reports no difference', async () => {
  const found = await compareRuns(openRun(baseRun), openRun(identicalRun));
  expect(found.histories).toEqual({ kind: 'identical' });
  expect([found.plan, found.environment]).toEqual([[], []]);
  expect(found.faults.map(isSameFault)).toEqual([true, true]);
  expect(found.measures.every((measure) => measure.one === measure.other)).toBe(true);
});

test('comparing two runs reports the first differing op and its differing fields', async () => {
  const found = await compareRuns(openRun(baseRun), openRun(differentRun));
  expect(found.plan).toEqual([{ name: 'seed', one: '7', other: '8' }]);
  expect(found.histories).toMatchObject({ kind: 'parts', index: 94 });
  expect([found.verdicts.one?.verdict, found.verdicts.other?.verdict]).toEqual(['invalid', 'valid']);
});

test('comparing two runs reports a history that continues after the other has ended', async () => {
  const longer = join(folder, 'longer.jsonl');
  writeFileSync(longer, readFileSync(join(baseRun, 'history.jsonl')));
  appendFileSync(longer, '{"index":98,"time":3000000000,"process":9,"type":"invoke","f":"get","key":"x"}\n');
  const found = await compareRuns(openRun(baseRun), openRun(longer));
  expect(found.histories).toMatchObject({ kind: 'parts', index: 98, one: undefined });
  expect(found.plan).toBeUndefined();
});

test('comparing two runs reads a compressed history op by op', async () => {
  const packed = join(folder, 'packed.gz');
  writeFileSync(packed, gzipSync(readFileSync(join(differentRun, 'history.jsonl'))));
  expect((await compareRuns(openRun(differentRun), openRun(packed))).histories).toEqual({
    kind: 'identical',
  });
  expect((await compareRuns(openRun(baseRun), openRun(packed))).histories).toMatchObject({
    kind: 'parts',
    index: 94,
  });
});

test('a truncated compressed history is shown as far as it goes, and is not compared', async () => {
  const cut = join(folder, 'cut.gz');
  writeFileSync(cut, gzipSync(readFileSync(join(baseRun, 'history.jsonl'))).subarray(0, 200));
  const run = openRun(cut);
  const { histories } = await compareRuns(openRun(baseRun), run);
  const { length } = run.history;
  expect(histories).toMatchObject({ kind: 'unknown' });
  expect(run.history.rows(length - 1, 9).map(({ kind }) => kind)).toEqual(['op']);
  expect(run.history.problem).toContain('truncated');
});

test('comparing two runs does not compare their histories if one is malformed', async () => {
  const invalidFile = join(folder, 'wrong.edn');
  writeFileSync(invalidFile, '{:process 0 :type :invoke :f :read :value nil}\n{:process :type}\n');
  const { histories } = await compareRuns(openRun(baseRun), openRun(invalidFile));
  expect(histories).toMatchObject({ kind: 'unknown', problem: expect.stringContaining('wrong.edn:2') });
});
