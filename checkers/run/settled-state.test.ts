import { expect, test } from 'vitest';
import { SettledStateChecker } from './settled-state.ts';

test.each([
  [{ isEmpty: true }, true],
  [{}, false],
])('a rule that holds after %j has a caveat about empty tables: %s', (more, hasCaveat) => {
  const checker = new SettledStateChecker();
  const value = { rules: [{ name: 'no double booking', count: 0, rows: [] }], ...more };
  checker.push({ index: 0, time: 0, process: 'runner', type: 'info', f: 'settled-state', value });

  const result = checker.finish();
  expect(result.verdict).toBe('valid');
  expect(JSON.stringify(result).includes('may have stored nothing')).toBe(hasCaveat);
});
