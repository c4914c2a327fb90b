import { expect, test } from 'vitest';
import { logExcerpt, splitExcerpt } from './log-excerpt.ts';

test.each([
  ['Node.js', '    at connect (node:net:1:2)', '  [cause]: Error: connect ECONNREFUSED', ''],
  [
    'Java',
    '\tat shop.Main.start(Main.java:3)\n\t... 4 more',
    'Caused by: java.net.BindException',
    '\nthrown in shop.Main.start (Main.java:3)',
  ],
  ['Python', '  File "app.py", line 3, in start\n    connect()\n    ^^^^^^^^^', "KeyError: 'DB'", ''],
  [
    'Go',
    'goroutine 1 [running]:\nmain.start(0x1)\n\t/src/main.go:3 +0x1d',
    'panic: no database',
    '\nthrown in main.start (main.go:3)',
  ],
])('an excerpt has at most one stack frame of %s', (_, frame, cause, place) => {
  const output = `${cause}\n${`${frame}\n`.repeat(20)}}\nexiting`.split('\n');

  expect(splitExcerpt(`n1 failed\na hint${logExcerpt('a.log', output)}`)).toEqual({
    summary: 'n1 failed\na hint',
    excerpt: `\nthe last lines of a.log:\n  | ${cause}\n  | exiting${place}`,
  });
});

test('an excerpt has the last ten lines, and is absent without output', () => {
  const output = Array.from({ length: 30 }, (_, index) => `line ${index}`);
  expect(logExcerpt('a.log', output).match(/line \d+/g)).toEqual(output.slice(20));
  expect(logExcerpt('a.log', [''])).toBe('');
});
