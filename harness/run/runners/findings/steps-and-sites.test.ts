/** What keeps a known failure from hiding another: the failed steps beside a runner, and the function of a crash. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';
import { SCRIPTS_FILE } from '../../../../tracer/index.ts';
import type { TestReport } from '../runner.ts';
import { isSameFailure } from './crash-sites.ts';
import { findFailedSteps } from './failed-steps.ts';

const folder = temporaryFolder('steps');
/** A step has printed the lines after `from`, up to `to`. */
const step = (name: string, ending: number, from: number, to: number, isCaptured = false) => ({
  name,
  ending,
  from,
  to,
  isCaptured,
});
/** A test fails in line 4, and its runner's report ends in line 5. */
const REPORT = { programs: [], failures: [{ line: 4 }], ends: [{ last: 5 }] } as unknown as TestReport;
const RUNNER = step('runner', 1, 3, 5);
const COMPLAINT = 'starting\nerror: lost a table\nready';

test.each<[name: string, steps: object[], output: string, found: string[], script?: object]>([
  ['only the runner fails', [step('make', 0, 0, 3), RUNNER], COMPLAINT, []],
  ['an earlier step fails', [step('migrate', 3, 0, 3), RUNNER], '', ['migrate 0']],
  ['a later step fails', [step('runner', 1, 3, 4), step('lint', 1, 4, 5)], '', ['lint 4']],
  ['the script is that of a build', [step('a.test', 3, 0, 3), RUNNER], '[go test] a.test in .', []],
  ['a probe fails', [step('grep', 1, 0, 0), RUNNER], '', []],
  [
    "the runner's output is captured and printed later",
    [step('migrate', 3, 0, 1), step('runner', 1, 3, 3, true), step('lint', 1, 4, 4, true)],
    '',
    ['migrate 0', 'lint 4'],
  ],
  ['a test has started the script', [step('migrate', 3, 0, 3)], '', [], { to: 4 }],
  ['the script starts after the failure', [step('migrate', 3, 4, 5)], '', [], { from: 4 }],
  ['the shell complains before the tests', [RUNNER], COMPLAINT, ['a step 1']],
  ['the shell complains just before the tests', [RUNNER], '\n\nsetup failed', ['a step 2']],
  ['the complaint precedes the script', [RUNNER], COMPLAINT, [], { from: 2 }],
  ['the complaint follows the tests', [RUNNER], '\n\n\n\n\nerror: tests failed', []],
  ["the complaint is within a runner's report", [RUNNER], 'TAP version 13\nerror: expected 1', []],
])('the other failed steps of a script if %s', (_, steps, output, found, script = {}) => {
  const outputFile = join(folder, 'output.log');
  writeFileSync(outputFile, `${output}\n`);
  writeFileSync(join(folder, SCRIPTS_FILE), JSON.stringify([{ from: 0, to: 9, steps, ...script }]));
  expect(
    findFailedSteps({ folder, outputFile }, [REPORT]).map(({ name, from }) => `${name} ${from}`),
  ).toEqual(found);
});

test.each<[found: string, wanted: string, isSame: boolean]>([
  ['exit: SIGSEGV (in put)', 'exit: SIGSEGV (in put)', true],
  ['exit: SIGSEGV', 'exit: SIGSEGV (in put)', true],
  ['exit: SIGSEGV (in put)', 'exit: SIGSEGV', true],
  ['exit: SIGSEGV (in get)', 'exit: SIGSEGV (in put)', false],
  ['exit: SIGABRT', 'exit: SIGSEGV', false],
  ['crash: SIGSEGV', 'exit: SIGSEGV', false],
  ['stall: deadlock (in get)', 'stall: deadlock (in put)', true],
])('a rerun with "%s" repeats "%s": %s', (found, wanted, isSame) => {
  const findingOf = (signature: string) => ({
    checker: signature.split(': ')[0]!,
    kind: signature.split(': ')[1]!,
    summary: '',
  });
  expect(isSameFailure(findingOf(found), findingOf(wanted))).toBe(isSame);
});
