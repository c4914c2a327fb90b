import { execa } from 'execa';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { buildInterruptedReport } from './cut-short.ts';
import type { PartialReport } from './protocol.ts';
import { reportLines } from '../../views/terminal/check-lines.ts';

const CLI_PATH = fileURLToPath(new URL('../../../dist/harness/cli/main.js', import.meta.url));
const folder = temporaryFolder('supervised');

const runCheck = (args: readonly string[], input: string | PassThrough = '') =>
  execa(process.execPath, [CLI_PATH, 'check', ...args], { cwd: folder, input, reject: false });

const operationLines = (f: string, value: number): string =>
  `{"process":0,"type":"invoke","f":"${f}","value":${f === 'read' ? null : value}}\n` +
  `{"process":0,"type":"ok","f":"${f}","value":${value}}\n`;
const STALE_READ_HISTORY =
  operationLines('write', 1) + operationLines('write', 2) + operationLines('read', 1);
writeFileSync(join(folder, 'stale.jsonl'), STALE_READ_HISTORY);

test(
  '--timeout and --memory do not change the result if they are not reached, also for standard input',
  { tags: ['deep'] },
  async () => {
    const [unlimited, limited] = await Promise.all([
      runCheck(['-'], STALE_READ_HISTORY),
      runCheck(['-', '--timeout', '1m', '--memory', '1GB'], STALE_READ_HISTORY),
    ]);
    expect(unlimited.stdout).toContain('stale read');
    expect([limited.exitCode, limited.stdout]).toEqual([1, unlimited.stdout]);
  },
);

test(
  '`check` reports a malformed history as a usage error, also with a resource limit',
  { tags: ['deep'] },
  async () => {
    const { exitCode, stderr } = await runCheck(
      ['-', '--timeout', '1m'],
      `${STALE_READ_HISTORY}{"process":\n${STALE_READ_HISTORY}`,
    );
    expect(exitCode).toBe(254);
    expect(stderr).toContain('/dev/stdin:7:');
  },
);

test('--timeout ends a check whose input never ends', { tags: ['deep'] }, async () => {
  const input = new PassThrough();
  input.write(STALE_READ_HISTORY);
  const { exitCode, stdout } = await runCheck(['-', '--timeout', '50ms', '--json'], input);
  expect(exitCode).toBe(2);
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: 'unknown',
    checks: [{ summary: expect.stringContaining('the time limit of 50ms') as string }],
  });
});

test('--memory ends a check that exceeds the limit while reading', { tags: ['deep'] }, async () => {
  // Records of whole operations are held in memory for sorting, so reading this file exceeds the limit.
  const rows = Array.from({ length: 400_000 }, (_, at) => `0,${2 * at},${2 * at + 1},write,${at}`);
  writeFileSync(join(folder, 'large.csv'), `client,start,end,op,value\n${rows.join('\n')}`);
  const { exitCode, stdout } = await runCheck(['large.csv', '--memory', '64MB']);
  expect(exitCode).toBe(2);
  expect(stdout).toContain('no verdict within the memory limit of 64 MB');
});

test.each([
  ['linearizable', 'invalid', [], 'invalid', true],
  ['invariants', 'invalid', ['linearizable'], 'invalid', true],
  ['invariants', 'valid', ['linearizable'], 'unknown', false],
  ['transactions', 'valid', [], 'valid', false],
] as const)(
  '`check` gives unknown at its time limit unless it found a violation or finished (%s: %s; unfinished: %j; verdict: %s)',
  (checker, verdict, pending, expected, isOmitted) => {
    const checks = [{ checker, verdict, summary: '', details: null }];
    const judgeResult = { ops: 1, checks, torn: undefined, format: 'jsonl', changes: [] } as const;
    const partialReport: PartialReport = {
      prepared: undefined,
      explanation: undefined,
      judged: judgeResult,
      pending,
    };
    const report = buildInterruptedReport(
      'h',
      { limit: 'timeout', partialReport, bytes: 0 },
      { timeout: 5000, memory: 1 },
    );
    expect(report.judged.verdict).toBe(expected);
    expect(reportLines(report).join('\n').includes('The explanation did not finish')).toBe(isOmitted);
  },
);

test(
  'check and report keep the verdict if the heap cannot hold its explanation',
  { tags: ['deep'] },
  async () => {
    const call = (f: string, value?: number) =>
      `${JSON.stringify({ process: 0, type: 'invoke', f })}\n${JSON.stringify({ process: 0, type: 'ok', f, value })}\n`;
    writeFileSync(join(folder, 'counter.jsonl'), call('inc').repeat(150_001) + call('read', 150_000));
    const args = [CLI_PATH, 'check', 'counter.jsonl', '--model', 'counter'];

    const whole = await execa(process.execPath, args, { cwd: folder, reject: false });
    expect([whole.exitCode, whole.stdout]).toEqual([1, expect.stringContaining('count too low')]);
    const cut = await execa(process.execPath, ['--max-old-space-size=68', ...args], {
      cwd: folder,
      reject: false,
    });
    expect([cut.exitCode, cut.stdout]).toEqual([1, expect.stringContaining('within Node’s heap limit')]);

    await execa(process.execPath, ['--max-old-space-size=68', ...args.with(1, 'report')], { cwd: folder });
    expect(readFileSync(join(folder, 'report.html'), 'utf8')).toMatch(
      /counter.jsonl: invalid.*within Node’s heap limit/s,
    );
  },
);
