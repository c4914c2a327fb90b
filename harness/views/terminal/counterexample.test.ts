/** @module-tag deep */
import { stripVTControlCharacters } from 'node:util';
import type { Model } from 'porcupine-ts';
import { expect, test } from 'vitest';
import {
  LinearizabilityChecker,
  type KeyDetails,
  type LinearizableDetails,
} from '../../../checkers/linearizable/linearizable.ts';
import { createModelByName } from '../../../checkers/linearizable/models.ts';
import { historyOf } from '../../judge/explain/testing/explained.ts';
import { counterexampleLines } from './counterexample.ts';

test('the counterexample shows only a few of many similar operations', async () => {
  const checker = new LinearizabilityChecker(createModelByName('counter', {})!);
  const lines = [...Array.from({ length: 20 }, () => ['0 inc', '0 ok']).flat(), '1 read', '1 ok 19'];
  for (const op of historyOf(lines)) checker.push(op);
  const details = (await checker.finish()).details as unknown as LinearizableDetails;
  const shownLines = counterexampleLines(details.keys[0]!, 'counter').map(stripVTControlCharacters);
  expect(shownLines[0]).toMatch(/^21 of the 21 operations are enough/);
  expect(shownLines.filter((line) => line.includes('inc → ok'))).toHaveLength(3);
  expect(shownLines.join('\n')).toContain('17 more like these');
});

test('the total of a key includes the operations that were not compared', async () => {
  const checker = new LinearizabilityChecker(createModelByName('kv', {})!);
  const lines =
    '0 put @x 1; 0 ok; 0 put @x 2; 0 fail; 1 get @x; 1 info; 0 put @y 1; 0 fail; 0 get @x; 0 ok null';
  for (const op of historyOf(lines.split('; '))) checker.push(op);
  const [key] = ((await checker.finish()).details as unknown as LinearizableDetails).keys;
  expect(counterexampleLines(key!, 'kv')[0]).toContain('2 of the 4 operations');
});

test('the marked operation is shown, also among many similar ones', async () => {
  const checker = new LinearizabilityChecker(createModelByName('counter', {})!);
  const lines = [...Array.from({ length: 20 }, () => ['0 inc', '0 ok']).flat(), '1 read', '1 ok 19'];
  for (const op of historyOf(lines)) checker.push(op);
  const [key] = ((await checker.finish()).details as unknown as LinearizableDetails).keys;
  const marked = { ...key!, counterexample: { ...key!.counterexample!, blocked: 20 } };
  expect(textOf(marked)).toMatch(/✗ +op 20 /);
});

async function lostAppend(model: Model) {
  const checker = new LinearizabilityChecker(model);
  const letters = [...'abcdefghijklmnopqrst'];
  const calls = [
    ...letters.map((value) => ({ f: 'append', value })),
    { f: 'get', value: letters.join('').replace('c', '') },
  ];
  const ops = calls.flatMap((call) => (['invoke', 'ok'] as const).map((type) => ({ ...call, type })));
  for (const [index, op] of ops.entries()) checker.push({ ...op, index, time: index, process: 0, key: 'k' });
  const details = (await checker.finish()).details as unknown as LinearizableDetails;
  return details.keys[0]!;
}

const textOf = (key: KeyDetails) => stripVTControlCharacters(counterexampleLines(key, 'kv').join('\n'));

test('the proof of a lost append has no other append', async () => {
  expect(textOf(await lostAppend(createModelByName('kv', {})!))).toMatch(
    /^2 of the 21 .*none of which can be left out:\n.*append k "c".*\n.*✗/,
  );
});

test('a long proof shows the operations that it needs, and calls no completed one in flight', async () => {
  const key = await lostAppend({ ...createModelByName('kv', {})!, lineage: undefined });
  const operations = key.counterexample!.operations.map((one) =>
    one.f === 'get' || one.value === 'c' ? one : { ...one, needed: false, outcome: 'unknown' as const },
  );
  const text = textOf({ ...key, counterexample: { ...key.counterexample!, operations } });
  expect(text).toMatch(/append k "c".*✗.*more for context/s);
  expect(text).not.toContain('in flight');
});

test('the end of a long proof has one row for identical operations in flight, and each cited one', async () => {
  const key = await lostAppend({ ...createModelByName('kv', {})!, lineage: undefined });
  const [read] = key.counterexample!.operations.slice(-1);
  const rowsOf = (from: number, fields: (invoke: number) => object) =>
    Array.from({ length: 13 }, (_, at) => ({ ...read!, invoke: from + at, ...fields(from + at) }));
  const operations = [
    ...rowsOf(0, (invoke) => ({ complete: invoke, description: `append ${invoke} → ok` })),
    ...rowsOf(20, () => ({ complete: null, outcome: 'unknown', description: 'append → ?' })),
    read!,
  ];
  const long = { ...key, counterexample: { ...key.counterexample!, operations, inFlight: [] } };
  const text = textOf(long);
  expect(text.match(/append → \?/g)).toHaveLength(1);
  expect(text).toContain('12 more in flight');
  expect(text).not.toContain('append 2 →');
  expect(counterexampleLines(long, 'kv', { sentences: ['See op 2.'] }).join('\n')).toContain('append 2 →');
});
