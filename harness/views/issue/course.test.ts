import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { courseOf, unprovenLastWrite } from './course.ts';

const folder = temporaryFolder('issue-course');

test('of a long run, the steps keep the last write before a fault, which it may have undone', () => {
  const exchange = (f: string, value: number | null) =>
    ['invoke', 'ok'].map((type) => ({ process: 0, type, f, key: 'k', value }));
  const adds = (from: number) => Array.from({ length: 20 }, (_, at) => exchange('add', from + at)).flat();
  const crash = ['invoke', 'info'].map((type) => ({
    process: 'nemesis',
    type,
    f: 'start-crash',
    value: { id: 1, fault: 'crash', targets: ['n1'] },
  }));
  const ops = [...adds(0), ...crash, ...adds(20), ...exchange('read', null)];
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, ops.map((op, index) => `${JSON.stringify({ index, time: index, ...op })}\n`).join(''));

  const { operations } = courseOf(file, [ops.length - 2]);
  expect(operations.map(({ invocation }) => invocation.value ?? null)).toEqual([
    19,
    32,
    33,
    34,
    35,
    36,
    37,
    38,
    39,
    null,
  ]);
});

test('a read should have found the last write before it, also if the proof cites an earlier one', () => {
  const exchange = (f: string, key: string, value: string | null, end = 'ok') =>
    ['invoke', end].map((type) => ({ process: 0, type, f, key, value }));
  const ops = [
    ...exchange('put', 'k', 'first'),
    ...exchange('put', 'k', 'last'),
    ...exchange('put', 'k', 'refused', 'fail'),
    ...exchange('put', 'other', 'elsewhere'),
    ...exchange('get', 'k', null),
  ];
  const file = join(folder, 'writes.jsonl');
  writeFileSync(file, ops.map((op, index) => `${JSON.stringify({ index, time: index, ...op })}\n`).join(''));

  expect(unprovenLastWrite(courseOf(file, [8, 0]))?.invocation.value).toBe('last');
  expect(unprovenLastWrite(courseOf(file, [8, 2]))).toBeUndefined();
});
