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
