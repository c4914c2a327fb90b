import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { earlierWhyFile, readWhy, saveWhy, type WhyReport } from './why.ts';

const reportOf = (signature: string, runs: number, interrupted = false): WhyReport => ({
  format: 1,
  finding: { signature, summary: '' },
  isDeterministic: true,
  runs,
  undecided: 0,
  elapsedMs: 0,
  interrupted,
  factors: [],
  notes: [],
});

test('each finding keeps its last complete report, and why.json has the latest', () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-why-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const storedRuns = () => [undefined, 'a', 'b', 'c'].map((signature) => readWhy(folder, signature)?.runs);

  saveWhy(folder, reportOf('a', 1));
  saveWhy(folder, reportOf('b', 2, true));
  expect(saveWhy(folder, reportOf('a', 3, true))).toBe(false);
  expect(storedRuns()).toEqual([2, 1, 2, undefined]);

  saveWhy(folder, reportOf('a', 4));
  expect(storedRuns()).toEqual([4, 4, 2, undefined]);
  expect(readdirSync(folder).sort()).toEqual([earlierWhyFile('b'), 'why.json']);
});
