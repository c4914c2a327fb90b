/** What each runner's report must say about a short output. `runners.test.ts` judges whole outputs of the real runners. */
import { expect, test } from 'vitest';
import type { TestRunner } from '../runner.ts';
import { reportFrom } from '../testing/report.ts';
import { BUILT_PROGRAMS } from './built-programs.ts';
import { CARGO } from './cargo.ts';
import { programName, withFile } from './command-line.ts';
import { CTEST } from './ctest.ts';
import { GO } from './go.ts';
import { GOOGLETEST } from './googletest.ts';
import { GRADLE } from './gradle.ts';
import { JEST } from './jest.ts';
import { MAKE } from './make.ts';
import { MOCHA } from './mocha.ts';
import { NEXTEST } from './nextest.ts';
import { NODE_TEST } from './node-test.ts';
import { PROVE } from './prove.ts';
import { cutToTerminal, PYTEST } from './pytest.ts';
import { VITEST } from './vitest.ts';

type Row = [name: string, output: string, report: object, reportFile?: string];

function testReports(runner: TestRunner, rows: readonly Row[]): void {
  test.for(rows)(`${runner.name}: %s`, ([, output, report, reportFile]) => {
    expect(reportFrom(runner, output, reportFile)).toMatchObject(report);
  });
}
const named = (...names: string[]) => names.map((name) => ({ name }));
const ofTests = (...tests: string[]) => tests.map((name) => ({ test: name }));
const lines = (first: number, last = first) => [{ first, last }];

const RUST_PANIC = "thread 'a' panicked at a.rs:1:1:\nboom";

testReports(CARGO, [
  [
    'a result may follow the output of its test',
    'running 2 tests\ntest a ... ok\ntest b ... hello\nok\ntest result: ok. 2 passed; 0 failed;',
    { passedTests: named('a', 'b'), ends: lines(5), hasAnnouncedEnd: false },
  ],
  [
    'a failed program stops the later ones',
    'built\n  Running tests/a.rs\nrunning 1 test\nerror: test failed, to rerun pass `--test a`\nbye',
    { programs: [{ name: '--test a', from: 2, to: 4 }], hasAnnouncedEnd: true, hasEndedEarly: false },
  ],
  [
    'a test that should panic may do so',
    `running 1 test\n${RUST_PANIC}\ntest a - should panic ... ok`,
    { expectedCrashes: ['a thread panicked at a.rs:1:1: boom'] },
  ],
  [
    'the wrong panic is a failure',
    `running 1 test\n${RUST_PANIC}\ntest a - should panic ... FAILED`,
    { expectedCrashes: [], failures: [{ message: 'boom' }] },
  ],
  [
    'the panic of the next program is not that of a test',
    `running 1 test\ntest a ... FAILED\n[cargo test] b in .\n${RUST_PANIC}`,
    { failures: [{ message: '' }] },
  ],
]);

const CTEST_FAILED = '1/1 Test #1: a ...***Failed  0.1 sec';
const CTEST_PASSED = '1/1 Test #1: a ...   Passed  0.1 sec';

testReports(CTEST, [
  [
    'a test that passes at its second attempt has failed',
    `${CTEST_FAILED}\n${CTEST_PASSED}\n100% tests passed`,
    { passed: 0, programs: named('a'), failureTotals: [1], ends: lines(3) },
  ],
  [
    'a second project repeats no test of the first',
    `${CTEST_FAILED}\n0% tests passed, 1 tests failed\n\t1 - a (Failed)\nTest project /b\n${CTEST_PASSED}`,
    { passed: 1, programs: named('a'), ends: lines(2, 3) },
  ],
]);

const GO_FAILED = '--- FAIL: TestA (0.00s)';

testReports(GO, [
  [
    'a panic has the places outside the runtime, and exits with 2',
    `${GO_FAILED}\npanic: boom [recovered]\n\t/go/src/testing/testing.go:1\n\t/p/a.go:7`,
    { failures: [{ places: [{ file: '/p/a.go', line: 7 }] }], exitCodes: new Set([1, 2]) },
  ],
  ['each passed test counts', '--- PASS: TestA (0.00s)\n--- PASS: TestB (0.00s)', { passed: 2 }],
  ['a package without tests passes none', 'testing: warning: no tests to run\nok  \ta\t0.1s', { passed: 0 }],
  [
    'the log of a passed repetition is no failure',
    `=== RUN   TestA\n    a.go:1: fine\n--- PASS: TestA (0.00s)\n${GO_FAILED}\n    a.go:2: lost\n--- PASS: TestA (0.00s)`,
    { failures: [{ message: 'lost' }] },
  ],
  [
    'a message ends with its indentation',
    `${GO_FAILED}\n    a.go:2: lost\n        one\nlog\n        two`,
    { failures: [{ detail: 'one' }] },
  ],
  [
    'a message has at most twenty lines',
    `${GO_FAILED}\n    a.go:2: lost${'\n        x'.repeat(30)}`,
    { failures: [{ detail: 'x '.repeat(19).trim() }] },
  ],
  [
    'two programs may have tests of one name',
    `[go test] a in a\n${GO_FAILED}\n[go test] b in b\n${GO_FAILED}`,
    { failures: ofTests('TestA', 'TestA') },
  ],
  ['the closing word alone counts no failed test', 'FAIL', { failureTotals: [] }],
]);

testReports(GOOGLETEST, [
  [
    'a failure without a message counts once',
    [
      '[       OK ] A.a',
      '[ RUN      ] A.b',
      '[  FAILED  ] A.b',
      '[==========] 2 tests from 1 suite ran.',
      '[  FAILED  ] A.b',
      ' 1 FAILED TEST',
      'bye',
    ].join('\n'),
    { passedTests: named('A.a'), failures: ofTests('A.b'), failureTotals: [1], ends: lines(4, 6) },
  ],
  [
    'a message has at most six lines',
    `a.cc:1: Failure\n${[...'1234567'].join('\n')}`,
    { failures: [{ message: '1', detail: '2 3 4 5 6' }] },
  ],
]);

testReports(GRADLE, [
  [
    'a task that is up to date tests nothing',
    '> Task :test UP-TO-DATE\nBUILD SUCCESSFUL',
    { passed: 0, notes: new Set([expect.stringContaining('--rerun')]) },
  ],
  ['the report replaces the count of tasks', '> Task :test', { passed: 0, skipped: 1 }, 'SKIPPED a.T one'],
]);

const jestFailure = (name: string, line: number): string =>
  `  ● ${name}\n    lost\n      at f (a.js:${line}:1)\n`;
const JEST_START = `FAIL a.js\n${jestFailure('a', 1)}`;
const JEST_TOTALS = 'Tests: 1 failed, 1 total';

testReports(JEST, [
  [
    'a second failure of a test adds to the total',
    JEST_START + jestFailure('a', 2) + JEST_TOTALS,
    { failureTotals: [2] },
  ],
  ['a repeated failure does not', JEST_START + jestFailure('a', 1) + JEST_TOTALS, { failureTotals: [1] }],
  [
    'a failed file without a message adds to the total',
    `${JEST_START}FAIL b.js\n${JEST_TOTALS}`,
    { failureTotals: [2] },
  ],
]);

testReports(MAKE, [
  [
    'each level of a recursion is one failure',
    'make[1]: Entering\nlost\nmake[1]: *** [a] Error 1\nmake: *** [all] Error 2',
    { programs: named('a'), ends: lines(3, 4) },
  ],
  [
    'a recipe with its own output may exit with 2',
    'make: *** [a] Error 1\nlost\nmake: *** [b] Error 2',
    { programs: named('a', 'b') },
  ],
]);

testReports(MOCHA, [
  [
    'the report ends with its last failure',
    '  3 passing (1ms)\n  2 pending\n  1 failing\n  1) a:\n     lost',
    { passed: 3, skipped: 2, failureTotals: [0, 1], ends: [...lines(1, 2), ...lines(4)] },
  ],
]);

testReports(NODE_TEST, [
  [
    'diagnostics may be indented further than their marker',
    'not ok 1 a\n  ---\n    message: lost',
    { failures: [{ message: 'lost' }] },
  ],
  [
    'a plan counts its failures, but no expected one',
    'hello\n1..5\nok 1 a\nnot ok 2 b\nnot ok 3 c # TODO\nnot ok 4 d\nok',
    { passedTests: named('a'), failureTotals: [2], hasEndedEarly: false, ends: lines(2, 6) },
  ],
  ['other output is no result', '1..2\nok 1 a\nhello', { hasEndedEarly: true }],
  ['without a plan, nothing is counted', 'not ok 1 a', { failureTotals: [], hasEndedEarly: false }],
  [
    'the total leaves out a parent of failed tests',
    "not ok 1 a\n  error: '2 subtests failed'\n# tests 3\n# fail 3",
    { failureTotals: [2] },
  ],
  [
    'a quoted error is unescaped',
    "not ok 1 a\n  error: 'it\\'s lost'",
    { failures: [{ message: "it's lost" }] },
  ],
  [
    'an error of several lines need not be YAML',
    'not ok 1 a\n  error: |-\n      lost\n    a: b',
    { failures: [{ message: 'lost' }] },
  ],
  [
    'only a file is named without its folder',
    'not ok 1 reads a/b\nnot ok 2 t/a.js',
    { failures: ofTests('reads a/b', 'a.js') },
  ],
  [
    'a file does not inherit the error of an earlier one',
    '# Error: no database\nnot ok 1 a.js\nnot ok 2 b.js',
    { failures: [{ message: 'no database' }, { message: '' }] },
  ],
]);

const junit = (...cases: string[]): string => `<testsuites>${cases.join('')}</testsuites>`;
const PASSED_CASE = '<testcase name="a"/>';
const FAILED_CASE = '<testcase name="a"><failure message="lost">E lost</failure></testcase>';

testReports(PYTEST, [
  [
    'a failure in the report gets its name from the summary',
    'FAILED t.py::a',
    { failures: [{ test: 't.py::a', message: 'assert 1 < 0' }] },
    junit(FAILED_CASE.replace('E lost', '&#10;E   assert 1 &lt; 0')),
  ],
  [
    'a traceback belongs to its own line of the summary',
    '= FAILURES =\n__ b __\nE   lost\n= short test summary info =\nFAILED t.py::a\nFAILED t.py::b',
    { failures: ofTests('t.py::b', 't.py::a') },
  ],
  [
    'an error in the collection exits with 2',
    '!! Interrupted: 1 error during collection !!',
    { exitCodes: new Set([1, 2]), ends: [] },
  ],
  ['a plugin names the test that it repeats', 'a failed on attempt 1! Retrying!', { retries: ofTests('a') }],
  [
    'a test that the report lists twice was retried',
    '1 passed, 1 rerun in 1s',
    { retries: ofTests('a'), passedTests: named('a') },
    junit(PASSED_CASE, PASSED_CASE),
  ],
  [
    'a test that fails again has never passed',
    '1 failed, 1 rerun in 1s\nbye',
    { retries: [], passedTests: [], failureTotals: expect.arrayContaining([1]), ends: lines(1) },
    junit(PASSED_CASE, FAILED_CASE),
  ],
  [
    'a retry counts although the report does not show it',
    '1 passed, 1 rerun in 1s',
    { retries: ofTests('a test') },
    junit(PASSED_CASE),
  ],
  ['a retry counts without a report', '1 passed, 1 rerun in 1s', { retries: ofTests('a test') }],
  [
    'without totals, the summary ends the report',
    '= short test summary info =\nFAILED a.py::a',
    { ends: lines(2) },
  ],
  [
    'captured output is no traceback',
    '= FAILURES =\n__ a __\nE   lost\n-- Captured stdout call --\n/p/a.py:3: ValueError: handled',
    { failures: ofTests('a') },
  ],
]);

testReports(VITEST, [
  ['an output without totals has no end', ' RUN  v4.1', { ends: [] }],
  [
    'a passed test with an error was retried',
    'a\nb',
    { passed: 1, retries: ofTests('a.js > a'), ends: lines(1, 2) },
    JSON.stringify({
      numPassedTests: 1,
      numFailedTests: 0,
      numPendingTests: 0,
      testResults: [
        {
          name: 'a.js',
          message: '',
          assertionResults: [{ ancestorTitles: [], title: 'a', status: 'passed', failureMessages: ['lost'] }],
        },
      ],
    }),
  ],
]);

test.each([
  [72, 'fault'],
  [73, 'f...'],
  [74, '...'],
  [75, ''],
])('after %i columns, pytest shows "%s" of a message', (columns, shown) => {
  expect(cutToTerminal('x'.repeat(columns), 'fault')).toBe(shown);
});

test("a plugin's variable is extended after the command's own assignments", () => {
  const argv = withFile(['/usr/bin/env', 'A=/a', 'jest'], 'plugin', '', 'A=$0');
  expect(argv.slice(0, 5)).toEqual([
    '/usr/bin/env',
    'A=/a',
    'sh',
    '-c',
    expect.stringContaining('export A=$0'),
  ]);
  expect([argv, ['/usr/bin/env', 'A=/a', 'jest']].map(programName)).toEqual(['jest', 'jest']);
});

testReports(BUILT_PROGRAMS, [
  [
    'only a program without a harness is a test itself',
    '[cargo test] a in .\nrunning 0 tests\n[cargo test] b in .',
    { passed: 1, ends: [] },
  ],
]);

testReports(NEXTEST, [
  [
    'a failed test counts without output, and once',
    'FAIL [0.1s] a\nFAIL [0.1s] a\n\nerror: test run failed',
    { programs: [{ name: 'a', from: 1 }] },
  ],
]);

testReports(PROVE, [
  [
    'a run that passes counts its tests',
    'Files=1, Tests=3,  0 wallclock secs\nResult: PASS',
    { passed: 3, failureTotals: [0] },
  ],
]);

testReports(NODE_TEST, [
  [
    'tape names its tests in comments',
    'TAP version 13\n# refund\nok 1 a\nnot ok 2 equal\n# invoice\nnot ok 3 equal\n1..3',
    { failures: [{ test: 'refund > equal', wholeTest: 'equal' }, { test: 'invoice > equal' }] },
  ],
  [
    'other comments name no test',
    '1..2\nnot ok 1 a\n# took 3 ms\nnot ok 2 b',
    { failures: ofTests('a', 'b') },
  ],
]);
