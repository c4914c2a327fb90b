import { expect, test } from 'vitest';
import { FRESH_NAME, freshName, NAME_COUNT } from './names.ts';

test('every number has a name of its own that is recognized', () => {
  const names = [-(2 ** 31), -1e9, -1, 0, 1, 2 ** 31, NAME_COUNT + 2].map(freshName);
  expect(names.join(' ').match(FRESH_NAME)).toEqual([...new Set(names)]);
});
