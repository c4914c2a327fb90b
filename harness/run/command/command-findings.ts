/**
 * Judges a run of a command. It passes only if it exits with 0, its assertions can be read and hold, and the report of its
 * test runner, if it has one, is complete, shows a test that ran, and counts no failure (`runners/account.ts`).
 */
import { findCrashReports, type CrashReport } from '../../../checkers/run/crashes/crash-reports.ts';
import { formatLogLine } from '../../../checkers/run/crashes/log-lines.ts';
import { anomalyKindFromOutput } from '../../../checkers/run/crashes/log-template.ts';
import type { TracerEnd } from '../../../tracer/index.ts';
import { readWaitingThreads } from '../../judge/logs.ts';
import { formatMilliseconds } from '../../../platform/text/text.ts';
import { crashFinding, failureFindings, templateOfCrash } from '../runners/findings/failure-findings.ts';
import { judgedLines } from '../runners/judged-output.ts';
import { outputLines, readTestResults, type TestResults } from '../runners/read-reports.ts';
import { removedVariableNotes } from '../runners/variables.ts';
import { readAssertions, type SeedAssertions } from './assertion-findings.ts';
import type { SeedFinding, SeedRun } from './engine.ts';
import { kindWithFunction, kindWithoutFunction } from '../../../checkers/run/crashes/crashing-function.ts';
import { waitingFunctions, waitingScripts } from '../../../checkers/run/waiting-functions.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import { formerWaitingFunctions } from '../../migrations/known/check-kinds.ts';
import {
  gapOf,
  hasHiddenFailure,
  passedTests,
  unfinishedRunner,
  whyFailuresAreMissing,
  type RunAccount,
} from '../runners/account.ts';
import { withFunction, withOtherFunction } from '../runners/findings/crash-sites.ts';
import { failuresBeforeStall } from '../runners/findings/exit-findings.ts';
import { CRASH_FORMATS, NODE_EXCEPTION } from '../../../checkers/run/crashes/crash-formats.ts';
import { doubtOfCrashes, PYTEST_THREAD } from './unnoticed-crashes.ts';

interface EndedCommand {
  readonly end: TracerEnd;
  readonly folder: string;
  readonly outputFile: string;
  readonly missingDetails?: readonly string[] | undefined;
}

export interface CommandOutcome extends Pick<SeedRun, 'missing' | 'marks' | 'isDoubt'> {
  readonly status: 'passed' | 'failed' | 'unknown' | 'skipped';
  /** How the command ended. */
  readonly reason: string;
  readonly findings: readonly SeedFinding[];
  /** The crashes that a command printed although it passed. */
  readonly ignoredCrashes?: readonly string[];
  /** The number of tests that a runner skipped in a command that exited with 0. */
  readonly skippedTests?: number;
  /** Sentences about tests that did not run or did not count. Present if the command used a known runner. */
  readonly testNotes?: readonly string[];
  readonly missingDetails?: readonly string[];
  /** Present if the command used a known runner. */
  readonly account?: RunAccount | undefined;
}

const MAX_NOTES = 10;

interface Evidence extends SeedAssertions {
  readonly run: EndedCommand;
  /** How the command ended. */
  readonly reason: string;
  readonly crashes: readonly CrashReport[];
  readonly tests: TestResults;
  /** The runner that has stopped before its last test. */
  readonly unfinished: string | undefined;
}

/** With `failOnCrash`, a crash in the output is a finding even after exit code 0. `only` is the test that ran alone. */
export function determineCommandOutcome(
  run: EndedCommand,
  timeout: number,
  failOnCrash: boolean,
  only?: string,
): CommandOutcome {
  const { end, folder } = run;
  const reason = describeEnd(end, timeout);
  const asserted = readAssertions(folder);
  // A crash in this output may be the result of a refused system call.
  if (end.kind === 'unsupported') return { status: 'unknown', reason, findings: asserted.assertions };
  const crashes = crashesOf(run, failOnCrash);
  const tests = readTestResults(run);
  const hasFailed = end.kind !== 'exited' || end.code !== 0;
  const unfinished =
    unfinishedRunner(tests, hasFailed) ?? (tests.hasSilentRunner === true ? 'the test runner' : undefined);
  const evidence = { ...asserted, run, reason, crashes, tests, unfinished };
  const outcome = hasFailed ? judgeFailure(evidence, only) : judgeSuccess(evidence, failOnCrash);
  const missing =
    outcome.status === 'failed' ? (asserted.unreadable ?? whyFailuresAreMissing(tests)) : undefined;
  const hasExited = end.kind === 'exited';
  return {
    ...outcome,
    ...(missing !== undefined && { missing }),
    ...(run.missingDetails && { missingDetails: run.missingDetails }),
    ...(asserted.marks && { marks: asserted.marks }),
    ...(hasFailed &&
      !tests.hasRunner &&
      (unfinished !== undefined || announcesTests(run)) && { account: { isComplete: false } }),
    ...(tests.hasRunner && {
      testNotes: [...tests.reports.flatMap((report) => [...report.notes]), ...(outcome.testNotes ?? [])],
      account: { isComplete: hasExited && unfinished === undefined, passed: passedTests(tests, hasExited) },
    }),
  };
}

/** A plan of TAP is too common a text to identify a runner, but it is all that one prints if its first test never ends. */
function announcesTests(run: EndedCommand): boolean {
  for (const { text } of outputLines(run)) if (/^1\.\.(?:[2-9]|[1-9]\d+)$/.test(text)) return true;
  return false;
}

function judgeFailure(evidence: Evidence, only: string | undefined): CommandOutcome {
  const { run, reason, crashes, tests, assertions, unfinished } = evidence;
  const code = run.end.kind === 'exited' ? run.end.code : undefined;
  // The name of a test may depend on the seed.
  if (only !== undefined && assertions.length === 0 && isTestMissing(tests, code))
    return { status: 'skipped', reason: `${reason}, because there is no test ${only}`, findings: [] };
  const test = only?.replaceAll(/\s+/g, '_');
  const stall = stallFinding(evidence, test);
  const failures = failureFindings(run, stall ? undefined : { code, description: reason }, tests, crashes);
  // If a test ends its runner without a word, only its name tells it from another that does.
  const isAnonymous = ({ checker, kind }: SeedFinding): boolean =>
    checker === 'exit' &&
    (unfinished !== undefined || !tests.hasRunner) &&
    crashes.length === 0 &&
    (tests.isDirect || kind === kindWithoutFunction(kind));
  const named = failures.map((finding) =>
    isAnonymous(finding) ? withOtherFunction(finding, test) : finding,
  );
  const earlier =
    stall && tests.reports.length === 0 && crashes.length === 0 ? failuresBeforeStall(outputLines(run)) : [];
  return {
    status: 'failed',
    reason,
    findings: [...named, ...(stall ? [stall] : []), ...earlier, ...assertions],
  };
}

function isTestMissing({ reports: [report] }: TestResults, code: number | undefined): boolean {
  if (code === undefined || report?.runner.notFoundCodes?.includes(code) !== true) return false;
  return report.ends.length > 0 && report.passed === 0 && report.failures.length === 0;
}

/** The test, or else the script, stands in for functions that have no names. A rerun records no threads, and gets none of these. */
function stallFinding(
  { run: { end, folder }, reason }: Evidence,
  test: string | undefined,
): SeedFinding | undefined {
  if (end.kind !== 'timeout' && end.kind !== 'deadlock') return undefined;
  const kind = end.kind === 'timeout' ? 'timeout' : `deadlock in ${deadlockedCalls(end.reason)}`;
  const threads = readWaitingThreads(folder);
  const [name, former] = threads ? [waitingFunctions(threads), formerWaitingFunctions(threads)] : [];
  const alias = signatureOf({ checker: 'stall', kind: kindWithFunction(kind, former) });
  return withFunction(
    { checker: 'stall', kind, summary: reason, ...(former !== name && { aliases: [alias] }) },
    threads && (name ?? test ?? waitingScripts(threads)),
  );
}

/** Tests run failing scripts on purpose, so the exception of a Node.js child counts only if the user asks for that. */
function crashesOf(
  { folder, outputFile, end }: EndedCommand,
  failOnCrash: boolean,
): ReturnType<typeof findCrashReports> {
  const hasExitedWell = end.kind === 'exited' && end.code === 0;
  return findCrashReports(judgedLines(folder, outputFile), [
    ...CRASH_FORMATS,
    ...(hasExitedWell ? [PYTEST_THREAD] : []),
    ...(hasExitedWell && failOnCrash ? [NODE_EXCEPTION] : []),
  ]);
}

/** Judges a command that has exited with 0. */
function judgeSuccess(evidence: Evidence, failOnCrash: boolean): CommandOutcome {
  const { run, reason, crashes, tests, assertions, unreadable, unfinished } = evidence;
  const { reports, hasRunner } = tests;
  const isContradicted = hasHiddenFailure(tests);
  const findings = [
    ...(isContradicted ? failureFindings(run, undefined, tests, []) : []),
    ...assertions,
    ...(failOnCrash ? crashes.map(crashFinding) : []),
  ];
  if (findings.length > 0)
    return { status: 'failed', reason: `${reason}, but ${findings[0]!.summary}`, findings };
  const expected = new Set(reports.flatMap((report) => report.expectedCrashes).map(templateOfCrash));
  const unexpected = crashes.filter(({ template }) => !expected.has(template));
  const doubt = doubtOfCrashes(unexpected);
  if (doubt !== undefined)
    return { status: 'unknown', isDoubt: true, reason: `${reason}, but ${doubt}`, findings };
  const ignoredCrashes = unexpected.map(({ text }) => text);
  const [printed] = reports.flatMap(({ failures }) => failures);
  const outcome = (status: CommandOutcome['status'], objection?: string): CommandOutcome => ({
    status,
    reason: objection === undefined ? reason : `${reason}, but ${objection}`,
    findings,
    ...(ignoredCrashes.length > 0 && { ignoredCrashes }),
    ...(hasRunner && { skippedTests: reports.reduce((sum, { skipped }) => sum + skipped, 0) }),
    ...(printed && {
      testNotes: [`The command exited with 0, but its output reports that ${printed.test} failed.`],
    }),
  });
  const gap = unreadable ?? gapOf(tests);
  if (gap !== undefined) return outcome('unknown', gap);
  if (isContradicted)
    return outcome('unknown', 'the test runner counts a failure that its output does not show');
  if (unfinished !== undefined)
    return outcome('unknown', `${unfinished} stopped before its last test had ended`);
  if (!hasRunner || reports.some(({ passed }) => passed > 0)) return outcome('passed');
  return printed === undefined
    ? outcome('skipped', 'no test ran')
    : outcome('unknown', `${printed.test} failed, and no test passed`);
}

/** Returns what the user should know about the tests that the seeds of `argv` ran. */
export function testNotes(argv: readonly string[], outcomes: readonly CommandOutcome[]): readonly string[] {
  const lists = outcomes.map((outcome) => outcome.testNotes).filter((list) => list !== undefined);
  return lists.length === 0
    ? []
    : [...[...new Set(lists.flat())].slice(0, MAX_NOTES).map(formatLogLine), ...removedVariableNotes(argv)];
}

/** Whether nothing has failed. Reads the output only if it can decide that. */
export function hasCommandPassed(run: EndedCommand, failOnCrash: boolean): boolean {
  const { end, folder } = run;
  if (end.kind !== 'exited' || end.code !== 0 || readAssertions(folder).assertions.length > 0) return false;
  if (hasHiddenFailure(readTestResults(run))) return false;
  return !failOnCrash || crashesOf(run, true).length === 0;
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
