import { expect, test } from 'vitest';
import type { Operation } from '../../../tracer/index.ts';
import { findReuses } from './reused-descriptors.ts';

/** Each line has a thread, a descriptor and a call. Returns the indices of each opening and its stale use. */
function reusesIn(lines: string[], limit = 10) {
  const calls = lines.map((line, step) => {
    const [, thread, fd, call] = /^(\d) (\d) (.*)/.exec(line)!;
    const objects = [{ kind: 'descriptor', key: `1 fd ${fd}`, name: fd }];
    return { kind: 'syscall', actor: { pid: 1, thread: Number(thread) }, objects, call, step };
  });
  return findReuses(calls as unknown as Operation[], limit).map(({ opening, staleUse }) => [
    opening.step,
    staleUse.step,
  ]);
}

test('a thread that uses a number again after another has reopened it is a suspect, once', () => {
  const calls = ['1 5 read(5)', '1 5 close(5)', '2 5 open() = 5', '1 5 write(5)', '1 5 write(5)'];
  expect(reusesIn(calls)).toEqual([[2, 3]]);
});

test('a descriptor that is handed to a new thread, or reopened by the same one, is no suspect', () => {
  const calls = ['1 5 open() = 5', '2 5 close(5)', '1 5 open() = 5', '1 5 read(5)', '3 5 read(5)'];
  expect(reusesIn(calls)).toEqual([]);
});

test('a new thread is a suspect if its kind of call has also found a descriptor closed', () => {
  const calls = ['1 5 close(5)', '2 5 open() = 5', '3 5 read(5)', '4 5 flock(5)', '2 6 open() = 6'];
  expect(reusesIn([...calls, '5 7 flock(7) = EBADF', '6 6 flock(6)'])).toEqual([[1, 3]]);
});

test('the limit keeps the calls that have succeeded, and the latest comes first', () => {
  const round = (fd: number, result = '') => [
    `1 ${fd} close(${fd})`,
    `2 ${fd} open()`,
    `1 ${fd} read(${fd})${result}`,
  ];
  expect(reusesIn([...round(5), ...round(6, ' = EINVAL'), ...round(7)], 2)).toEqual([
    [7, 8],
    [1, 2],
  ]);
});
