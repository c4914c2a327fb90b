/** Which lines of an output identify a failure, today and in the signatures of the first release. */
import { expect, test } from 'vitest';
import { findCrashReports } from '../../../../checkers/run/crashes/crash-reports.ts';
import { linesOf } from '../formats/blocks.ts';
import { GO } from '../formats/go.ts';
import { MAX_FAILURES, TestReport } from '../runner.ts';
import { findExitCause } from './exit-cause.ts';
import { parseFailedTests } from './released-parser.ts';
import { ReleasedSignatures } from './released-signatures.ts';
import { findUnexplained } from './unexplained-exits.ts';
import { UnreadOutput } from './unread-output.ts';

const failedCases = (count: number): string[] =>
  Array.from({ length: count }, (_, nth) => `FAIL case_${nth}`);

test.each<[name: string, output: string, causes: string[]]>([
  ['as many results as counted', 'FAIL put\nFAIL get\n2 failed', ['FAIL put', 'FAIL get']],
  ['a result that is printed twice', 'FAIL put\nFAIL get\nFAIL put\n2 failed', ['FAIL put', 'FAIL get']],
  [
    'fewer results than counted',
    'FAIL put\nshop: 1 passed, 2 failed\nResult: FAIL',
    ['FAIL put', '2 unnamed failures: shop: 1 passed, 2 failed'],
  ],
  [
    'results that differ only in a value',
    'FAIL put 1\nFAIL put 2\nFAIL get\n2 failed',
    ['FAIL put 2', 'FAIL get', '2 unnamed failures: 2 failed'],
  ],
  ['such results of one failure', 'FAIL put 1\nFAIL put 2\n1 failed', ['FAIL put 2']],
  ['a result of two lines', 'FAIL put:\nlost\n1 failed', ['FAIL put: lost']],
  ['only a count', '3 tests, 1 failure', ['1 unnamed failure: 3 tests, 1 failure']],
  ['no count', 'Result: FAIL\n3 passed', ['unnamed failures: Result: FAIL']],
  ['twenty results', [...failedCases(20), 'FAILED'].join('\n'), failedCases(20)],
  [
    'more results',
    [...failedCases(21), 'FAILED'].join('\n'),
    [...failedCases(20), 'unnamed failures: FAILED'],
  ],
])('the causes in the output of an unknown runner with %s', (_, output, causes) => {
  const unread = new UnreadOutput();
  for (const line of linesOf(output)) unread.push(line);
  const found = unread.causes(findExitCause(linesOf(output), undefined, false));
  expect(
    found.map(({ text, template }) =>
      template.includes('output@') ? template.replace(/ \(.*/, `: ${text}`) : text,
    ),
  ).toEqual(causes);
});

const ABORT = 'free(): invalid pointer';

test.each<[name: string, later: string, cause: string]>([
  ['nothing', '', ABORT],
  ['a complaint in its next line', '\nerror: lost', ABORT],
  ['a later complaint', '\n\nerror: lost', 'error: lost'],
  ['1,999 lines', `${'\n'.repeat(1999)}bye`, ABORT],
  ['2,000 lines', `${'\n'.repeat(2000)}bye`, 'bye'],
])('the cause of an exit if a crash is followed by %s', (_, later, cause) => {
  expect(findExitCause(linesOf(ABORT + later), findCrashReports([ABORT])[0], false)?.text).toBe(cause);
});

const FAILED = '--- FAIL: A (0s)';

test.each<[name: string, output: string, tests: string[], isComplete: boolean]>([
  ['a runner without an end', `${FAILED}\nbye`, ['A'], false],
  ['a runner with an end', `${FAILED}\nFAIL\nbye`, ['A'], true],
  ['a list after the end', `${FAILED}\nFAIL\n${FAILED}`, ['A'], true],
  ['a new failure after the end', `${FAILED}\nFAIL\n--- FAIL: B (0s)`, ['A', 'B'], false],
  ['a program that its test explains', `${FAILED}\nFAIL\nFAIL a in .`, ['A'], true],
  ['a further program', `${FAILED}\nFAIL\nFAIL a in .\nFAIL b in .`, ['A'], false],
  ['a subtest', `${FAILED}\n--- FAIL: A/x (0s)\nFAIL`, ['A/x'], true],
  ["the next test's log", `${FAILED}\n=== RUN   B\n  a.go:1: lost`, ['A'], false],
  ['a message after 100 lines', `${FAILED}${'\n'.repeat(101)}  a.go:1: lost`, ['A a.go:1: lost'], false],
  ['a later message', `${FAILED}${'\n'.repeat(102)}  a.go:1: lost`, ['A'], false],
  [
    "Mocha's list",
    '  1) adds\n  1 failing\n  1) cart\n    adds:\n  Error: lost',
    ['cart > adds Error: lost'],
    true,
  ],
])('what the first release read from %s', (_, output, tests, isComplete) => {
  const parsed = parseFailedTests(output.split('\n'));
  expect([parsed.tests.map(({ name, cause = '' }) => `${name} ${cause}`.trim()), parsed.isComplete]).toEqual([
    tests,
    isComplete,
  ]);
});

test.each<[output: string, code: number | undefined, signatures: string[]]>([
  [`${FAILED}\nFAIL\nbye`, 127, []],
  [`${FAILED}\nFAIL\nbye`, 128, ['exit: ended']],
  ['bye', 1, ['exit: ended: bye']],
  ['bye', undefined, ['exit: ended']],
  ['[go test] a in .\nFAIL a in . (exit code 2)', 2, ['exit: ended: FAIL a in .']],
])('the first release gave the exit after %j with code %s the signatures %j', (output, code, signatures) => {
  const tail = linesOf(output);
  const released = new ReleasedSignatures(tail, {
    exit: { code, description: 'ended' },
    tail,
    crashes: [],
    failures: [],
    programs: [],
  });
  expect(released.ofExit(undefined, undefined)).toEqual(signatures);
});

test("an old signature of a CTest test covers only the failures in that test's output", () => {
  const tail = linesOf('\t1 - a (Failed)');
  const programs = [{ name: 'a', releasedName: 'a', isTest: true, ending: 'failed', from: 1, to: 3 }];
  const released = new ReleasedSignatures(tail, {
    exit: { code: 200, description: 'ended' },
    tail,
    crashes: [],
    failures: [],
    programs,
  });
  expect(
    [1, 2, 3].map((line) => released.ofFailure({ test: 'A.b', message: '', places: [], line }, [])),
  ).toEqual([[], ['test: a: Failed'], []]);
});

test.each<
  [
    name: string,
    failure: number,
    end: number,
    counts: [tests: number, programs: number],
    isExplained: boolean,
  ]
>([
  ['within it', 11, 19, [1, 1], true],
  ['at its start', 10, 19, [1, 0], false],
  ['whose report ends with it', 11, 20, [1, 0], false],
  ['after the end of their report', 15, 12, [1, 0], false],
  ['of more tests than a report keeps', 11, 19, [MAX_FAILURES + 1, 0], false],
  ['of more programs than a report keeps', 11, 19, [0, MAX_FAILURES + 1], false],
])(
  'whether the exit of a program between the lines 10 and 20 is explained by failures %s',
  (_, line, end, [tests, programs], isExplained) => {
    const report = new TestReport(GO);
    for (let nth = 0; nth < tests; nth++) report.fail({ test: 'a', message: '', places: [], line });
    for (let nth = 0; nth < programs; nth++)
      report.failProgram({ name: 'a', isTest: true, ending: 1, from: 10, to: line });
    report.end(end);
    expect(report.failures.length + report.programs.length).toBeLessThanOrEqual(MAX_FAILURES);
    expect(
      findUnexplained({ ending: 1, from: 10, to: 20, isTest: false }, [], undefined, [report]) === undefined,
    ).toBe(isExplained);
  },
);

test('the first release listed a crash that ended the command only as its exit', () => {
  const tail = linesOf(ABORT);
  const crashes = findCrashReports([ABORT]);
  const released = new ReleasedSignatures(tail, {
    exit: { code: 134, description: 'ended' },
    tail,
    crashes,
    failures: [],
    programs: [],
  });
  expect(released.ofExit(undefined, findExitCause(tail, crashes[0], true))).toEqual([
    expect.not.stringContaining('crash:'),
  ]);
});
