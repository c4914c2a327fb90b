/** Recognizes the failed tests in the output of common test runners. */
import { shownLine } from '../../checkers/run/log-lines.ts';

export interface FailedTest {
  readonly name: string;
  /** The line that shows the cause. */
  cause: string | undefined;
}

interface Runner {
  /** Matches the line that reports a failure. The groups are the test's name and, optionally, the cause. */
  readonly failure: RegExp;
  /** Matches the line with the cause, if it comes shortly before or after. The first group is the cause. */
  readonly before?: RegExp;
  readonly after?: RegExp;
}

const GO_LOG = /^ +([\w.-]+\.go:\d+: .*)/;
const EXCEPTION = /^\s*((?:[\w.$]*(?:Error|Exception|Failure)\b|panic: ).*)/;

const RUNNERS: readonly Runner[] = [
  // Go prints a test's log before the result with -v, and otherwise after it.
  { failure: /--- FAIL: (\S+) \(/, before: GO_LOG, after: GO_LOG },
  // unittest, pytest
  { failure: /^(?:FAIL|ERROR): (\w+ \([\w.<>]+\))/, after: EXCEPTION },
  { failure: /^(?:FAILED|ERROR) (\S+\.py(?:::.+?)?)(?: - (.*))?$/ },
  // Rust. The cause is a panic, which is a finding of its own.
  { failure: /^test (\S+)(?: - .*)? \.\.\. FAILED$/ },
  // TAP, which `node --test` writes too, and the default format of newer releases of Node.js.
  {
    failure: /^\s*not ok(?: \d+)?(?: -)? (?!.*# (?:TODO|SKIP))(.+)/i,
    after: /^\s*(?:error: (?!\|-)|# +Failed )(.*)/,
  },
  { failure: /^\s*✖ (?!.*# TODO)(.+) \([\d.]+ms\)$/, after: EXCEPTION },
  // GoogleTest, JUnit 4
  { failure: /^\[ {2}FAILED {2}\] ([\w/]+\.[\w/]+)/, before: /^(\S+:\d+: Failure)$/ },
  { failure: /^\d+\) (\w+(?:\[.*\])?\([\w.$]+\))$/, after: EXCEPTION },
];

const ANY_FAILURE = new RegExp(RUNNERS.map(({ failure }) => failure.source).join('|'));
/** Matches the start of a test or the result of a successful one, which end the previous test's lines. */
const BOUNDARY = /^(?:=== (?:RUN|CONT|NAME) |\s*--- (?:PASS|SKIP): |\[ RUN {6}\] |\s*ok\b)/;
const CONTEXT = 100;
const MAX_TESTS = 1000;
const MAX_LINE = 1000;

export function failedTestsIn(output: Iterable<string>): readonly FailedTest[] {
  const tests = new Map<string, FailedTest>();
  let recent: string[] = [];
  let open: { readonly test: FailedTest; readonly after: RegExp } | undefined;
  for (const whole of output) {
    const line = whole.slice(0, MAX_LINE).trimEnd();
    const runner = ANY_FAILURE.test(line) ? RUNNERS.find(({ failure }) => failure.test(line)) : undefined;
    if (runner !== undefined && tests.size < MAX_TESTS) {
      const [, name = '', given] = runner.failure.exec(line)!;
      const test = tests.get(name) ?? { name: shownLine(name), cause: undefined };
      const earlier = recent
        .map((one) => runner.before?.exec(one)?.[1])
        .findLast((cause) => cause !== undefined);
      const cause = given ?? earlier;
      if (cause !== undefined) test.cause ??= shownLine(cause);
      tests.set(name, test);
      open = runner.after && { test, after: runner.after };
      recent = [];
    } else if (BOUNDARY.test(line)) [open, recent] = [undefined, []];
    else {
      const cause = open?.after.exec(line)?.[1];
      if (cause !== undefined) open!.test.cause ??= shownLine(cause);
      // A line that belongs to the previous failure must not explain the next one.
      else if (recent.push(line) > CONTEXT) [open, recent] = [undefined, recent.slice(CONTEXT / 2)];
    }
  }
  return withoutParents([...tests.values()]);
}

/** A test or suite fails whenever one of its subtests does. */
function withoutParents(tests: readonly FailedTest[]): readonly FailedTest[] {
  const parents = new Set(
    tests.flatMap(({ name }) => [...name.matchAll(/\//g)].map(({ index }) => name.slice(0, index))),
  );
  return tests.filter(
    ({ name, cause = '' }) => !parents.has(name) && !/^'\d+ subtests? failed'$/.test(cause),
  );
}
