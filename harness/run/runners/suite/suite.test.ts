import { expect, test } from 'vitest';
import { selectionText, selectTests, type Suite } from './suite.ts';
import type { TestSelector } from './test-selector.ts';

const selectorWith = (flag: string): TestSelector => ({
  list: async () => [],
  only: (_, name) => [flag, name],
});
const SUITE: Suite = {
  head: ['run'],
  args: [],
  selector: selectorWith('-v'),
  quietSelector: () => selectorWith('-q'),
};

test('only a quiet selection uses the quiet command, and says so', () => {
  expect(selectTests(SUITE, { only: 'a' })).toEqual(['run', '-v', 'a']);
  expect(selectTests(SUITE, { only: 'a', quiet: true })).toEqual(['run', '-q', 'a']);
  expect(selectionText({ quiet: true })).toBe(' without -v');
});

test('a selection that a command cannot make is refused', () => {
  expect(() => selectTests(undefined, { only: 'a' })).toThrow('--only and --skip need');
  expect(() => selectTests(SUITE, { skip: ['a'] })).toThrow('--skip does not work');
});
