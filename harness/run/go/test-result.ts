/**
 * Decides the result of one Go test from its output. The exit code is not enough, because it is also 0 if the test was
 * skipped, if no subtest matched, or if the code under test ended the process.
 */
import type { SeedAssertions } from '../command/assertion-findings.ts';
import { kindOfMessage } from '../command/message-pattern.ts';
import type { GoFinding, TestRun } from './engine.ts';
import { extractTestFailure, hasCrashed, type Failure } from './failure.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import { isLogMessage, reportedFailures, rowOfFailure } from './reported-failures.ts';

export interface ProcessOutcome extends SeedAssertions {
  readonly status: 'exited' | 'failed' | 'hung';
  readonly output: string;
}

/** A test that prints without a final newline leaves its text before the result. */
const RESULT_LINE = /--- (PASS|FAIL|SKIP): (\S+) \([\d.]+s\)$/gm;
const SECTION_LINE = /^=== (?:RUN|CONT|NAME) +(\S+)$/m;
const NO_TESTS_PATTERN = /^testing: warning: no tests to run$/m;

/** `status` is `exited` for exit code 0. `folder` is that of the package. */
export function testResult(
  test: string,
  outcome: ProcessOutcome,
  folder: string,
): Pick<TestRun, 'status' | 'reason' | 'findings' | 'skips' | 'missing' | 'marks'> {
  const { unreadable, marks } = outcome;
  const result = { ...printedResult(test, outcome, folder), ...(marks && { marks }) };
  if (unreadable === undefined) return result;
  return result.findings.length > 0
    ? { ...result, missing: unreadable }
    : { ...result, status: 'unknown', reason: unreadable };
}

function printedResult(
  test: string,
  { status, output, assertions }: ProcessOutcome,
  folder: string,
): Pick<TestRun, 'status' | 'findings' | 'skips'> {
  const results = new Map(
    [...output.matchAll(RESULT_LINE)]
      .filter(([, , name]) => name === test || name!.startsWith(`${test}/`))
      .map(([, result, name]) => [name!, result!]),
  );
  const parents = new Set(
    [...results.keys()].flatMap((name) => [...name.matchAll(/\//g)].map(({ index }) => name.slice(0, index))),
  );
  const leaves = [...results.keys()].filter((name) => !parents.has(name));
  const having = (result: string): string[] => leaves.filter((name) => results.get(name) === result);
  const skips = having('SKIP').map((name) => ({
    test: name,
    reason: skipReason(extractTestOutput(name, output)),
  }));
  const asserted = assertions.map((finding) => ({ ...finding, test }));
  const ownResult = results.get(test);
  const hasStarted = ownResult !== undefined || output.includes('=== RUN');

  if (status !== 'exited' || ownResult === 'FAIL' || (ownResult === undefined && hasStarted)) {
    const failed = status === 'hung' ? 'hung' : 'failed';
    const subtests = having('FAIL').filter((name) => name !== test);
    const isFatal = failed === 'hung' || subtests.length === 0 || hasCrashed(output);
    const ofSubtests = subtests
      .map((name) =>
        findingOf(
          name,
          extractTestFailure({ status: 'failed', output: `${extractTestOutput(name, output)}\n--- FAIL` }),
          folder,
        ),
      )
      // A subtest that panics is reported by the finding of the whole test.
      .filter(({ place }) => !isFatal || place !== undefined);
    const fatalFindings = isFatal
      ? [findingOf(test, extractTestFailure({ status: failed, output }), folder)]
      : [];
    const findings = withEachFailure([...fatalFindings, ...ofSubtests], output, folder);
    return { status: failed, findings: [...findings, ...asserted], skips };
  }
  if (asserted.length > 0) return { status: 'failed', findings: asserted, skips };
  if (!hasStarted || NO_TESTS_PATTERN.test(output)) {
    const reason = hasStarted ? 'no subtest matches --run' : 'TestMain did not run it';
    return { status: 'skipped', findings: [], skips: [{ test, reason }] };
  }
  if (ownResult === 'SKIP')
    return {
      status: 'skipped',
      findings: [],
      skips: [{ test, reason: skipReason(extractTestOutput(test, output)) }],
    };
  return { status: skips.length === leaves.length ? 'skipped' : 'passed', findings: [], skips };
}

const ROW_MARK = / \(row \w+\)$/;

/**
 * `last` has the last message of each failed test, or its crash. Adds the earlier failures, so that a known one hides no
 * other. A message that only logs after a failure is replaced, and its signature stays valid for that failure.
 */
function withEachFailure(last: readonly GoFinding[], output: string, folder: string): readonly GoFinding[] {
  const reported = reportedFailures(output, folder).map((failure) =>
    findingOf(failure.test, failure, folder),
  );
  const isAtSamePlace = (one: GoFinding, other: GoFinding): boolean =>
    one.test === other.test &&
    one.place === other.place &&
    ROW_MARK.exec(one.kind)?.[0] === ROW_MARK.exec(other.kind)?.[0];
  const findings = last.map((finding) => {
    const failure = reported.findLast(({ test }) => test === finding.test);
    return failure !== undefined && isLogMessage(finding, folder)
      ? { ...failure, aliases: [signatureOf(finding), ...(finding.aliases ?? [])] }
      : finding;
  });
  const isCovered = (one: GoFinding): boolean =>
    findings.some((other) => isAtSamePlace(one, other) || one.kind === other.kind);
  return [...findings, ...reported.filter((finding) => !isCovered(finding))];
}

/** The signature has no line number, so that it survives edits. */
function findingOf(test: string, { message, place, lastMessage }: Failure, folder: string): GoFinding {
  const kindOf = (text: string, name = test): string => `${name}: ${kindOfMessage(text)}`;
  // A short number in the name of a subtest is that of its row. A long one may be a seed.
  const named = test.replace(/(?<=\/.*)\d{4,}/g, '#');
  const anyRow = test.replace(/(?<=\/.*)\d+/g, '#');
  const row = place && rowOfFailure({ test, message, place }, folder);
  const kind = `${kindOf(message, named)}${row ? ` (row ${row})` : ''}`;
  const others = [message, ...(lastMessage === undefined ? [] : [lastMessage])].map((text) =>
    kindOf(text, anyRow),
  );
  const aliases = others.filter((other) => other !== kind).map((other) => `test: ${other}`);
  return {
    checker: 'test',
    kind,
    summary: message,
    test,
    ...(place !== undefined && { place }),
    ...(aliases.length > 0 && { aliases }),
  };
}

/** Returns the output of one test or subtest. */
function extractTestOutput(name: string, output: string): string {
  const parts = output.split(SECTION_LINE);
  return parts.filter((_, at) => at % 2 === 0 && parts[at - 1] === name).join('');
}

function skipReason(log: string): string {
  return [...log.matchAll(/^ +[\w.-]+\.go:\d+: (.+)/gm)].at(-1)?.[1] ?? 'no reason given';
}
