/** @module-tag deep */
import { join } from 'node:path';
import { kv, type Model } from 'porcupine-ts';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { simulate } from '../../bench/check/simulate.ts';
import { injectStaleRead } from '../../bench/check/stale-read.ts';
import { writeHistory } from '../../bench/check/write-history.ts';
import type { CheckResult } from '../../checkers/types.ts';
import { explainFile } from './explain/index.ts';
import { withReasonsFrom } from './explain/testing/explained.ts';
import { Explainer } from './explain/linearizable.ts';
import { RunningCheck, judge, type JudgeOptions } from './judge.ts';
import { LongHistory } from './long-history.ts';

const folder = temporaryFolder('long-history');

const judgeOptions: JudgeOptions = {
  workload: { model: kv() as Model },
  checks: ['linearizable'],
  require: undefined,
  timeout: Infinity,
};
const trafficOptions = {
  seed: 3,
  operations: 3000,
  clients: 5,
  keys: 2,
  unknownOutcomeFraction: 0.01,
  weights: { get: 2, put: 1 },
};
const validHistory = [...simulate({ ...trafficOptions, values: 'unique' })];
const reads = validHistory.filter(({ type, f, value }) => type === 'ok' && f === 'get' && value !== null);
const lateRead = reads.at(-200)!;
const withLateReadValue = (value: string): typeof validHistory =>
  validHistory.with(lateRead.index, { ...lateRead, value });
const firstPutValue = (isSameKey: boolean): string =>
  validHistory.find(({ f, key }) => f === 'put' && (key === lateRead.key) === isSameKey)!.value as string;

test.each([
  ['a stale read', [...injectStaleRead(validHistory, 5000)]],
  ['a value from the start of the history', withLateReadValue(firstPutValue(true))],
  ['a value of another key', withLateReadValue(firstPutValue(false))],
])('%s gets the same explanation whether it is checked in segments or in memory', async (_, history) => {
  const file = join(folder, 'history.jsonl');
  writeHistory(file, history);
  const expected = await explainFile(file, (await judge(file, judgeOptions)).checks as CheckResult[]);
  const { rereadHistory, timeLimit } = new LongHistory(file, {}, Infinity, false);
  const judgement = new RunningCheck(judgeOptions, { rereadHistory, timeLimit, size: 100 });
  for (const op of history) judgement.push(op);
  const checks = (await judgement.finish()).checks as CheckResult[];
  expect(await explainFile(file, checks)).toEqual(expected);

  const result = checks.find(({ checker }) => checker === 'linearizable')!;
  const explainer = Explainer.forChecks([withReasonsFrom(history, result, 20)])!;
  for (const op of history) explainer.push(op);
  expect(explainer.finish()).toEqual(expected);
  expect(expected).toBeDefined();
});

test('a history that is explained from memory names the other key that was given the value', async () => {
  const history = [...simulate({ ...trafficOptions, operations: 6000, values: 'unique' })];
  const read = history.findLast(({ type, f }) => type === 'ok' && f === 'get')!;
  const put = history.find(({ f, key }) => f === 'put' && key !== read.key)!;
  const file = join(folder, 'long.jsonl');
  writeHistory(file, history.with(read.index, { ...read, value: put.value! }));

  const explainer = Explainer.forChecks((await judge(file, judgeOptions)).checks as CheckResult[])!;
  expect(explainer.pushHeldEvents()).toBe(true);
  expect(explainer.finish().sentences.join(' ')).toContain(`it was written to key "${put.key}"`);
});
