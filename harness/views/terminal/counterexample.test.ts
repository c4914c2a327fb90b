/** @module-tag deep */
import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import {
  LinearizabilityChecker,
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

test('a long proof shows the operations that it needs, and calls no completed one in flight', async () => {
  const checker = new LinearizabilityChecker(createModelByName('kv', {})!);
  const letters = [...'abcdefghijklmnopqrst'];
  const calls = [
    ...letters.map((value) => ({ f: 'append', value })),
    { f: 'get', value: letters.join('').replace('c', '') },
  ];
  const ops = calls.flatMap((call) => (['invoke', 'ok'] as const).map((type) => ({ ...call, type })));
  for (const [index, op] of ops.entries()) checker.push({ ...op, index, time: index, process: 0, key: 'k' });
  const details = (await checker.finish()).details as unknown as LinearizableDetails;
  const text = stripVTControlCharacters(counterexampleLines(details.keys[0]!, 'kv').join('\n'));
  expect(text).toMatch(/append k "c".*✗.*more for context/s);
  expect(text).not.toContain('in flight');
});
