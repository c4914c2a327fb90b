import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { RecoveryChecker } from '../../../checkers/run/recovery.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import type { Op } from '../../../history/op.ts';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { explainFile } from './index.ts';

const folder = temporaryFolder('run-account');
const attempts = [
  { time: 0, type: 'info', node: 'n1', error: 'timeout' },
  { time: 3e9, type: 'ok', node: 'n2' },
];
const ops = [
  { process: 0, type: 'invoke', f: 'put', key: 'k1', value: 7 },
  { process: 'nemesis-0', type: 'invoke', f: 'partition.start', value: {} },
  { process: 'nemesis-0', type: 'ok', f: 'partition.start', value: { targets: ['db'] } },
  { process: 0, type: 'ok', f: 'put', key: 'k1', value: 7, attempts },
  { process: 'runner', type: 'info', f: 'final-reads' },
  { process: 0, type: 'invoke', f: 'get', key: 'k1' },
  { process: 0, type: 'info', f: 'get', key: 'k1', error: 'no row' },
  { process: 'runner', type: 'info', f: 'stuck', value: { within: 1000 } },
].map((op, index) => ({ index, time: index * 1e9, ...op }) as Op);

function writeStuckRun(): { history: string; check: CheckResult } {
  const write = (file: string, lines: readonly unknown[]): void =>
    writeFileSync(join(folder, file), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  const request = { node: 'n1', peer: 'db', connection: 0, content: 0, name: 'COMMIT', size: 12 };
  const error = 'Error: no row\n    at get (file:///app/store.ts:8:3)';
  mkdirSync(join(folder, 'nodes/n1'), { recursive: true });
  write('nodes/n1/node.log', [{ time: 5000, event: 'threw', data: { error } }]);
  write('requests.json', [[{ ...request, sent: 2e9, at: 2e9, outcome: 'lost' }]]);
  write('history.jsonl', ops);
  write('run.json', [{ format: 2, faultline: '0.8.0' }]);
  writeFileSync(join(folder, 'plan.yaml'), 'workload: { resend: true }\n');

  const checker = new RecoveryChecker();
  for (const op of ops) checker.push(op);
  return { history: join(folder, 'history.jsonl'), check: checker.finish() };
}

test('thrown errors, resent operations and interrupted requests need no pass of their own', async () => {
  const { history, check } = writeStuckRun();
  // The first pass has the file open by then, and a second one would fail.
  const onProgress = (): undefined => void rmSync(history, { force: true });

  const text = (await explainFile(history, [check], { onProgress }))!.sentences.join('\n');

  expect(text).toContain('No get succeeded: 1 of 1 attempt threw');
  expect(text).toContain('The put of 7 (op 0) was sent 2 times');
  expect(text).toContain('n1 sent `COMMIT` to db at 2.000 s, but it was lost');
});
