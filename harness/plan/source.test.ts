import { Parser } from 'yaml';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseYaml } from './source.ts';

/** Returns a function that gives the number of lexemes that the parser has received. */
function spyOnLexemeCount(): () => number {
  const next = vi.spyOn(Parser.prototype, 'next');
  onTestFinished(() => next.mockRestore());
  return () => next.mock.calls.length;
}

test.each(['[', '{a: ', '- ', '? '])(
  'a megabyte of nested "%s" is rejected without being parsed completely',
  (level) => {
    const lexemes = spyOnLexemeCount();
    const { mistakes } = parseYaml(level.repeat(1e6 / level.length));
    expect(mistakes).toMatchObject([{ message: 'nested more than 50 levels deep' }]);
    expect(lexemes()).toBeGreaterThan(50);
    expect(lexemes()).toBeLessThan(1000);
  },
);

test('the same plan text is parsed only once, and each caller gets its own document', () => {
  const text = 'name: parsed-once';
  const lexemes = spyOnLexemeCount();
  parseYaml(text).doc!.set('name', 'changed');
  const once = lexemes();
  expect(parseYaml(text).doc!.get('name')).toBe('parsed-once');
  expect(lexemes()).toBe(once);
});
