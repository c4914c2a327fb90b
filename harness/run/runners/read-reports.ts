/**
 * Reads what test runners reported in a run, from the run's folder alone. `tests.json` there has what the output does not
 * say: the runner that the command started, and the answers of the sources.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { z } from 'zod';
import { TEST_REPORT_FILE, UNSUCCESSFUL_FILE, type TracerEnd } from '../../../tracer/index.ts';
import { isSafeFile } from '../../store/run-files.ts';
import { judgedLines } from './judged-output.ts';
import { EARLY_EXIT, listedRetries } from './formats/scripted-retries.ts';
import { ProjectFiles } from './project-files.ts';
import { TestReport, type Line } from './runner.ts';
import { runnerOf, RUNNERS } from './runners.ts';
import { hasSilentRunner } from './silent-runners.ts';
import { Sources } from './sources.ts';
import { storeJson } from '../../store/writer/files.ts';

const CONTEXT_FILE = 'tests.json';
const MAX_LINE_LENGTH = 1000;
const MAX_FILE_BYTES = 256 << 20;
/** The sources say little about a run that passed, so a long output is not read twice for it. */
const MAX_PASSED_OUTPUT_BYTES = 1 << 20;
export const ANY_SIGN = new RegExp(RUNNERS.map(({ sign }) => sign.source).join('|'));
const ANY_REMARK = new RegExp(
  RUNNERS.flatMap(({ closingError, earlyEnd }) =>
    [closingError?.source ?? [], earlyEnd?.source ?? []].flat(),
  ).join('|'),
);
const MAX_REMARKS = 100;

const contextSchema = z.object({ runner: z.string().optional(), sources: z.record(z.string(), z.string()) });

export interface RunOutput {
  readonly folder: string;
  readonly outputFile: string;
}

export interface TestResults {
  /** One for each runner that the command started or whose output it printed. */
  readonly reports: readonly TestReport[];
  /** Whether one of them runs tests, which `make` need not. */
  readonly hasRunner: boolean;
  /** Whether the command is a runner, rather than a script. Its report is then the first. */
  readonly isDirect: boolean;
  /** Whether a runner has listed a retry itself, so that it cannot be the output of a test. */
  readonly hasListedRetries: boolean;
  /** Whether a runner has ended before its last test, although its output may not show that. */
  readonly hasSilentRunner?: boolean;
  readonly sources: Sources;
}

export function* outputLines({ folder, outputFile }: RunOutput): Generator<Line> {
  let number = 0;
  /** `ctest -V` starts each line of a test's output with the test's number. */
  let isNumbered = false;
  for (const raw of judgedLines(folder, outputFile)) {
    const text = raw.includes('\u001b') ? stripVTControlCharacters(raw) : raw;
    isNumbered ||= /^\d+: Test command: /.test(text);
    const own = isNumbered
      ? text.replace(/^\d+: (?:(?:Test command|Working Directory|Test timeout computed to be): .*)?/, '')
      : text;
    yield { text: own.slice(0, MAX_LINE_LENGTH).trimEnd(), number: ++number };
  }
}

export function readTestResults(run: RunOutput): TestResults {
  const context = readContext(run.folder);
  return readReports(run, context?.runner, new Sources(context?.sources ?? {}));
}

/**
 * Returns a function that writes `tests.json` for a run in `cwd`. A replay gets the answers of its recording, so that an
 * edit does not change its findings, and none if the recording has none.
 */
export function testContextWriter(
  cwd: string,
  recording: string | undefined,
): (argv: readonly string[], run: RunOutput & { readonly end: TracerEnd }) => void {
  const recorded = recording === undefined ? { sources: {} } : readContext(recording);
  const project = new ProjectFiles(cwd);
  return (argv, run) => {
    if (recorded === undefined) return;
    const runner = startedRunner(argv, run);
    const sources = new Sources(recorded.sources, project, argv);
    const hasPassed = run.end.kind === 'exited' && run.end.code === 0;
    if (!hasPassed || statSync(run.outputFile).size <= MAX_PASSED_OUTPUT_BYTES)
      for (const { failures, retries } of readReports(run, runner, sources).reports)
        for (const failure of [...failures, ...retries]) sources.locate(failure);
    const context = { runner, sources: Object.fromEntries(sources.answers) };
    storeJson(join(run.folder, CONTEXT_FILE), context);
  };
}

function startedRunner(argv: readonly string[], run: RunOutput): string | undefined {
  const runner = runnerOf(argv);
  if (runner?.mayPrintNoTotals?.(argv) !== true) return runner?.name;
  for (const { text } of outputLines(run)) if (runner.sign.test(text)) return runner.name;
  return undefined;
}

function readReports(run: RunOutput, started: string | undefined, sources: Sources): TestResults {
  const written = readRunFile(run.folder, TEST_REPORT_FILE);
  const retries = written?.startsWith('[') === true ? listedRetries(written) : [];
  const seen = new Set(
    RUNNERS.filter(({ name }) => name === started || retries.some(({ runner }) => runner === name)),
  );
  const remarks: Line[] = [];
  for (const line of outputLines(run)) {
    const { text } = line;
    if (ANY_SIGN.test(text)) for (const runner of RUNNERS) if (runner.sign.test(text)) seen.add(runner);
    if (remarks.length < MAX_REMARKS && ANY_REMARK.test(text)) remarks.push(line);
  }
  const reports = [...seen].map((runner) => {
    const report = new TestReport(runner);
    report.closingErrors.push(...remarks.filter(({ text }) => runner.closingError?.test(text)));
    report.hasAnnouncedEnd = remarks.some(({ text }) => runner.earlyEnd?.test(text));
    const reportFile = runner.name === started ? written : undefined;
    for (const retry of retries) if (retry.runner === runner.name) retry.addTo(report);
    runner.read({ lines: outputLines(run), reportFile, sources }, report);
    return report;
  });
  return {
    reports,
    hasRunner: [...seen].some(({ isWrapper }) => isWrapper !== true),
    isDirect: started !== undefined,
    hasListedRetries: retries.length > 0,
    hasSilentRunner:
      written?.split('\n').includes(EARLY_EXIT) === true ||
      (started === undefined && hasSilentRunner(readRunFile(run.folder, UNSUCCESSFUL_FILE), seen, sources)),
    sources,
  };
}

function readContext(folder: string): z.infer<typeof contextSchema> | undefined {
  try {
    return contextSchema.parse(JSON.parse(readRunFile(folder, CONTEXT_FILE) ?? ''));
  } catch {
    return undefined;
  }
}

/** Returns undefined also for an empty file, which a runner leaves if it is killed. */
export function readRunFile(folder: string, name: string): string | undefined {
  const file = join(folder, name);
  const isReadable = existsSync(file) && isSafeFile(folder, file) && statSync(file).size <= MAX_FILE_BYTES;
  return (isReadable && readFileSync(file, 'utf8')) || undefined;
}
