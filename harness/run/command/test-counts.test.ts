import { expect, test } from 'vitest';
import { parseTestCounts } from './test-counts.ts';

test.each<[string, string, number, number]>([
  ['Go', '--- SKIP: TestA (0.00s)\n--- PASS: TestB (0.00s)\nPASS', 1, 1],
  ['Go with only skipped subtests', '--- PASS: TestA (0.00s)\n    --- SKIP: TestA/x (0.00s)\nPASS', 0, 1],
  ['Go with a filter that selects nothing', 'testing: warning: no tests to run\nPASS', 0, 0],
  ['Go with only a benchmark', 'testing: warning: no tests to run\nBenchmarkA-2 \t 100\t 5 ns/op', 1, 0],
  [
    'Rust',
    'test result: ok. 0 passed; 0 failed; 2 ignored; 0 measured; 0 filtered out; finished in 0s',
    0,
    2,
  ],
  ['pytest', '===== 3 passed, 2 skipped in 0.12s =====', 3, 2],
  ['pytest -q', '2 skipped in 0.01s', 0, 2],
  ['unittest', 'ss\n---\nRan 2 tests in 0.000s\n\nOK (skipped=2)', 0, 2],
  ['unittest with a skipped class', 's.\n---\nRan 1 test in 0.000s\n\nOK (skipped=1)', 1, 1],
  ['unittest with no test', 'Ran 0 tests in 0.000s\n\nOK', 0, 0],
  ['node --test', '# tests 2\n# pass 0\n# fail 0\n# skipped 2', 0, 2],
  ['Jest', 'Tests:       2 skipped, 1 passed, 3 total', 1, 2],
  ['Mocha', '  0 passing (2ms)\n  3 pending', 0, 3],
  ['GoogleTest', '[  PASSED  ] 0 tests.\n[  SKIPPED ] 1 test, listed below:', 0, 1],
  ['CTest', '1/2 Test #1: a ....***Skipped   0.00 sec\n2/2 Test #2: b ....   Passed    0.00 sec', 1, 1],
  ['Maven', '[WARNING] Tests run: 2, Failures: 0, Errors: 0, Skipped: 2', 0, 2],
])(
  'the numbers of passed and skipped tests are parsed from the output of %s',
  (_, output, passed, skipped) => {
    expect(parseTestCounts(output.split('\n'))).toEqual({ passed, skipped });
  },
);

test('the output of a program that is not a test runner gives no counts', () => {
  expect(parseTestCounts(['OK', '3 skipped records', '...', 'PASS'])).toBeUndefined();
});
