import { readFileSync, existsSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { TEST_REPORT_FILE, SCRIPTS_FILE } from '../../../tracer/index.ts';
import { determineCommandOutcome } from '../command/command-findings.ts';
import { EARLY_EXIT } from './formats/scripted-retries.ts';
import { ProjectFiles } from './project-files.ts';
import { readTestResults, testContextWriter, readRunFile } from './read-reports.ts';
import { withTestReport } from './runners.ts';
import { folderWith } from './testing/project.ts';

/** One folder is both the project and the run's folder. */
function failedRun(output: string, argv = ['sh'], files: Record<string, string> = {}) {
  const folder = folderWith({ 'output.log': output, ...files });
  const run = { folder, outputFile: join(folder, 'output.log'), end: { kind: 'exited', code: 1 } } as const;
  testContextWriter(folder, undefined)(argv, run);
  return run;
}
const reportOf = (output: string) => readTestResults(failedRun(output)).reports[0]!;
const PROVE_OUTPUT = readFileSync(join(import.meta.dirname, 'fixtures/prove.txt'), 'utf8');

test('prove reports each failure once, and also a death and a wrong plan', () => {
  expect(reportOf(PROVE_OUTPUT)).toMatchObject({
    failures: [
      { test: 't/a.t > total', detail: "got: '1', expected: '2'", places: [{ file: 't/a.t', line: 1 }] },
      { test: 't/a.t > empty' },
      { test: 't/a.t > cart' },
      { test: 't/b.t', message: 'no stock at t/b.t line 1.' },
      { test: 't/c.t > test 1' },
      { test: 't/c.t', message: expect.stringContaining('Bad plan') },
    ],
    failureTotals: [3],
    hasEndedEarly: true,
  });
});

test('a runner with a format of its own is judged like a script unless it prints its totals', () => {
  const isDirect = (output: string): boolean =>
    readTestResults(failedRun(output, ['prove', '--formatter=Own'])).isDirect;
  expect([PROVE_OUTPUT, 'failed'].map(isDirect)).toEqual([true, false]);
});

test('minitest without its totals, and Mocha without its last hook, have ended early', () => {
  expect(reportOf('Run options: --seed 1\n\n# Running:\n\n..').hasEndedEarly).toBe(true);
  expect(
    readTestResults(failedRun('', ['sh'], { [TEST_REPORT_FILE]: `${EARLY_EXIT}\n` })).hasSilentRunner,
  ).toBe(true);
});

const RSPEC_OUTPUT = `RSpec::Retry: 2nd try a_spec.rb:9
An error occurred in an \`after(:suite)\` hook.
Failure/Error: close
  still open
Pending: (Failures listed here are expected and do not affect your suite's status)
  1) Cart ships
Failures:
  1) Cart adds
     Got 2 failures:
     1.1) Failure/Error: check
            wrong
          # ./a_spec.rb:1:in 'check'
          # ./a_spec.rb:2:in 'block'
     1.2) Failure/Error: check
            wrong
          # ./a_spec.rb:1:in 'check'
          # ./a_spec.rb:3:in 'block'
Finished in 0.1 seconds
3 examples, 1 failure, 1 pending, 1 error occurred outside of examples
`;

test('RSpec reports retries, errors in hooks and each aggregated failure, but no pending example', () => {
  expect(reportOf(RSPEC_OUTPUT)).toMatchObject({
    retries: [{ places: [{ file: 'a_spec.rb', line: 9 }] }],
    failures: ['still open', 'wrong', 'wrong'].map((message) => ({ message })),
  });
});

test('two calls of one failing helper are two findings', () => {
  const run = failedRun(RSPEC_OUTPUT, ['rspec'], { 'a_spec.rb': 'def check\ncheck total\ncheck count' });
  const kinds = determineCommandOutcome(run, 1000, false).findings.map(({ kind }) => kind);
  expect(new Set(kinds.filter((kind) => kind.startsWith('Cart adds'))).size).toBe(2);
});

test.each<[string, Record<string, string>, boolean]>([
  ['npm test', { 'package.json': 'jest' }, true],
  ['yarn test', { 'package.json': 'mocha' }, true],
  ['pnpm test', { 'pnpm-workspace.yaml': '' }, true],
  ['sh ci.sh', { 'package.json': 'vitest' }, true],
  ['npm test', { 'package.json': 'ava' }, false],
  ['cat ci.sh', { 'package.json': 'jest' }, false],
])('whether `%s` with the files %j is made to list its retries: %s', (command, files, listsRetries) => {
  const before = process.cwd();
  onTestFinished(() => process.chdir(before));
  process.chdir(folderWith(files));
  expect(withTestReport(command.split(' ')).join().includes('NODE_OPTIONS')).toBe(listsRetries);
});

test.each([
  ['2 / 4 ( 50%)', true],
  ['4 / 4 (100%)', false],
])('whether PHPUnit has stopped early at %s: %s', (progress, isEarly) => {
  expect(reportOf(`.F ${progress}\nTests: 2, Assertions: 2, Failures: 1.`).hasAnnouncedEnd).toBe(isEarly);
});

test('a test of Jest that passed at its second attempt is reported', () => {
  const json = readFileSync(join(import.meta.dirname, 'fixtures/jest-json.txt'), 'utf8');
  const report = JSON.parse(json) as { testResults: { assertionResults: object[] }[] };
  report.testResults[0]!.assertionResults.push({
    ancestorTitles: [],
    title: 'flaky',
    status: 'passed',
    invocations: 2,
    failureMessages: [],
  });
  const { reports } = readTestResults(
    failedRun('', ['jest'], { [TEST_REPORT_FILE]: JSON.stringify(report) }),
  );
  expect(reports[0]!.retries).toMatchObject([{ test: 'flaky' }]);
});

const BUILT = '[go test] a.test in .\n';
const SUBTESTS = '--- PASS: TestA (0.00s)\n    --- SKIP: TestA/x (0.00s)\n';

test.each<[string, string, object]>([
  ['only skipped subtests', `${SUBTESTS}PASS`, { passed: 0, skipped: 1 }],
  [
    'a passed subtest',
    `${SUBTESTS}    --- PASS: TestA/y (0.00s)\nPASS`,
    { passed: 1, passedTests: [{ name: 'TestA' }], passedSubtests: new Set(['TestA/y']) },
  ],
  [
    'a package that does not build',
    'ok  \ta\t0.1s\nFAIL\tb [build failed]',
    { passed: 1, programs: [{ name: 'b', from: 1, to: 2 }], failureTotals: [1], hasEndedEarly: true },
  ],
  [
    'a failure after the last test',
    `${SUBTESTS}PASS\nFAIL\ta\t0.1s`,
    { programs: [{ name: 'a' }], hasEndedEarly: false },
  ],
  [
    'an exit before the first test',
    BUILT,
    { notes: new Set(['a.test in . ended before it ran a test; see its TestMain.']) },
  ],
  ['an exit within a test', `${BUILT}=== RUN   TestA`, { notes: new Set(), hasEndedEarly: true }],
])('the report of Go with %s', (_, output, report) => {
  expect(reportOf(output)).toMatchObject(report);
});

test.each(['     Running tests/b.rs (target/b)', '[cargo test] b in .'])(
  'a program of Rust that dies has ended early, although "%s" then passes',
  (heading) => {
    const passing = 'running 1 test\ntest b ... ok\ntest result: ok. 1 passed; 0 failed;';
    const endsEarlyAfter = (first: string): boolean =>
      readTestResults(failedRun(`${first}\n${heading}\n${passing}`)).reports.some((one) => one.hasEndedEarly);
    expect(['running 3 tests', passing].map(endsEarlyAfter)).toEqual([true, false]);
  },
);

test("pytest's report names the tests that passed, with their classes", () => {
  const xml =
    '<testsuites><testcase classname="shop" name="test_a"/><testcase classname="" name="test_b"/><testcase name="test_c"><skipped type="pytest.skip"/></testcase></testsuites>';
  const { reports } = readTestResults(failedRun('', ['pytest'], { [TEST_REPORT_FILE]: xml }));
  expect(reports[0]).toMatchObject({
    passedTests: [{ name: 'shop.test_a' }, { name: 'test_b' }],
    skipped: 1,
  });
});

const SOURCES = folderWith({
  'a.go': '',
  'x/a.go': '',
  'y/a.go': 'TestY',
  'deep/x/a.go': 'TestY',
  'vendor/v.go': '',
});

test.each([
  ['a.go', '', 'a.go'],
  ['a.go', 'TestY', 'y/a.go'],
  ['x/a.go', 'TestY', 'x/a.go'],
  ['/then/y/a.go', '', 'y/a.go'],
  ['v.go', '', undefined],
])('the source %s with the test "%s" is %s', (name, word, path) => {
  expect(new ProjectFiles(SOURCES).find(name, word)).toBe(path && join(SOURCES, path));
});

test('a retry that a script has listed belongs to its own runner', () => {
  const { reports } = readTestResults(
    failedRun('1 passed in 1s', ['sh'], { [TEST_REPORT_FILE]: '["Jest","flaky","","a.js"]\n' }),
  );
  expect(reports).toMatchObject([
    { runner: { name: 'Jest' }, retries: [{ places: [{ file: 'a.js' }] }] },
    { retries: [] },
  ]);
});

test('a closing error is found after any amount of other output', () => {
  expect(reportOf(`${'.\n'.repeat(200)}ok 1\nBail out!`).closingErrors).toHaveLength(1);
});

test.each([
  ['t.Log(x)', false],
  ['t.Error(x)', true],
  ['t.Log(x)\nt.Fail()', true],
  ['t.Log(x); t.FailNow()', true],
  ['check(t)\nt.Logf("%s", x)', true],
  ['check(t)\nt.Logf("lost %d", x)', false],
])('a message of Go from %j is a failure: %s', (code, isFailure) => {
  const run = failedRun('--- FAIL: TestA (0s)\n    a.go:2: first\n    a.go:3: lost 1\nFAIL', ['sh'], {
    'a.go': `import "testing"\nt.Error(y)\n${code}`,
  });
  expect(readTestResults(run).reports[0]!.failures).toHaveLength(isFailure ? 2 : 1);
});

test('the failures of a runner that release 0.2 did not read are also known by their exit', () => {
  const aliasesOf = (output: string) =>
    determineCommandOutcome(failedRun(output), 1000, false).findings[0]!.aliases!;
  expect(aliasesOf(RSPEC_OUTPUT)).toContainEqual(expect.stringMatching(/^exit: exit code 1/));
  expect(aliasesOf('not ok 1 a')).not.toContainEqual(expect.stringMatching(/^exit/));
});

const findingsIn = (...run: Parameters<typeof failedRun>) =>
  determineCommandOutcome(failedRun(...run), 1000, false).findings;

test('a failure that is listed twice is one finding, whose details are cut after 120 characters', () => {
  const summariesOf = (detail: string) =>
    findingsIn(`not ok 1 a\n  error: |\n    lost\n    ${detail}\n`.repeat(2)).map(({ summary }) => summary);
  const detail = 'x'.repeat(120);
  expect([detail, `${detail}x`].flatMap(summariesOf)).toEqual([
    `a failed: lost · ${detail}`,
    `a failed: lost · ${detail}…`,
  ]);
});

test("a failed step of a script is a finding beside the tests, unless it is the cause of the script's exit", () => {
  const steps = [
    ['migrate', 0, 1],
    ['node', 1, 2],
    ['lint', 2, 3],
  ].map(([name, from, to]) => ({ name, ending: 3, from, to, isCaptured: false }));
  const findings = findingsIn('error: no table\nnot ok 1 a\nerror: bad style\n', ['sh'], {
    [SCRIPTS_FILE]: JSON.stringify([{ from: 0, to: 3, steps }]),
  });
  expect(findings.map(({ summary }) => summary).sort()).toEqual([
    'a failed',
    'exit code 1: error: bad style',
    'migrate exited with 3: error: no table',
  ]);
});

test('the replay of a recording that never asked the sources does not ask them either', () => {
  const folder = folderWith({});
  testContextWriter(folder, folder)(['sh'], { ...failedRun(''), folder });
  expect(existsSync(join(folder, 'tests.json'))).toBe(false);
});

test("a report that is a link out of the run's folder is not read", () => {
  const folder = folderWith({});
  symlinkSync(join(folderWith({ other: 'text' }), 'other'), join(folder, 'report'));
  expect(readRunFile(folder, 'report')).toBeUndefined();
});

test.each([
  [0, false],
  [1, true],
])('after a long output and exit code %i, the sources are asked: %s', (code, isAsked) => {
  const folder = folderWith({
    log: `${'x'.repeat(1 << 20)}\n--- FAIL: TestA (0s)\n    a.go:1: lost`,
    'a.go': 't.Error(x)',
  });
  testContextWriter(folder, undefined)(['sh'], {
    folder,
    outputFile: join(folder, 'log'),
    end: { kind: 'exited', code },
  });
  expect(readRunFile(folder, 'tests.json')!.includes('a.go')).toBe(isAsked);
});
