import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { signatureOf } from '../../judge/findings/finding.ts';
import type { TracerEnd } from '../../../tracer/index.ts';
import { determineCommandOutcome } from './command-findings.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-findings-'));
afterAll(() => rmSync(folder, { recursive: true }));

function signaturesOf(end: TracerEnd | number, output: string, failOnCrash = false): string[] {
  const outputFile = join(folder, 'output.log');
  writeFileSync(outputFile, output);
  const run = {
    end: typeof end === 'number' ? ({ kind: 'exited', code: end } as const) : end,
    folder,
    outputFile,
  };
  return determineCommandOutcome(run, 1000, failOnCrash).findings.map(signatureOf);
}

const GO_PANIC =
  'panic: index out of range [5]\n\ngoroutine 1 [running]:\npanic({0x1, 0x2})\n\t/src/main.go:9 +0x1\n';
const PYTHON_TRACEBACK =
  'Traceback (most recent call last):\n  File "a.py", line 3, in run\n    check()\nAssertionError: 8 != 9\n';

test.each<[string, TracerEnd | number, string, string[]]>([
  ['a traceback', 1, PYTHON_TRACEBACK, ['exit: exit code 1: AssertionError: # != #']],
  ['a panic', 2, GO_PANIC, ['exit: exit code 2: panic: index out of range [#]']],
  ['no output', 3, '', ['exit: exit code 3']],
  [
    'a signal after unrelated output',
    { kind: 'killed', signal: 'SIGSEGV' },
    'started\n',
    ['exit: killed by SIGSEGV'],
  ],
  [
    'an error long after the panic of a child',
    1,
    `${GO_PANIC}error: the sum is 7\n`,
    ['exit: exit code 1: error: the sum is #', 'crash: panic: index out of range [#]'],
  ],
  [
    'a deadlock',
    { kind: 'deadlock', reason: 'a (thread 101) in read, a (thread 102) in futex, a (thread 103) in futex' },
    '',
    ['stall: deadlock in futex, read'],
  ],
  [
    'failed subtests of Go',
    1,
    '--- FAIL: TestA (0.00s)\n    --- FAIL: TestA/x (0.00s)\n        a_test.go:7: got 3\n    --- FAIL: TestA/y (0.00s)\n        a_test.go:9: too slow\nFAIL\n',
    ['test: TestA/x: got #', 'test: TestA/y: too slow'],
  ],
  [
    'failed tests of Go with -v',
    1,
    '=== RUN   TestA\n    a_test.go:3: fine\n--- PASS: TestA (0.00s)\n=== RUN   TestB\n    a_test.go:7: lost\n--- FAIL: TestB (0.00s)\nFAIL\n',
    ['test: TestB: lost'],
  ],
  [
    'unittest',
    1,
    `FAIL: test_add (a.T.test_add)\n-----\n${PYTHON_TRACEBACK}\nFAILED (failures=1)\n`,
    ['test: test_add (a.T.test_add): AssertionError: # != #'],
  ],
  [
    'pytest',
    1,
    'FAILED a.py::test_x - assert 1 == 2\nFAILED a.py::test_y\n2 failed in 0.03s\n',
    ['test: a.py::test_x: assert # == #', 'test: a.py::test_y'],
  ],
  [
    'CTest',
    8,
    'The following tests did not run:\n\t  2 - b (Skipped)\n\nThe following tests FAILED:\n\t  1 - a (Failed)\n\t 13 - c (d) (SEGFAULT)    slow\nErrors while running CTest\n',
    ['test: a: Failed', 'test: c (d): SEGFAULT'],
  ],
  [
    'Jest',
    1,
    'FAIL ./a.test.js\n  ● Console\n\n    console.log\n\n  ● queue › keeps order\n\n    lost\n\n  ● b\n\n    TypeError: no\n\nTests:       2 failed, 2 total\n',
    ['test: queue › keeps order: lost', 'test: b: TypeError: no'],
  ],
  [
    'Vitest',
    1,
    ' FAIL  a.test.js > queue > keeps order\nError: lost\n\n FAIL  a.test.js > b\nTypeError: no\n\n Test Files  1 failed (1)\n',
    ['test: a.test.js > queue > keeps order: Error: lost', 'test: a.test.js > b: TypeError: no'],
  ],
  [
    'Mocha',
    2,
    '  1) b\n  queue\n    2) keeps order\n\n  2 failing\n\n  1) b:\n     TypeError: no\n\n  2) queue\n       keeps order:\n     Error: lost\n',
    ['test: b: TypeError: no', 'test: queue > keeps order: Error: lost'],
  ],
  [
    'Maven',
    1,
    '[ERROR] Tests run: 2, Failures: 1, Errors: 1, Skipped: 0, Time elapsed: 0.1 s <<< FAILURE! -- in a.T\n[ERROR] a.T.add -- Time elapsed: 0.01 s <<< FAILURE!\njava.lang.AssertionError: lost\n[ERROR] get  Time elapsed: 0.01 s  <<< ERROR!\n[ERROR] Tests run: 2, Failures: 1, Errors: 1, Skipped: 0\n',
    ['test: a.T.add: java.lang.AssertionError: lost', 'test: get'],
  ],
  [
    'Gradle',
    1,
    '> Task :test FAILED\nQueueTest > add() FAILED\nQueueTest > get() FAILED\n\n3 tests completed, 2 failed\n',
    ['test: QueueTest > add()', 'test: QueueTest > get()'],
  ],
  ['TAP', 1, "ok 1 - a\nnot ok 2 - b # TODO\nnot ok 3 - c\n  error: 'lost'\n", ["test: c: 'lost'"]],
  [
    'a silent exit after a failed test',
    1,
    '--- FAIL: TestKnown (0.00s)\n    a_test.go:7: lost\n=== RUN   TestExits\n',
    ['test: TestKnown: lost', 'exit: exit code 1'],
  ],
  [
    'a failed test in one program and a silent exit of another',
    1,
    '--- FAIL: TestKnown (0.00s)\nFAIL\nFAIL a.test in a\nFAIL b.test in b\n',
    ['test: TestKnown', 'exit: exit code 1: FAIL b.test in b'],
  ],
  [
    'failed tests in two programs',
    1,
    '--- FAIL: TestA (0.00s)\nFAIL\nFAIL a.test in a\n--- FAIL: TestA (0.00s)\nFAIL\nFAIL b.test in b\n',
    ['test: TestA'],
  ],
  [
    'a test that `node --test` lists again after its summary',
    1,
    '✖ adds (1.2ms)\nℹ fail 1\n\n✖ failing tests:\n\n✖ adds (1.2ms)\n  Error: lost\n',
    ['test: adds: Error: lost'],
  ],
  [
    'a signal after a failed test',
    { kind: 'killed', signal: 'SIGBUS' },
    'test a::b ... FAILED\nrunning\n',
    ['test: a::b', 'exit: killed by SIGBUS'],
  ],
])('a command that fails with %s has one finding for each cause', (_, end, output, expected) => {
  expect(signaturesOf(end, output)).toEqual(expected);
});

test('a command that passes has no finding, whatever it prints, unless printed crashes are set to fail it', () => {
  const output = `${PYTHON_TRACEBACK}${GO_PANIC}--- FAIL: TestExpected (0.00s)\nok\n`;
  expect(signaturesOf(0, output)).toEqual([]);
  expect(signaturesOf(0, output, true)).toEqual(['crash: panic: index out of range [#]']);
});
