import { expect, test } from 'vitest';
import { FOLLOW_END, applyScrollKey, AT_TOP, firstVisibleIndex, type Scroll } from './scroll.ts';

const scrollAt = (top: number): Scroll => ({ kind: 'at', top });

test.each<readonly [string, Scroll, number, number, number]>([
  ['a list that follows its end', FOLLOW_END, 100, 10, 90],
  ['a short list', FOLLOW_END, 3, 10, 0],
  ['a fixed position', scrollAt(20), 100, 10, 20],
  ['a position beyond the end', scrollAt(99), 100, 10, 90],
])(
  "a list's first visible row is its scroll position, clamped to the last page: %s",
  (_, scroll, length, height, top) => expect(firstVisibleIndex(scroll, length, height)).toBe(top),
);

test.each<readonly [string, Scroll, Scroll | undefined]>([
  ['up', FOLLOW_END, scrollAt(89)],
  ['down', scrollAt(20), scrollAt(21)],
  ['pageup', scrollAt(20), scrollAt(11)],
  ['pagedown', scrollAt(20), scrollAt(29)],
  ['pagedown', scrollAt(85), FOLLOW_END],
  ['pageup', scrollAt(5), scrollAt(0)],
  ['home', FOLLOW_END, AT_TOP],
  ['end', scrollAt(3), FOLLOW_END],
  ['down', FOLLOW_END, FOLLOW_END],
  ['x', FOLLOW_END, undefined],
])(
  'navigation keys scroll a list within its bounds, and other keys are ignored (%s from the position %o)',
  (key, from, to) => expect(applyScrollKey(from, key, 100, 10)).toEqual(to),
);

test('a list that is shorter than its pane does not scroll', () => {
  expect(applyScrollKey(AT_TOP, 'up', 3, 10)).toEqual(AT_TOP);
});
