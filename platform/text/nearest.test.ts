import { expect, test } from 'vitest';
import { PARTITION_SHAPES } from '../../nemesis/entry.ts';
import { findClosestWord } from './nearest.ts';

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
  expect(findClosestWord(word, PARTITION_SHAPES)).toBe(suggestion),
);

test.each(['minorities', 'x', '', 'completely-different', 'l'.repeat(1000)])(
  'no spelling suggestion is made for %.20s',
  (word) => expect(findClosestWord(word, PARTITION_SHAPES)).toBeUndefined(),
);
