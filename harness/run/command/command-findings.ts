/** Derives the findings of a command from how it ended and what it printed. */
import { stripVTControlCharacters } from 'node:util';
import { findCrashReports, type CrashReport } from '../../../checkers/run/crashes/crash-reports.ts';
import { formatLogLine } from '../../../checkers/run/crashes/log-lines.ts';
import { anomalyKindFromOutput } from '../../../checkers/run/crashes/log-template.ts';
import type { TracerEnd } from '../../../tracer/index.ts';
import { readLogLines } from '../../judge/logs.ts';
import { formatMilliseconds } from '../../../platform/text/text.ts';
import { readAssertionFindings } from './assertion-findings.ts';
import type { SeedFinding } from './engine.ts';
import { parseFailedTests, type FailedTest } from './failed-tests.ts';
import { kindOfMessage } from './message-pattern.ts';
import { parseTestCounts } from './test-counts.ts';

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
}

/** Returns the lines of the output. It is called for each pass. */
type OutputLines = () => Iterable<string>;

/** Matches a line that may say why a program exits with an error, but not a frame of a stack trace. */
const ERROR_LINE = /^(?!\s|\S+\(.*\)$|SUMMARY: |==\d+==).*(?:error|exception|fatal|fail|assert|panic|abort)/i;
/** A complaint that is further from the end of the output does not explain the exit. */
const MAX_ERROR_DISTANCE = 30;
/** Runtimes print long reports, such as the stacks of all threads, between the cause and their exit. */
const MAX_CRASH_REPORT_LINES = 2000;

/** With `failOnCrash`, a crash in the output is a finding even if the command exits with 0. */
export function determineCommandOutcome(
  { end, folder, outputFile }: EndedCommand,
  timeout: number,
  failOnCrash: boolean,
): CommandOutcome {
  const output = (): Iterable<string> => readLogLines(folder, outputFile);
  const reason = describeEnd(end, timeout);
  const assertions = readAssertionFindings(folder);
  // A crash in this output may be the result of a refused system call.
  if (end.kind === 'unsupported') return { status: 'unknown', reason, findings: assertions };
  if (end.kind !== 'exited' || end.code !== 0)
    return { status: 'failed', reason, findings: [...failureFindings(end, timeout, output), ...assertions] };
  const crashes = findCrashReports(output());
  const findings = [...assertions, ...(failOnCrash ? crashes.map(crashFinding) : [])];
  const [first] = findings;
  if (first !== undefined) return { status: 'failed', reason: `${reason}, but ${first.summary}`, findings };
  const tests = parseTestCounts(withoutColors(output()));
  return {
    ...(tests?.passed === 0
      ? { status: 'skipped', reason: `${reason}, but no test ran` }
      : { status: 'passed', reason }),
    findings,
    ...(crashes[0] && { ignoredCrash: crashes[0].text }),
    ...(tests && { skippedTests: tests.skipped }),
  };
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

function crashFinding({ text, template }: CrashReport): SeedFinding {
  return { checker: 'crash', kind: template, summary: text };
}

/** Returns at least one finding for a command that has failed. */
function failureFindings(end: TracerEnd, timeout: number, output: OutputLines): readonly SeedFinding[] {
  const failed = parseFailedTests(withoutColors(output()));
  const tests = failed.tests.map(findingForFailedTest);
  const crashes = findCrashReports(output());
  const summary = describeEnd(end, timeout);
  if (end.kind === 'deadlock' || end.kind === 'timeout') {
    const kind = end.kind === 'timeout' ? 'timeout' : `deadlock in ${deadlockedCalls(end.reason)}`;
    return [...tests, ...crashes.map(crashFinding), { checker: 'stall', kind, summary }];
  }
  // Failed tests explain an exit code, but not a signal.
  if (end.kind === 'exited' && end.code < 128 && tests.length > 0 && failed.isComplete)
    return [...tests, ...crashes.map(crashFinding)];
  const { lastLine, errorLine, count } = lastAndErrorLines(withoutColors(output()));
  const crash = crashes.at(-1);
  const isFatal =
    crash !== undefined &&
    count - crash.line < MAX_CRASH_REPORT_LINES &&
    (errorLine === undefined || isBeforeOrInCrash(errorLine, crash));
  // A program that a signal kills has had no chance to say why, so only a complaint in its last line is a cause.
  const cause = isFatal
    ? crash.text
    : end.kind === 'exited' && tests.length === 0
      ? (errorLine?.text ?? lastLine)
      : errorLine?.text === lastLine
        ? lastLine
        : undefined;
  const exit = {
    checker: 'exit',
    kind:
      cause === undefined
        ? summary
        : `${summary}: ${isFatal ? crash.template : anomalyKindFromOutput(cause)}`,
    summary: cause === undefined ? summary : `${summary}: ${cause}`,
  };
  return [...tests, exit, ...crashes.slice(0, isFatal ? -1 : undefined).map(crashFinding)];
}

function findingForFailedTest({ name, cause }: FailedTest): SeedFinding {
  if (cause === undefined) return { checker: 'test', kind: name, summary: `${name} failed` };
  const message = cause.replace(/^[\w.-]+\.go:\d+: /, '');
  return { checker: 'test', kind: `${name}: ${kindOfMessage(message)}`, summary: `${name} failed: ${cause}` };
}

/** Returns the system calls that the threads of a deadlock wait in. Their number and order vary between seeds. */
function deadlockedCalls(reason: string): string {
  const calls = [...reason.matchAll(/ in (\w+)(?:,|$)/g)].map(([, call]) => call!);
  return calls.length === 0 ? anomalyKindFromOutput(reason) : [...new Set(calls)].sort().join(', ');
}

interface NumberedLine {
  readonly text: string;
  readonly number: number;
}

/** Whether a complaint precedes a crash report or is a part of it. */
function isBeforeOrInCrash({ text, number }: NumberedLine, crash: CrashReport): boolean {
  return number <= crash.line + 1 || crash.text.includes(text);
}

function lastAndErrorLines(lines: Iterable<string>): {
  lastLine: string | undefined;
  errorLine: NumberedLine | undefined;
  count: number;
} {
  const tail: NumberedLine[] = [];
  let count = 0;
  for (const text of lines) {
    count++;
    if (text.trim() !== '' && tail.push({ text, number: count }) > MAX_ERROR_DISTANCE) tail.shift();
  }
  const shownLines = tail.map(({ text, number }) => ({
    text: formatLogLine(text.replaceAll('\t', ' ').trimEnd()),
    number,
  }));
  return {
    lastLine: shownLines.at(-1)?.text.trim(),
    errorLine: shownLines.findLast(({ text }) => ERROR_LINE.test(text)),
    count,
  };
}

function* withoutColors(lines: Iterable<string>): Generator<string> {
  for (const line of lines) yield line.includes('\u001b') ? stripVTControlCharacters(line) : line;
}
