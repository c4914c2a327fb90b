/** @module-tag deep */
import { appendFileSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { KEPT_OUTPUT_BYTES, MAX_OUTPUT_BYTES } from './output-limit.ts';
import { OutputLog } from './output-log.ts';

const FILLER_LINE = `${'x'.repeat(99)}\n`;

function followOutput(
  output: string,
  onLine: (line: string) => void,
): { file: string; log: string; follower: OutputLog } {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-output-'));
  const file = join(folder, 'output.log');
  const log = join(folder, 'node.log');
  writeFileSync(file, output);
  const follower = new OutputLog(file, { from: 0, log, incarnation: 0 }, onLine);
  onTestFinished(() => {
    follower.close();
    rmSync(folder, { recursive: true });
  });
  return { file, log, follower };
}

test('the output log reads a burst completely, and yields to other work meanwhile', async () => {
  let lines = 0;
  const linesAtFirstYield = await new Promise<number>((resolve) => {
    followOutput(FILLER_LINE.repeat(5000), () => lines++ === 0 && setImmediate(() => resolve(lines)));
  });
  expect(linesAtFirstYield).toBeLessThan(1000);
  await expect.poll(() => lines).toBe(5000);
});

test('the output log drops the middle of excessive output, limits the file size, and records later output', async () => {
  const lines = new Set<string>();
  const flood = FILLER_LINE.repeat(MAX_OUTPUT_BYTES / FILLER_LINE.length + 1000);
  const { file, log, follower } = followOutput(`first\n${flood}last\n`, (line) => lines.add(line));
  await expect.poll(() => statSync(file).size).toBe(KEPT_OUTPUT_BYTES);
  appendFileSync(file, 'later\n');
  await expect.poll(() => [...lines]).toEqual(['first', FILLER_LINE.trim(), 'last', 'later']);
  follower.close();
  expect(readFileSync(file, 'utf8').slice(-100)).toMatch(/was removed]\nlater\n$/);
  expect(readFileSync(log, 'utf8')).toMatch(/skipped [\d,]+ bytes of output/);
});
