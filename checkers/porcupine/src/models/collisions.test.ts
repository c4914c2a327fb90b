/** A search that took two states for one because their hashes collide would skip a branch, and could report a false violation. */
import { expect, test } from 'vitest';
import { reversedList, sameList } from './list.ts';
import { put, sameMap, type TextMap } from './text-map.ts';

const withoutHashes = <T>(state: T): T =>
  JSON.parse(JSON.stringify(state), (key, value: unknown) => (key === 'hash' ? 0 : value)) as T;
const listOf = (values: string) => withoutHashes(reversedList(values));
const mapOf = (values: string, keys = 'abcdefg') =>
  withoutHashes([...values].reduce<TextMap<string>>((map, value, at) => put(map, keys[at]!, value), null));
const VALUES = '1234567';

test.each([VALUES, '123456', ...[...VALUES].map((value) => VALUES.replace(value, '0'))])(
  'with equal hashes, the contents %s are still compared',
  (values) => {
    expect(sameList(listOf(values), listOf(VALUES))).toBe(values === VALUES);
    expect(sameMap(mapOf(values), mapOf(VALUES))).toBe(values === VALUES);
  },
);

test('with equal hashes, the keys of maps are still compared', () => {
  expect(sameMap(mapOf('1', 'a'), mapOf('1', 'b'))).toBe(false);
});
