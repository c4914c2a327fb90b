import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parseOps } from '../../checkers/testing/ops.ts';
import { register } from '../../workloads/register.ts';
import type { Op } from '../../history/op.ts';
import { judge, type JudgeOptions, RunningCheck } from './judge.ts';

async function verdictsOf(
  checks: JudgeOptions['checks'],
  ops: readonly Omit<Op, 'index' | 'time'>[],
): Promise<[string, string][]> {
  const folder = mkdtempSync(join(tmpdir(), 'judge-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, ops.map((op, index) => `${JSON.stringify({ index, time: index, ...op })}\n`).join(''));
  const judgeResult = await judge(file, { workload: register, checks, require: undefined, timeout: 60_000 });
  return judgeResult.checks.slice(0, checks.length).map(({ checker, verdict }) => [checker, verdict]);
}

test('the checks requested for a history run in the given order', async () => {
  const staleRead: readonly Omit<Op, 'index' | 'time'>[] = [
    { process: 0, type: 'invoke', f: 'write', key: 'x', value: 1 },
    { process: 0, type: 'ok', f: 'write', key: 'x' },
    { process: 1, type: 'invoke', f: 'read', key: 'x' },
    { process: 1, type: 'ok', f: 'read', key: 'x', value: null },
  ];
  expect(await verdictsOf(['sequential', 'linearizable', 'set'], staleRead)).toEqual([
    ['sequential', 'valid'],
    ['linearizable', 'invalid'],
    ['set', 'unknown'],
  ]);
});

/** A write of 1, and then a final read. */
async function judgeRead(result: number, options: Partial<JudgeOptions>) {
  const check = new RunningCheck({
    workload: register,
    checks: ['linearizable'],
    require: undefined,
    timeout: 60_000,
    ...options,
  });
  for (const op of parseOps(
    `0 0 invoke write x 1\n1 0 ok write x\n2 runner info final-reads\n3 0 invoke read x\n4 0 ok read x ${result}\n5 1 invoke read x`,
  ))
    check.push(op);
  const early: string[] = [];
  const { checks, ...rest } = await check.finish((partial) => early.push(partial.pending.join()));
  return { ...rest, names: checks.map(({ checker }) => checker).join(' '), early };
}

test.each<[options: Partial<JudgeOptions>, names: string]>([
  [{}, 'linearizable non-vacuity nodes availability stats'],
  [
    { includesMeasurements: false, require: { okOps: 1, faults: 0 } },
    'linearizable non-vacuity recovery nodes',
  ],
])('with %j, a correct history shows the checks %s', async (options, names) => {
  expect(await judgeRead(1, options)).toEqual({ verdict: 'valid', ops: 3, names, early: [] });
});

test('a violation is announced early only while another check is pending', async () => {
  expect((await judgeRead(2, { checks: ['sequential', 'linearizable'] })).early).toEqual(['sequential']);
});

test.each([
  [false, 'invalid'],
  [true, 'valid'],
])('a crash in a log, if a system call was refused (%s), is %s', async (wasCallRefused, verdict) => {
  const logs = () => [{ node: 'n1', file: 'output.log', lines: ['free(): invalid pointer'] }];
  expect((await judgeRead(1, { logs, wasCallRefused })).verdict).toBe(verdict);
});
