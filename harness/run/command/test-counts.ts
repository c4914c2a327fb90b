/** Counts the tests that passed and were skipped, from the output of common test runners. */

export interface TestCounts {
  readonly passed: number;
  readonly skipped: number;
}

interface SummaryFormat {
  readonly line: RegExp;
  counts(match: RegExpExecArray): Partial<TestCounts>;
}

const countBeforeWord = (word: string, text: string): number =>
  Number(new RegExp(`(\\d+) (?:${word})\\b`).exec(text)?.[1] ?? 0);
const countsFromWords = ([text]: RegExpExecArray): TestCounts => ({
  passed: countBeforeWord('passed', text) + countBeforeWord('xfailed|xpassed|measured', text),
  skipped: countBeforeWord('skipped|ignored', text) + countBeforeWord('todo', text),
});
const parsePassedCount = ([, number]: RegExpExecArray): Partial<TestCounts> => ({ passed: Number(number) });
const parseSkippedCount = ([, number]: RegExpExecArray): Partial<TestCounts> => ({ skipped: Number(number) });

const SUMMARY_FORMATS: readonly SummaryFormat[] = [
  // Rust, pytest, Jest and Vitest
  { line: /^test result: ok\. \d+ passed;.*/, counts: countsFromWords },
  {
    line: /^(?:=+ )?\d+ (?:passed|skipped|xfailed|xpassed|deselected)\b.* in [\d.]+s\b/,
    counts: countsFromWords,
  },
  { line: /^\s*Tests:? +\d+ (?:passed|skipped|todo)\b.*/, counts: countsFromWords },
  // `node --test` and Mocha
  { line: /^[#ℹ] pass +(\d+)$/, counts: parsePassedCount },
  { line: /^[#ℹ] skipped (\d+)$/, counts: parseSkippedCount },
  { line: /^ {2}(\d+) passing \(/, counts: parsePassedCount },
  { line: /^ {2}(\d+) pending$/, counts: parseSkippedCount },
  // GoogleTest, CTest, JUnit 4 and Maven
  { line: /^\[ {2}PASSED {2}\] (\d+) tests?\./, counts: parsePassedCount },
  { line: /^\[ {2}SKIPPED \] (\d+) tests?, listed/, counts: parseSkippedCount },
  { line: /^ *\d+\/\d+ Test +#\d+: .* Passed /, counts: () => ({ passed: 1 }) },
  {
    line: /^ *\d+\/\d+ Test +#\d+: .*\*\*\*(?:Skipped|Not Run \(Disabled\))/,
    counts: () => ({ skipped: 1 }),
  },
  { line: /^OK \((\d+) tests?\)$/, counts: parsePassedCount },
  {
    line: /Tests run: (\d+), Failures: 0, Errors: 0, Skipped: (\d+)$/,
    counts: ([, all, skipped]) => ({ passed: Number(all) - Number(skipped), skipped: Number(skipped) }),
  },
  { line: /^(?:No tests were found!!!|testing: warning: no tests to run|1\.\.0\b)/, counts: () => ({}) },
];

const GO_RESULT = /--- (PASS|SKIP): (\S+) \(/;
/** A Go benchmark or fuzz target, which can run although no test does. */
const GO_BENCHMARK_OR_FUZZ = /^(?:Benchmark\S+\s+\d+\s|fuzz: elapsed)/;
const UNITTEST_TOTAL = /^Ran (\d+) tests? in /;
const UNITTEST_RESULT = /^OK(?: \(.*?(?:skipped=(\d+).*)?\))?$/;
/** unittest counts skipped classes and subtests as skips but not as tests, so its totals can hide a test that passed. */
const UNITTEST_PASS = /^[sx]*\.[.sx]*$|\.\.\. ok$/;
const MAX_LINE_LENGTH = 300;

/** Returns undefined if the output has no report of a known runner. */
export function parseTestCounts(output: Iterable<string>): TestCounts | undefined {
  let total: TestCounts | undefined;
  const add = ({ passed = 0, skipped = 0 }: Partial<TestCounts>): void => {
    total = { passed: (total?.passed ?? 0) + passed, skipped: (total?.skipped ?? 0) + skipped };
  };
  let goPassed: string | undefined;
  let unittest: number | undefined;
  let hasUnittestPass = false;
  for (const rawLine of output) {
    const line = rawLine.slice(0, MAX_LINE_LENGTH).trimEnd();
    let match: RegExpExecArray | null;
    if ((match = GO_RESULT.exec(line))) {
      const [, result, name = ''] = match;
      // A test with subtests passes even if all of them are skipped, so only the subtests count.
      if (goPassed !== undefined && name.startsWith(`${goPassed}/`)) add({ passed: -1 });
      goPassed = result === 'PASS' ? name : undefined;
      add(result === 'PASS' ? { passed: 1 } : { skipped: 1 });
    } else if (GO_BENCHMARK_OR_FUZZ.test(line)) add({ passed: 1 });
    else if ((match = UNITTEST_TOTAL.exec(line))) unittest = Number(match[1]);
    else if (unittest !== undefined && (match = UNITTEST_RESULT.exec(line))) {
      const skipped = Number(match[1] ?? 0);
      add({ passed: Math.max(unittest - skipped, unittest > 0 && hasUnittestPass ? 1 : 0), skipped });
      [unittest, hasUnittestPass] = [undefined, false];
    } else {
      hasUnittestPass ||= UNITTEST_PASS.test(line);
      for (const report of SUMMARY_FORMATS) if ((match = report.line.exec(line))) add(report.counts(match));
    }
  }
  return total;
}
