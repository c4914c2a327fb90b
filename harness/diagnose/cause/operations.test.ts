import { expect, test } from 'vitest';
import type { Operation } from '../../../tracer/index.ts';
import { conflictOf } from './operations.ts';
import { operationLog } from './testing/operation-log.ts';

const write = (start: number, end: number, region = '1'): Operation => ({
  ...operationLog('<1 writes a').early,
  objects: [
    { kind: 'memory', name: `at ${start}`, key: `${region} ${start}`, range: { region, start, end } },
  ],
});

test('overlapping accesses conflict on their common bytes, in either order', () => {
  const [common] = write(8, 16).objects;
  expect(conflictOf(write(0, 16), write(8, 24))).toEqual(common);
  expect(conflictOf(write(8, 24), write(0, 16))).toEqual(common);
});

test('adjacent accesses do not conflict, nor do those of different processes', () => {
  expect(conflictOf(write(0, 8), write(8, 16))).toBeUndefined();
  expect(conflictOf(write(8, 16), write(0, 8))).toBeUndefined();
  expect(conflictOf(write(0, 8), write(0, 8, '2'))).toBeUndefined();
});
