/** The output of `go test`, with or without `-v` or `-json`, and of Go test programs. */
import { parseHeading } from '../build/script.ts';
import type { TestReport, TestRunner } from '../runner.ts';
import type { Sources } from '../sources.ts';
import { GoTestLog } from './go-test-log.ts';

const PACKAGE_RESULT = /^(ok {2}|FAIL|\? {3})\t(\S+)(.*)/;
const JSON_EVENT =
  /^\{"Time":.*?"Action":"output","Package":"([^"]+)"(?:,"Test":"((?:[^"\\]|\\.)*)")?.*?"Output":"((?:[^"\\]|\\.)*)/;

export const GO: TestRunner = {
  name: 'go test',
  sign: /^=== RUN {3}|--- (?:PASS|FAIL|SKIP): \S+ \(|^(?:ok {2}|FAIL|\? {3})\t\S+[\t ][\d([]|^testing: warning: no tests to run|^\[go test\] |^\{"Time":"[^"]+","Action":"/,
  exitCodes: [1],
  hasModules: true,
  read({ lines, sources }, report) {
    /** With `-json`, the lines of several packages are interleaved. */
    const packages = new Map<string, GoPackage>();
    const finish = (key: string): void => {
      packages.get(key)?.finish(report, sources);
      packages.delete(key);
    };
    for (const { text: raw, number } of lines) {
      const [, key = '', test, quoted] = JSON_EVENT.exec(raw) ?? [];
      const text = quoted === undefined ? raw : unquote(quoted).trimEnd();
      if (raw.startsWith('{"Time":')) report.end(number);
      const heading = parseHeading(text);
      if (heading !== undefined) finish(key);
      const current = packages.getOrInsertComputed(key, () => new GoPackage(number - 1));
      if (test !== undefined) current.log.resume(unquote(test));
      if (heading?.kind === 'go test') current.program = heading;
      // A program that was built once runs without the tool, so such a line is the output of a test.
      const result = current.program === undefined ? PACKAGE_RESULT.exec(text) : null;
      if (result !== null) {
        current.result = { word: result[1]!.trim(), name: result[2]!, rest: result[3]!, line: number };
        finish(key);
      } else current.log.push(text, number);
      if (result !== null || /^(?:PASS|FAIL)$/.test(text) || current.log.isInPanic) report.end(number);
    }
    for (const key of [...packages.keys()]) finish(key);
  },
};

class GoPackage {
  readonly log = new GoTestLog();
  /** Set if the program was built once. */
  program: { readonly label: string; readonly folder: string } | undefined;
  /** The line with which the tool reports the package. */
  result: { word: string; name: string; rest: string; line: number } | undefined;
  readonly #start: number;

  constructor(start: number) {
    this.#start = start;
  }

  finish(report: TestReport, sources: Sources): void {
    const { log, program, result } = this;
    // With `-v`, the tool also prints the output that it has cached.
    if (result?.rest.includes('(cached)') === true) {
      report.notes.add('Go printed cached results instead of running tests; give go test -count=1.');
      return;
    }
    const failures = log.failures(program?.folder ?? result?.name ?? '.', sources);
    for (const failure of failures) report.fail(failure);
    if (log.hasPanicked) report.exitCodes.add(2);
    report.passed += log.passed;
    for (const name of log.passedSubtests) report.passedSubtests.add(name);
    for (const name of log.passedTests) report.pass(name, this.#start + 1);
    report.skipped += log.skipped;
    // Go does not count its failures.
    if (result?.word === 'FAIL' || (log.closingWord === 'FAIL' && failures.length > 0))
      report.failureTotals.push(1);
    // The closing word is also lost if a test has replaced `os.Stdout`.
    const mustClose =
      log.hasPanicked || result?.word === 'FAIL' || (log.running.size > 0 && result === undefined);
    report.hasEndedEarly ||= mustClose && log.closingWord === undefined;
    if (program !== undefined && !log.hasStarted && log.closingWord === undefined)
      report.notes.add(`${program.label} ended before it ran a test; see its TestMain.`);
    // Without `-v`, the tool says no more about a package that passes.
    if (result?.word === 'ok' && !log.hasStarted && !result.rest.includes('[no tests to run]'))
      report.passed++;
    if (result?.word === 'FAIL')
      report.failProgram({
        name: result.name,
        isTest: false,
        ending: 'failed',
        from: this.#start,
        to: result.line,
      });
  }
}

function unquote(text: string): string {
  try {
    return JSON.parse(`"${text}"`) as string;
  } catch {
    return text;
  }
}
