import { expect, test } from 'vitest';
import { testResult } from './test-result.ts';

const RUN = '=== RUN   TestA\n';
const sub = (name: string, log: string): string => `=== RUN   TestA/${name}\n    a_test.go:7: ${log}\n`;
const results = (own: string, ...subtests: string[]): string =>
  `--- ${own}: TestA (0.00s)\n${subtests.map((result, at) => `    --- ${result}: TestA/${'xy'[at]} (0.00s)\n`).join('')}`;

test.each([
  ['passes after output without a newline', `${RUN}text${results('PASS')}`, 'passed', []],
  [
    'prints a panic and the failure of another test',
    `${RUN}panic: x\n--- FAIL: TestB (0.00s)\n${results('PASS')}`,
    'passed',
    [],
  ],
  ['ends the process', RUN, 'failed', []],
  ['fails, with a TestMain that drops the result', RUN + results('FAIL'), 'failed', []],
  ['skips itself', `${RUN}    a_test.go:3: later\n${results('SKIP')}`, 'skipped', ['TestA: later']],
  ['skips its only subtest', RUN + sub('x', 'slow') + results('PASS', 'SKIP'), 'skipped', ['TestA/x: slow']],
  [
    'skips one of two subtests',
    RUN + sub('x', 'slow') + results('PASS', 'SKIP', 'PASS'),
    'passed',
    ['TestA/x: slow'],
  ],
  [
    'has no selected subtest',
    `${RUN}${results('PASS')}testing: warning: no tests to run\n`,
    'skipped',
    ['TestA: no subtest matches --run'],
  ],
  ['is never started', 'no database\n', 'skipped', ['TestA: TestMain did not run it']],
])('with exit code 0, a test that %s gets its true status', (_, output, status, skips) => {
  const result = testResult('TestA', { status: 'exited', output, assertions: [] });
  expect([result.status, result.skips.map(({ test, reason }) => `${test}: ${reason}`)]).toEqual([
    status,
    skips,
  ]);
  expect(result.findings).toHaveLength(status === 'failed' ? 1 : 0);
});

test('each failed subtest is a finding with its own message', () => {
  const output = RUN + sub('x', 'got 3 entries') + sub('y', 'no leader') + results('FAIL', 'FAIL', 'FAIL');
  const { findings } = testResult('TestA', { status: 'failed', output, assertions: [] });
  expect(findings.map(({ kind }) => kind)).toEqual(['TestA/x: got # entries', 'TestA/y: no leader']);
});
