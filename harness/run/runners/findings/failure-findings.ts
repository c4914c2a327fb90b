/** The findings of a command that has failed: one for each failure of a test, and one for each exit that those do not explain. */
import { findCrashReports, type CrashReport } from '../../../../checkers/run/crashes/crash-reports.ts';
import type { TracedCrash } from '../../../../checkers/run/crashes/crashing-function.ts';
import { formatLogLine } from '../../../../checkers/run/crashes/log-lines.ts';
import { anomalyKindFromOutput } from '../../../../checkers/run/crashes/log-template.ts';
import { signatureOf } from '../../../judge/findings/finding.ts';
import { readTracedCrashes } from '../../../judge/logs.ts';
import type { SeedFinding } from '../../command/engine.ts';
import { kindOfMessage } from '../../command/message-pattern.ts';
import { outputLines, type RunOutput, type TestResults } from '../read-reports.ts';
import type { FailedProgram, Line } from '../runner.ts';
import type { TestFailure } from '../test-failure.ts';
import type { Sources } from '../sources.ts';
import { functionOfCrash, withFunction, withOtherFunction } from './crash-sites.ts';
import { findExitCause, withCause, type CommandExit, type ExitCause } from './exit-cause.ts';
import { findFailedSteps } from './failed-steps.ts';
import { FirstSignatures } from '../../../migrations/known/first-signatures.ts';
import { withUnreadAliases } from '../../../migrations/known/unread-runners.ts';
import { findUnexplained, lastLinesOf, type Exit } from './unexplained-exits.ts';
import { findingsOfExits, type UnexplainedExit } from './exit-findings.ts';

const MAX_DETAIL_LENGTH = 120;

export const crashFinding = (crash: CrashReport): SeedFinding =>
  withFunction({ checker: 'crash', kind: crash.template, summary: crash.text }, crash.function);

/** Returns the name of the test or subtest that has failed. A crash or a stall has none. */
export const testOf = ({ checker, kind }: Pick<SeedFinding, 'checker' | 'kind'>): string | undefined =>
  checker === 'test' ? kind.split(': ', 1)[0] : undefined;

export const templateOfCrash = (text: string): string => anomalyKindFromOutput(formatLogLine(text.trim()));

/** `crashes` are all reports in the output. Returns at least one finding if the command has exited. */
export function failureFindings(
  run: RunOutput,
  exit: CommandExit | undefined,
  results: TestResults,
  crashes: readonly CrashReport[],
): readonly SeedFinding[] {
  return withUnreadAliases(results, (read) => findingsOfReports(run, exit, read, crashes));
}

function findingsOfReports(
  run: RunOutput,
  exit: CommandExit | undefined,
  results: TestResults,
  crashes: readonly CrashReport[],
): readonly SeedFinding[] {
  const { reports, isDirect, sources } = results;
  const failures = reports.flatMap((report) => report.failures);
  const programs = reports.flatMap((report) => report.programs);
  const command: Exit = { ending: exit?.code ?? 'killed', from: 0, to: Infinity, isTest: isDirect };
  const steps = isDirect ? [] : findFailedSteps(run, reports);
  const tails = lastLinesOf([command, ...programs, ...steps], outputLines(run));
  const first = new FirstSignatures(outputLines(run), {
    exit,
    tail: tails.get(command)!,
    crashes,
    failures,
    programs,
  });
  const ofTests = [
    ...failures.flatMap((failure) => failure.crashes ?? []),
    ...reports.flatMap((report) => report.expectedCrashes),
  ];
  const explained = new Set(ofTests.map(templateOfCrash));
  const lastCrash = (list: readonly CrashReport[]) =>
    list.findLast(({ template }) => !explained.has(template));
  const traced = readTracedCrashes(run.folder);

  const unexplained: UnexplainedExit[] = [];
  for (const program of programs) {
    const tail = tails.get(program)!;
    const found = findUnexplained(program, tail, lastCrash(crashesIn(tail)), reports);
    if (found === undefined) continue;
    const aliases = first.ofExit(program, found.cause);
    unexplained.push({
      ...program,
      ...found,
      findingOf: (cause) => programFinding(program, cause, traced, aliases),
    });
  }
  const found = exit && findUnexplained(command, tails.get(command)!, lastCrash(crashes), reports);
  if (exit !== undefined && found !== undefined) {
    const aliases = first.ofExit(undefined, found.cause);
    unexplained.push({
      ...command,
      ...found,
      findingOf: (cause) => exitFinding(exit, cause, traced, aliases),
    });
  }
  const causes = unexplained.flatMap(({ cause }) => cause ?? []);
  for (const step of steps) {
    const tail = tails.get(step)!;
    const cause = findExitCause(tail, lastCrash(crashesIn(tail)), String(step.ending).startsWith('SIG'));
    if (!causes.some(({ text }) => text === cause?.text))
      unexplained.push({ ...step, cause, findingOf: (one) => programFinding(step, one, traced) });
  }
  for (const cause of causes) if (cause.crash !== undefined) explained.add(cause.template);

  return withoutRepetitions([
    ...withRowsApart(
      failures.map((failure) => {
        const { finding, widerSignatures, hasRow } = testFinding(failure, sources);
        const former = first.ofFailure(failure, (failure.crashes ?? []).map(templateOfCrash));
        const whole = failure.wholeTest && testFinding({ ...failure, test: failure.wholeTest }, sources);
        const ofWhole = whole ? [signatureOf(whole.finding), ...whole.widerSignatures] : [];
        return {
          ...finding,
          aliases: [...widerSignatures, ...ofWhole, ...former],
          ofTable: [...ofWhole, ...(hasRow ? widerSignatures : [])],
        };
      }),
    ),
    ...reports.flatMap(({ retries }) => retries.map((retry) => testFinding(retry, sources).finding)),
    ...findingsOfExits(unexplained, outputLines(run), results, crashes),
    ...reports
      .flatMap(({ closingErrors }) => closingErrors)
      .flatMap(({ text }) =>
        exit ? exitFinding(exit, { text: formatLogLine(text), template: templateOfCrash(text) }, []) : [],
      ),
    ...crashes.filter(({ template }) => !explained.has(template)).map(crashFinding),
  ]);
}

/** An entry without a row, or without the parameters of a subtest, was written for one row. It is too wide if several rows fail. */
function withRowsApart(
  findings: readonly (SeedFinding & { readonly ofTable: readonly string[] })[],
): readonly SeedFinding[] {
  return findings.map(({ ofTable, ...finding }) => {
    const isShared = (alias: string): boolean =>
      findings.some((other) => other.kind !== finding.kind && other.ofTable.includes(alias));
    const wideAliases = ofTable.filter(isShared);
    return wideAliases.length === 0 ? finding : { ...finding, wideAliases };
  });
}

function exitFinding(
  { code, description }: CommandExit,
  cause: ExitCause | undefined,
  traced: readonly TracedCrash[],
  aliases?: readonly string[],
): SeedFinding {
  // If a signal has killed the command, that was the last crash.
  const name = functionOfCrash(description, cause?.crash, code === undefined ? traced.slice(-1) : traced);
  const finding = withFunction({ checker: 'exit', ...withCause(description, cause), aliases }, name);
  return withOtherFunction(finding, cause?.crash?.waiting);
}

/** The signature has no line number, so that it survives edits. An entry without the callers or the place matches any. */
function testFinding(
  failure: TestFailure,
  sources: Sources,
): { finding: SeedFinding; widerSignatures: readonly string[]; hasRow: boolean } {
  const test = formatLogLine(failure.test);
  const message = formatLogLine(failure.message);
  const location = sources.locate(failure);
  const kind = `${test}: ${kindOfMessage(message) || 'failed without a message'}`;
  const marks = [location?.mark ?? failure.program ?? []].flat();
  if (location?.callers !== undefined) marks.push(`${location.mark} from ${location.callers}`);
  if (location?.row !== undefined) marks.push(`${marks.at(-1)} row ${location.row}`);
  const kinds = [kind, ...marks.map((mark) => `${kind} (${formatLogLine(mark)})`)];
  const detail = failure.detail ?? '';
  const shownDetail = formatLogLine(
    detail.length > MAX_DETAIL_LENGTH ? `${detail.slice(0, MAX_DETAIL_LENGTH)}…` : detail,
  );
  return {
    finding: {
      checker: 'test',
      kind: kinds.at(-1)!,
      summary:
        message === '' ? `${test} failed` : `${test} failed: ${message}${shownDetail && ` · ${shownDetail}`}`,
      ...(location && { place: formatLogLine(location.place) }),
    },
    hasRow: location?.row !== undefined,
    widerSignatures: (marks.length === 0 ? kinds : kinds.slice(0, -1)).map((wider) =>
      signatureOf({ checker: 'test', kind: wider }),
    ),
  };
}

function programFinding(
  { name: rawName, isTest, ending }: FailedProgram,
  cause: ExitCause | undefined,
  traced: readonly TracedCrash[],
  aliases?: readonly string[],
): SeedFinding {
  const name = formatLogLine(rawName);
  const how =
    typeof ending === 'number'
      ? `exited with ${ending}`
      : ending === 'failed'
        ? ending
        : `ended with ${formatLogLine(ending)}`;
  const finding = { checker: isTest ? 'test' : 'exit', ...withCause(`${name} ${how}`, cause), aliases };
  // The name of a test already tells its crash from those of other tests.
  if (isTest) return finding;
  return withOtherFunction(
    withFunction(finding, functionOfCrash(how, cause?.crash, traced)),
    cause?.crash?.waiting,
  );
}

function crashesIn(tail: readonly Line[]): readonly CrashReport[] {
  return findCrashReports(tail.map(({ text }) => text)).map((crash) => ({
    ...crash,
    line: tail[crash.line - 1]!.number,
  }));
}

/** A failure in a loop is one finding, and some runners list their failures twice. */
function withoutRepetitions(findings: readonly SeedFinding[]): readonly SeedFinding[] {
  const seen = new Set<string>();
  return findings.filter((finding) => {
    const key = `${signatureOf(finding)}\n${finding.place}`;
    return !seen.has(key) && seen.add(key);
  });
}
