import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { testResult } from './test-result.ts';

const folder = temporaryFolder('go-result');
writeFileSync(
  join(folder, 'b_test.go'),
  [
    't.Log("starting")',
    't.Errorf("paid twice")',
    't.Errorf("mail is slow")',
    't.Log("done")',
    '// TestA',
  ].join('\n'),
);

const RUN_LINE = '=== RUN   TestA\n';
const subtestOutput = (name: string, log: string): string =>
  `=== RUN   TestA/${name}\n    a_test.go:7: ${log}\n`;
const resultLines = (parentResult: string, ...subtests: string[]): string =>
  `--- ${parentResult}: TestA (0.00s)\n${subtests.map((result, at) => `    --- ${result}: TestA/${'xy'[at]} (0.00s)\n`).join('')}`;

test.each([
  ['passes after output without a newline', `${RUN_LINE}text${resultLines('PASS')}`, 'passed', []],
  [
    'prints a panic and the failure of another test',
    `${RUN_LINE}panic: x\n--- FAIL: TestB (0.00s)\n${resultLines('PASS')}`,
    'passed',
    [],
  ],
  ['ends the process', RUN_LINE, 'failed', []],
  ['fails, with a TestMain that drops the result', RUN_LINE + resultLines('FAIL'), 'failed', []],
  ['skips itself', `${RUN_LINE}    a_test.go:3: later\n${resultLines('SKIP')}`, 'skipped', ['TestA: later']],
  [
    'skips its only subtest',
    RUN_LINE + subtestOutput('x', 'slow') + resultLines('PASS', 'SKIP'),
    'skipped',
    ['TestA/x: slow'],
  ],
  [
    'skips one of two subtests',
    RUN_LINE + subtestOutput('x', 'slow') + resultLines('PASS', 'SKIP', 'PASS'),
    'passed',
    ['TestA/x: slow'],
  ],
  [
    'has no selected subtest',
    `${RUN_LINE}${resultLines('PASS')}testing: warning: no tests to run\n`,
    'skipped',
    ['TestA: no subtest matches --run'],
  ],
  ['is never started', 'no database\n', 'skipped', ['TestA: TestMain did not run it']],
])(
  'with exit code 0, a Go test counts as passed only if its output shows that it ran and passed: a test that %s',
  (_, output, status, skips) => {
    const result = testResult('TestA', { status: 'exited', output, assertions: [] }, folder);
    expect([result.status, result.skips.map(({ test, reason }) => `${test}: ${reason}`)]).toEqual([
      status,
      skips,
    ]);
    expect(result.findings).toHaveLength(status === 'failed' ? 1 : 0);
  },
);

test('each failed Go subtest is a finding with its own message', () => {
  const output =
    RUN_LINE +
    subtestOutput('x', 'got 3 entries') +
    subtestOutput('y', 'no leader') +
    resultLines('FAIL', 'FAIL', 'FAIL');
  const { findings } = testResult('TestA', { status: 'failed', output, assertions: [] }, folder);
  expect(findings.map(({ kind }) => kind)).toEqual(['TestA/x: got # entries', 'TestA/y: no leader']);
});

test('a log line of a deferred call is not the failure, but its released signature still matches', () => {
  const output = `${RUN_LINE}    a_test.go:7: paid twice\n    panic.go:694: closing\n${resultLines('FAIL')}`;
  const { findings } = testResult('TestA', { status: 'failed', output, assertions: [] }, folder);
  expect(findings).toMatchObject([{ kind: 'TestA: paid twice', aliases: ['test: TestA: closing'] }]);
});

const messages = (...lines: number[]): string =>
  lines
    .map((line) => `    b_test.go:${line}: ${['starting', 'paid twice', 'mail is slow', 'done'][line - 1]}\n`)
    .join('');

test.each([
  [
    'two failures',
    messages(1, 2, 3) + resultLines('FAIL'),
    [{ kind: 'TestA: mail is slow' }, { kind: 'TestA: paid twice' }],
  ],
  [
    'a log line after its failure',
    messages(2, 4) + resultLines('FAIL'),
    [{ kind: 'TestA: paid twice', aliases: ['test: TestA: done'] }],
  ],
  [
    'a failure of its own and of a subtest',
    messages(2) + subtestOutput('x', 'no leader') + resultLines('FAIL', 'FAIL'),
    [{ kind: 'TestA/x: no leader' }, { kind: 'TestA: paid twice' }],
  ],
  [
    'a failure before a panic',
    `${messages(2)}${resultLines('FAIL')}panic: no ticket [recovered]\n`,
    [{ kind: 'TestA: panic: no ticket' }, { kind: 'TestA: paid twice' }],
  ],
])('a Go test with %s has one finding for each failure', (_, output, expected) => {
  const { findings } = testResult(
    'TestA',
    { status: 'failed', output: RUN_LINE + output, assertions: [] },
    folder,
  );
  expect(findings).toMatchObject(expected);
});
