import { mkdtempDisposableSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { reportOfHistory } from './history-report.ts';

const DEFAULT_LIMITS = { timeout: 60_000, memory: 2 ** 28, isTimeoutDefault: true, isMemoryDefault: true };
const silentProgress = { read: () => {}, reportDecidedKeys: () => {}, clear: () => {} };

test('the report on a history from another tool uses the given options and invents no run details', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-report-'));
  const file = join(folder, 'locks.edn');
  const lines = [0, 1].flatMap((process) =>
    ['invoke', 'ok'].map((type) => `{:process ${process}, :type :${type}, :f :lock, :value [:door nil]}`),
  );
  writeFileSync(file, lines.join('\n'));
  await expect(reportOfHistory(file, DEFAULT_LIMITS, [], silentProgress)).rejects.toThrow('--model mutex, ');
  const { html } = await reportOfHistory(
    file,
    { ...DEFAULT_LIMITS, model: 'mutex' },
    ['--model', 'mutex'],
    silentProgress,
  );
  rmSync(folder, { recursive: true });
  expect(html).toContain('lock given twice');
  expect(html).toContain(`locks.edn --model mutex`);
  expect(html).not.toContain('Operations during faults');
  expect(html).not.toContain('<h2>Plan</h2>');
});

test('the page numbers the operations as the proof does, also if the violation needs another order within a clock tick', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'faultline-report-'));
  const file = join(folder.path, 'calls.csv');
  const rows = ['x', 'y', 'z'].flatMap((key, client) =>
    ['write,1,0,1', 'write,2,1,5', `read,${key === 'y' ? 1 : 2},5,9`].map(
      (call) => `${client},${key},${call}`,
    ),
  );
  writeFileSync(file, ['client,key,op,value,start,end', ...rows].join('\n'));
  const { html } = await reportOfHistory(file, DEFAULT_LIMITS, [], silentProgress);

  const [, involved] = /"involved":(\[.*?\])/.exec(html)!;
  expect(JSON.parse(involved!)).toMatchObject(
    ['write y 1 → ok', 'write y 2 → ok', 'read y → 1'].map((text) => ({ text })),
  );
});
