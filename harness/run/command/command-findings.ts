/** Derives the findings of a command from how it ended and what it printed. */
import { findCrashReports } from '../../../checkers/run/crashes/crash-reports.ts';
import { formatLogLine } from '../../../checkers/run/crashes/log-lines.ts';
import { anomalyKindFromOutput } from '../../../checkers/run/crashes/log-template.ts';
import type { TracerEnd } from '../../../tracer/index.ts';
import { readLogLines } from '../../judge/logs.ts';
import { formatMilliseconds } from '../../../platform/text/text.ts';
import { crashFinding, failureFindings, templateOfCrash } from '../runners/findings/failure-findings.ts';
import { readTestResults, type TestResults } from '../runners/read-reports.ts';
import { removedVariableNotes } from '../runners/variables.ts';
import { readAssertionFindings } from './assertion-findings.ts';
import type { SeedFinding } from './engine.ts';

interface EndedCommand {
  readonly end: TracerEnd;
  readonly folder: string;
  readonly outputFile: string;
}

export interface CommandOutcome {
  readonly status: 'passed' | 'failed' | 'unknown' | 'skipped';
  /** How the command ended. */
  readonly reason: string;
  readonly findings: readonly SeedFinding[];
  /** The first crash that a command printed although it passed. */
  readonly ignoredCrash?: string;
  /** The number of tests that a runner skipped in a command that exited with 0. */
  readonly skippedTests?: number;
  /** Sentences about tests that did not run or did not count. Present if the command used a known runner. */
  readonly testNotes?: readonly string[];
}

const MAX_NOTES = 10;

/** With `failOnCrash`, a crash in the output is a finding even if the command exits with 0. */
export function determineCommandOutcome(
  run: EndedCommand,
  timeout: number,
  failOnCrash: boolean,
): CommandOutcome {
  const { end, folder, outputFile } = run;
  const reason = describeEnd(end, timeout);
  const assertions = readAssertionFindings(folder);
  // A crash in this output may be the result of a refused system call.
  if (end.kind === 'unsupported') return { status: 'unknown', reason, findings: assertions };
  const crashes = findCrashReports(readLogLines(folder, outputFile));
  const tests = readTestResults(run);
  const notes = tests.reports.flatMap((report) => [...report.notes]);
  if (end.kind !== 'exited' || end.code !== 0) {
    const stall =
      end.kind === 'timeout'
        ? 'timeout'
        : end.kind === 'deadlock'
          ? `deadlock in ${deadlockedCalls(end.reason)}`
          : undefined;
    const exit = { code: end.kind === 'exited' ? end.code : undefined, description: reason };
    const findings = [
      ...failureFindings(run, stall === undefined ? exit : undefined, tests, crashes),
      ...(stall === undefined ? [] : [{ checker: 'stall', kind: stall, summary: reason }]),
      ...assertions,
    ];
    return { status: 'failed', reason, findings, ...(tests.hasRunner && { testNotes: notes }) };
  }
  const findings = [...assertions, ...(failOnCrash ? crashes.map(crashFinding) : [])];
  const [first] = findings;
  if (first !== undefined) return { status: 'failed', reason: `${reason}, but ${first.summary}`, findings };
  const expected = new Set(tests.reports.flatMap((report) => report.expectedCrashes).map(templateOfCrash));
  const ignoredCrash = crashes.find(({ template }) => !expected.has(template))?.text;
  return {
    status: 'passed',
    reason,
    findings,
    ...(ignoredCrash !== undefined && { ignoredCrash }),
    ...(tests.hasRunner && judgeTests(tests, reason, notes)),
  };
}

/** A command of a known runner that exits with 0 has passed only if a test is seen to have run. */
function judgeTests(
  { reports }: TestResults,
  reason: string,
  notes: readonly string[],
): Partial<CommandOutcome> {
  const skippedTests = reports.reduce((sum, { skipped }) => sum + skipped, 0);
  const [failure] = reports.flatMap(({ failures }) => failures);
  if (failure !== undefined) {
    const note = `The command exited with 0, but its output reports that ${failure.test} failed.`;
    return { skippedTests, testNotes: [...notes, note] };
  }
  const hasRun = reports.some(({ passed }) => passed > 0);
  return {
    ...(!hasRun && { status: 'skipped', reason: `${reason}, but no test ran` }),
    skippedTests,
    testNotes: notes,
  };
}

/** Returns what the user should know about the tests that the seeds of `argv` ran. */
export function testNotes(argv: readonly string[], outcomes: readonly CommandOutcome[]): readonly string[] {
  const lists = outcomes.map((outcome) => outcome.testNotes).filter((list) => list !== undefined);
  return lists.length === 0
    ? []
    : [...[...new Set(lists.flat())].slice(0, MAX_NOTES).map(formatLogLine), ...removedVariableNotes(argv)];
}

/** Whether the outcome is `passed` or `skipped`. Reads the output only if it can decide that. */
export function hasCommandPassed({ end, folder, outputFile }: EndedCommand, failOnCrash: boolean): boolean {
  if (end.kind !== 'exited' || end.code !== 0 || readAssertionFindings(folder).length > 0) return false;
  return !failOnCrash || findCrashReports(readLogLines(folder, outputFile)).length === 0;
}

export function describeEnd(end: TracerEnd, timeout: number): string {
  switch (end.kind) {
    case 'exited':
      return `exit code ${end.code}`;
    case 'killed':
      return `killed by ${end.signal}`;
    case 'deadlock':
      return `deadlock: ${end.reason}`;
    case 'timeout':
      return `still running after ${formatMilliseconds(timeout)} of virtual time`;
    case 'unsupported':
      return end.reason;
  }
}

/** Returns the system calls or Java methods that the threads of a deadlock wait in. Their number and order vary between seeds. */
function deadlockedCalls(reason: string): string {
  const calls = [...reason.matchAll(/ in ([\w.$<>]+)(?:,|$)/g)].map(([, call]) => call!);
  return calls.length === 0 ? anomalyKindFromOutput(reason) : [...new Set(calls)].sort().join(', ');
}
