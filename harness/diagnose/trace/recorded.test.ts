import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { RunFolder } from '../../store/run-folder.ts';
import { historyEvents } from './recorded.ts';

test.each([
  [1, '▼ pause n1'],
  [100, '▼ pause n1 (requested; in effect by 1.100 s)'],
])('a fault that takes effect after %i ms is listed at its request as "%s"', (lag, text) => {
  const run = new RunFolder(mkdtempSync(join(tmpdir(), 'faultline-trace-')));
  onTestFinished(() => rmSync(run.path, { recursive: true }));
  const start = { process: 'nemesis-0', f: 'pause.start' };
  const ops = [
    { ...start, index: 0, time: 1e9, type: 'invoke' },
    { ...start, index: 1, time: 1e9 + lag * 1e6, type: 'ok', value: { targets: ['n1'], about: 'n1' } },
  ];
  writeFileSync(run.history, ops.map((op) => `${JSON.stringify(op)}\n`).join(''));
  expect([...historyEvents(run)]).toMatchObject([{ time: 1e9, text }]);
});
