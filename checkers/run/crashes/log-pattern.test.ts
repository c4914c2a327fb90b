import { describe, expect, test } from 'vitest';
import type { LogLines } from './log-lines.ts';
import { LogPatternChecker } from './log-pattern.ts';

function log(node: string, ...lines: readonly string[]): LogLines {
  return { node, file: 'node.log', lines };
}

/** Yields the lines and then throws a read error. */
function* linesThenReadError(...lines: readonly string[]): Generator<string> {
  yield* lines;
  throw new Error('EIO');
}

const cases: readonly [
  name: string,
  pattern: RegExp,
  logs: readonly LogLines[],
  verdict: string,
  summary: string,
][] = [
  [
    'valid: no line matches',
    /panic/,
    [log('n1', 'started', 'stopped'), log('n2')],
    'valid',
    'no line matches /panic/ (2 lines in 2 logs)',
  ],
  [
    'invalid: one line matches',
    /panic/i,
    [log('n1', 'started'), log('n2', 'started', 'PANIC: disk')],
    'invalid',
    'n2 logged, on line 2 of node.log: PANIC: disk',
  ],
  [
    'invalid: several consecutive lines match',
    /panic/g,
    [log('n1', 'panic', 'panic', 'panic')],
    'invalid',
    'n1 logged, on line 1 of node.log: panic, and 2 more',
  ],
  [
    "invalid: a program's output is quoted without the record around it",
    /PANIC/,
    [log('n1', JSON.stringify({ time: 1.5, incarnation: 0, event: 'PANIC: index "a"' }))],
    'invalid',
    'n1 logged, on line 1 of node.log: PANIC: index "a"',
  ],
  [
    'invalid: terminal control characters in a match are escaped',
    /panic/,
    [log('n1', '\u001b[2Jpanic\u202e')],
    'invalid',
    'n1 logged, on line 1 of node.log: \\u{1b}[2Jpanic\\u{202e}',
  ],
  [
    'unknown: a log could not be read to its end',
    /panic/,
    [{ node: 'n1', file: 'output.log', lines: linesThenReadError('started') }],
    'unknown',
    'output.log of n1 could not be read: EIO',
  ],
  [
    'invalid: a line matches before the log becomes unreadable',
    /panic/,
    [{ node: 'n1', file: 'output.log', lines: linesThenReadError('panic') }],
    'invalid',
    'n1 logged, on line 1 of output.log: panic',
  ],
  ['unknown: there are no logs', /panic/, [], 'unknown', 'there are no logs'],
];

describe('log-pattern', () => {
  test.each(cases)(
    'the log-pattern check passes only if the node logs are readable and no line matches the pattern (%s)',
    (_, pattern, logs, verdict, summary) => {
      const result = new LogPatternChecker(pattern, () => logs).finish();
      expect(result).toMatchObject({ checker: 'log-pattern', verdict, summary });
    },
  );

  test('the log-pattern check counts all matching lines, and keeps only the first ones', () => {
    const lines = Array.from({ length: 100 }, (_, n) => `panic ${n} ${'x'.repeat(1000)}`);
    const { details } = new LogPatternChecker(/panic/, () => [log('n1', ...lines)]).finish();
    expect(details).toMatchObject({ logs: 1, lines: 100, matches: { count: 100 } });
    const { first } = (details as { matches: { first: { line: number; text: string }[] } }).matches;
    expect(first).toHaveLength(32);
    expect(first.at(-1)).toMatchObject({ line: 32, text: expect.stringMatching(/^panic 31 x{391}…$/) });
  });
});

test('an anchored log pattern matches the event field of a JSON line', () => {
  const verdictOf = (event: string) =>
    new LogPatternChecker(/^panic: /, () => [log('n1', JSON.stringify({ time: 1, event }))]).finish().verdict;
  expect(verdictOf('panic: write dropped')).toBe('invalid');
  expect(verdictOf('no panic: all is well')).toBe('valid');
});

describe('the output of a program', () => {
  const copy = (text: string): string => JSON.stringify({ time: 1, incarnation: 0, event: text });
  const search = (copied: readonly string[], printed: readonly string[]) =>
    new LogPatternChecker(/ERROR/, () => [
      { node: 'n1', file: 'node.log', lines: copied.map(copy) },
      { node: 'n1', file: 'output.log', lines: printed },
    ]).finish();
  const REMOVED =
    '[faultline: this file exceeded 64 MiB; the output between its first 16 MiB and here was removed]';

  test('a line of program output and its copy in node.log count as one match', () => {
    expect(search(['ERROR a'], ['ERROR a', 'ERROR a']).details).toMatchObject({ matches: { count: 2 } });
    expect(search(['ERROR a'], ['\u001b[31mERROR a\u001b[0m ']).summary).toBe(
      'n1 logged, on line 1 of node.log: ERROR a',
    );
  });

  test('each distinct template of matching log lines is reported, even after many lines of another template', () => {
    const lines = [...Array.from({ length: 100 }, (_, index) => `ERROR slow ${index}`), 'ERROR corrupt'];
    expect(search(lines.slice(0, 5), lines).anomalies?.map(({ kind }) => kind)).toEqual([
      'n# logged, on line # of node.log: ERROR slow #',
      'n# logged, on line # of node.log: ERROR corrupt',
    ]);
  });

  test('the log check is unknown if part of the output was dropped, unless node.log has all of it', () => {
    expect(
      search(['a', '[faultline: skipped 9 bytes of output that came too fast to follow]'], ['a', REMOVED])
        .verdict,
    ).toBe('unknown');
    expect(search(['a', 'b'], ['a', REMOVED]).verdict).toBe('valid');
  });
});
