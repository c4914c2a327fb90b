import { expect, test } from 'vitest';
import { filePattern, maskNumbers } from './file-pattern.ts';
import { FileTracer, mergeOperationKinds } from './file-trace.ts';
import { MomentMatcher } from './matcher.ts';
import { parseOperation, type Moment } from './moment.ts';

/** Returns the indexes of the operations at which the moment comes. */
function matchingIndexes(moment: Omit<Moment, 'when'>, operations: readonly string[]): number[] {
  const matcher = new MomentMatcher({ when: 'before', ...moment });
  return operations.flatMap((text, index) => {
    const operation = parseOperation(text)!;
    const isReached = matcher.observe('before', operation);
    expect(matcher.observe('after', operation)).toBe(false);
    return isReached ? [index] : [];
  });
}

test.each([
  ['wal/0000000000000002-00000000000003e9.wal', 'wal/#-#.wal'],
  ['pg_wal/0000000100000000000000AB', 'pg_wal/#'],
  ['snap/tmp4711', 'snap/tmp#'],
  ['db.tmp.123', 'db.tmp.#'],
  ['cafe/db', 'cafe/db'],
])('the file name %s is generalized to the pattern %s, which matches it', (path, masked) => {
  expect(maskNumbers(path)).toBe(masked);
  expect(filePattern(masked)(path)).toBe(true);
});

test.each([
  ['*.wal', 'member/wal/0.wal', true],
  ['*.wal', 'member/wal/0.wal.tmp', false],
  ['db', 'snap/1.snap.db', false],
  ['snap/*', 'member/snap/db', true],
  ['member/*', 'member/snap/db', false],
  ['base/#/#', 'base/5/PG_VERSION', false],
  ['./a+b.?', 'a+b.c', true],
  ['.', 'a', false],
])(
  "a fault trigger's file pattern must match whole trailing components of a path (%s against %s: %s)",
  (pattern, path, expected) => {
    expect(filePattern(pattern)(path)).toBe(expected);
  },
);

test('a fault trigger fires once, at the nth matching file operation', () => {
  const operations = ['sync a.wal', 'write a.wal', 'sync db', 'sync b.wal', 'sync b.wal'];
  expect(matchingIndexes({ operation: 'sync', file: '*.wal', nth: 2 }, operations)).toEqual([3]);
  expect(matchingIndexes({ operation: 'sync', file: '*.wal', nth: 4 }, operations)).toEqual([]);
});

test('a fault trigger on a file rename matches the old or the new name, unless a destination is given', () => {
  const operations = ['rename tmp to 1.snap', 'rename 1.snap to db'];
  expect(matchingIndexes({ operation: 'rename', file: '*.snap' }, operations)).toEqual([0]);
  expect(matchingIndexes({ operation: 'rename', file: '*.snap', to: '*' }, operations)).toEqual([1]);
});

test('a fault trigger with `following` requires those file operations immediately before it, ignoring writes', () => {
  const operations = ['sync b', 'create c', 'sync a', 'remove x', 'sync b', 'create c'];
  const moment = { operation: 'create', following: ['sync a', 'sync b'] } as const;
  expect(matchingIndexes(moment, operations)).toEqual([]);
  expect(matchingIndexes(moment, [...operations, 'sync a', 'write b', 'sync b', 'create c'])).toEqual([9]);
});

test('a trace of file operations groups those whose names differ only in numbers', () => {
  const first = new FileTracer();
  const second = new FileTracer();
  for (const [ms, text] of ['sync 1.wal', 'rename t7 to db', 'sync 2.wal'].entries())
    first.add(parseOperation(text)!, ms);
  second.add(parseOperation('sync 9.wal')!, 0);
  expect(first.trace).toMatchObject({ sequence: [0, 1, 0], times: [0, 1, 2] });
  expect(mergeOperationKinds({ n1: second.trace, n2: first.trace })).toEqual([
    { operation: 'sync', file: '#.wal', count: 2 },
    { operation: 'rename', file: 't#', to: 'db', count: 1 },
  ]);
});
