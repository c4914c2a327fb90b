/** The JSON report of Jest, or else its output. Both describe a failure in the same text. */
import { stripVTControlCharacters } from 'node:util';
import { z } from 'zod';
import { sumOf, type Line, type TestReport, type TestRunner } from '../runner.ts';
import { blocksOf, linesBefore, linesOf, splitMessage } from './blocks.ts';
import { programName, withOptions } from './command-line.ts';
import { stackPlaces } from './stack-frames.ts';

const FILE_RESULT = /^ ?(?:FAIL|PASS) +(?:\S+ +)??(\S+\.\w+)(?: \(.*\))?$/;
const FAILURE = /^ {2}● (.+)/;
const TOTALS = /^Tests: +\d+ .*total$/;
/** The source excerpt or the stack, which follow the message. */
const AFTER_MESSAGE = /^\s+(?:at |>? *\d+ \|)/;

/** Vitest writes the same format, with the errors only in `failureMessages`. */
const jsonReportSchema = z.object({
  numPassedTests: z.number(),
  numFailedTests: z.number(),
  numPendingTests: z.number(),
  testResults: z.array(
    z.object({
      name: z.string(),
      message: z.string(),
      assertionResults: z.array(
        z.object({
          ancestorTitles: z.array(z.string()),
          title: z.string(),
          status: z.string(),
          invocations: z.number().optional(),
          failureMessages: z.array(z.string()).nullish(),
        }),
      ),
    }),
  ),
});

export const JEST: TestRunner = {
  name: 'Jest',
  sign: /^Test Suites: +\d+ |^Tests: +\d+ .*total$|^No tests found, exiting with code|^ {2}● .* › |^ {2}● {2}process\.exit called with "0"/,
  exitCodes: [1],
  closingError:
    /^Jest: .*(?:[Cc]overage.* (?:not met|not meet|not found)|exceeds)|^(?:\w*Error: )?Jest: Got error running global/,
  earlyEnd: /^Test Suites: (?!.*skipped).* \d+ of \d+ total$/,
  matches: (argv) => /^jest(?:\.js)?$/.test(programName(argv)),
  withReportFile: (argv, file) =>
    argv.some((word) => /^--(?:json|outputFile|listTests|showConfig)/.test(word))
      ? argv
      : withOptions(argv, '--json', `--outputFile=${file}`),
  read({ lines, reportFile }, report) {
    const json = readJsonReport(reportFile, report);
    if (json === undefined) return readFailures(lines, undefined, report);
    for (const { name, message, assertionResults } of json) {
      for (const { ancestorTitles, title, status, invocations = 1 } of assertionResults)
        if (status === 'passed' && invocations > 1)
          report.retry([...ancestorTitles, title].join(' › '), '', [{ file: name }]);
      const text = linesOf(stripVTControlCharacters(message));
      readFailures(
        text.map((line) => ({ ...line, number: 1 })),
        name,
        report,
      );
    }
    for (const { number } of lines) report.end(number);
  },
};

export function parseJsonReport(text: string | undefined): z.infer<typeof jsonReportSchema> | undefined {
  try {
    return jsonReportSchema.parse(JSON.parse(text ?? ''));
  } catch {
    return undefined;
  }
}

/** Adds the counts of a JSON report, and returns its files. */
export function readJsonReport(text: string | undefined, report: TestReport) {
  const json = parseJsonReport(text);
  if (json === undefined) return undefined;
  report.failureTotals.push(json.numFailedTests);
  report.passed += json.numPassedTests;
  report.skipped += json.numPendingTests;
  report.end(1);
  return json.testResults;
}

function readFailures(lines: Iterable<Line>, firstFile: string | undefined, report: TestReport): void {
  let file = firstFile;
  /** The failures that the totals leave out: those of whole files, and the further ones of a test. */
  let uncounted = 0;
  const silentFiles = new Set<string | undefined>();
  for (const { heading, body } of blocksOf(lines, (text) =>
    [FILE_RESULT, FAILURE, TOTALS].some((one) => one.test(text)),
  )) {
    const { text, number } = heading;
    file = FILE_RESULT.exec(text)?.[1] ?? file;
    if (/^ ?FAIL /.test(text)) silentFiles.add(file);
    const test = FAILURE.exec(text)?.[1];
    if (TOTALS.test(text)) {
      const failed = sumOf(/(\d+) failed/g, text);
      report.addCounts(text, failed === 0 ? 0 : failed + uncounted + silentFiles.size);
      uncounted = 0;
      silentFiles.clear();
      report.end(number + linesBefore(body, /^(?!Snapshots:|Time:|Ran all|Test results)/).length);
    } else if (test === ' process.exit called with "0"') report.hasEndedEarly = true;
    else if (test !== undefined && test !== 'Console') {
      const own = linesBefore(body, /^\S/);
      const places = [...stackPlaces(own), ...(file === undefined ? [] : [{ file }])];
      const previous = report.failures.at(-1);
      const isFirstOfFile = silentFiles.delete(file);
      const isFurther =
        !isFirstOfFile && previous?.test === test && previous.places[0]?.line !== places[0]?.line;
      if (isFurther || test === 'Test suite failed to run') uncounted++;
      report.fail({ test, ...splitMessage(linesBefore(own, AFTER_MESSAGE)), places, line: number });
    }
  }
}
