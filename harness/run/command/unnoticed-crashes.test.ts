import { expect, test } from 'vitest';
import { CRASH_FORMATS } from '../../../checkers/run/crashes/crash-formats.ts';
import { findCrashReports } from '../../../checkers/run/crashes/crash-reports.ts';
import { doubtOfCrashes, PYTEST_THREAD, UnevenCrashes } from './unnoticed-crashes.ts';

const python = (error: string) =>
  `Exception in thread Thread-1 (work):\nTraceback (most recent call last):\n  File "t.py", line 6, in work\n${error}`;
const java = (thread: string) =>
  `Exception in thread "${thread}" java.lang.AssertionError: no\n\tat Shop.pay(Shop.java:3)`;
const rust = (thread: string) =>
  `thread '${thread}' panicked at src/lib.rs:4:9:\nassertion \`left == right\` failed`;
const pytest = `  t.py:58: PytestUnhandledThreadExceptionWarning: ${python('AssertionError').replace(':\n', '\n\n').replaceAll('\n', '\n  ')}`;

test.each([
  [python('AssertionError: wrong total'), true],
  [python('ConnectionResetError'), false],
  [pytest, true],
  ['ub.c:3:58: runtime error: signed integer overflow', true],
  ['WARNING: ThreadSanitizer: data race (pid=7)\n    #0 add count.c:4', true],
  [java('Thread-0'), true],
  [java('main'), false],
  [rust('<unnamed>'), true],
  [rust('main'), false],
  [rust('tests::should_panic'), false],
])('%s', (output, expected) => {
  const [report] = findCrashReports(output.split('\n'), [...CRASH_FORMATS, PYTEST_THREAD]);
  expect(doubtOfCrashes([report!]) !== undefined).toBe(expected);
});

test('a crash that only some seeds of the same tests print is a doubt, also beside a provoked one', () => {
  const crashes = new UnevenCrashes();
  crashes.add('a', { seed: 1, crashes: ['provoked 1'] });
  crashes.add('a', { seed: 2, crashes: ['provoked 2'] });
  crashes.add('b', { seed: 1, crashes: [] });
  expect(crashes.doubt).toBeUndefined();

  crashes.add('a', { seed: 3, crashes: ['KeyError', 'provoked 1'] });
  expect(crashes.doubt).toContain('seed 3 printed a crash that seed 1 did not (KeyError)');
});
