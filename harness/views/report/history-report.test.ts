import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { reportOfHistory } from './history-report.ts';

const silentProgress = { read: () => {}, reportDecidedKeys: () => {}, clear: () => {} };

test('the report on a history from another tool uses the given options and invents no run details', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-report-'));
  const file = join(folder, 'locks.edn');
  const lines = [0, 1].flatMap((process) =>
    ['invoke', 'ok'].map((type) => `{:process ${process}, :type :${type}, :f :lock, :value [:door nil]}`),
  );
  writeFileSync(file, lines.join('\n'));
  const checkRequest = { timeout: 60_000, memory: 2 ** 28 };
  await expect(reportOfHistory(file, checkRequest, [], silentProgress)).rejects.toThrow('--model mutex, ');
  const { html } = await reportOfHistory(
    file,
    { ...checkRequest, model: 'mutex' },
    ['--model', 'mutex'],
    silentProgress,
  );
  rmSync(folder, { recursive: true });
  expect(html).toContain('lock given twice');
  expect(html).toContain(`locks.edn --model mutex`);
  expect(html).not.toContain('Operations during faults');
  expect(html).not.toContain('<h2>Plan</h2>');
});
