import { expect, test } from 'vitest';
import { messagePattern } from '../command/message-pattern.ts';
import { splitPattern } from './engine.ts';
import { extractTestFailure } from './failure.ts';

const PANIC_STACK =
  '\n\ngoroutine 7 [running]:\npanic({0x1, 0x2})\n\t/go/src/runtime/panic.go:9 +0x1\n' +
  '6.5840/raft.(*Raft).apply(0x3)\n\t/home/lab/raft/raft.go:88 +0x2\n';

test.each([
  [
    'the last of several log lines',
    '    a_test.go:3: starting\n    config.go:601: one(7) failed\n--- FAIL: TestA (1s)\nFAIL\n',
    { message: 'one(7) failed', place: 'config.go:601' },
  ],
  [
    'the output of the 2025 course tester',
    'Fatal: no leader\n        /home/lab/raft1/test.go:120\n        /home/lab/raft1/raft_test.go:9\n--- FAIL: TestA (1s)\n',
    { message: 'no leader', place: 'test.go:120' },
  ],
  [
    'a panic, at the first frame outside the standard library',
    `    a_test.go:3: starting\n--- FAIL: TestA (1s)\npanic: index out of range [3] [recovered, repanicked]${PANIC_STACK}`,
    { message: 'panic: index out of range [3]', place: 'raft.go:88' },
  ],
  ['log.Fatalf', '=== RUN   TestA\n2024/01/02 03:04:05 apply error: 5\n', { message: 'apply error: 5' }],
  ['os.Exit', '=== RUN   TestA\n', { message: 'exited without a message' }],
])('the reason for a failed Go test is taken from %s', (_, output, failure) => {
  expect(extractTestFailure({ status: 'failed', output })).toEqual(failure);
});

test('failure messages that differ only in values share one pattern', () => {
  expect(messagePattern('one(-7) got [1 2], "a" and x 0 1 y')).toBe(
    messagePattern('one(4096) got [], "bc" and x 0 1 yx 0 2 y'),
  );
  expect(messagePattern('expected 1 leader')).not.toBe(messagePattern('expected 1 term'));
});

test('a Go test name pattern is split at its first slash outside brackets', () => {
  expect(splitPattern('Test(A|[/])/sub/case')).toEqual(['Test(A|[/])', '/sub/case']);
});
