import { expect, test } from 'vitest';
import { SHAPES } from '../../nemesis/entry.ts';
import { nearest } from './nearest.ts';

test.each([
  ['majority-ring', 'majorities-ring'],
  ['brigde', 'bridge'],
  ['Bridge', 'bridge'],
  ['isolate', 'isolate-leader'],
  ['ring', 'majorities-ring'],
  ['client', 'clients'],
  ['majority', 'majority-minority'],
  ['on', 'one'],
])('the spelling suggestion for %s is %s', (word, suggestion) =>
  expect(nearest(word, SHAPES)).toBe(suggestion),
);

test.each(['minorities', 'x', '', 'completely-different', 'l'.repeat(1000)])(
  'no spelling suggestion is made for %.20s',
  (word) => expect(nearest(word, SHAPES)).toBeUndefined(),
);
