/** The output of Maven, Gradle and JUnit, each of which prints a failed test's name above its exception. */
import type { TestReport, TestRunner } from '../runner.ts';
import { blocksOf } from './blocks.ts';
import { javaPlaces } from './stack-frames.ts';

const EXCEPTION = /^\s*(?:=> )?([\w.$]*(?:Error|Exception|Failure)\b.*)/;

interface Format {
  readonly name: string;
  /** The first group is the test's name. */
  readonly failure: RegExp;
  readonly totals: RegExp;
  /** Matches the lines that the tool prints about its failure after the totals. */
  readonly epilogue?: RegExp;
  count?(totals: RegExpExecArray, report: TestReport): void;
}

export const MAVEN = runnerFor({
  name: 'Maven',
  failure: /^(?:\[ERROR\] )?(?!Tests run: )(\S.*?)(?: --| ) Time elapsed: .*<<< (?:FAILURE|ERROR)!$/,
  totals: /Tests run: (\d+), Failures: \d+, Errors: \d+, Skipped: (\d+)(?:, Flakes: \d+)?$/,
  epilogue: /^\[(?:ERROR|INFO)\]/,
  count([, all, skipped], report) {
    report.passed += Number(all) - Number(skipped);
    report.skipped += Number(skipped);
  },
});

export const JUNIT = runnerFor({
  name: 'JUnit',
  // Kotlin's methods may be named with whole sentences.
  failure: /^\d+\) (\w+(?:\[.*\])?\([\w.$]+\)|\S.*\S\((?:\w+\.)*[A-Z][\w$]*\))$/,
  totals: /^OK \((\d+) tests?\)$|^Tests run: \d+, {2}Failures: /,
  count: ([, passed = 0], report) => void (report.passed += Number(passed)),
});

export const JUNIT_CONSOLE = runnerFor({
  name: 'JUnit Platform',
  failure: /^ {2}JUnit (?:Jupiter|Vintage|Platform Suite):(\S.*)$/,
  totals: /^\[ +(\d+) tests successful +\]$/,
  epilogue: /^\[ +\d+ tests failed/,
  count: ([, passed], report) => void (report.passed += Number(passed)),
});

export function runnerFor({ name, failure, totals, epilogue, count }: Format): TestRunner {
  return {
    name,
    sign: new RegExp(`${failure.source}|${totals.source}`),
    exitCodes: [1],
    read({ lines }, report) {
      for (const { heading, body } of blocksOf(lines, (text) => failure.test(text) || totals.test(text))) {
        const test = failure.exec(heading.text)?.[1];
        const summary = totals.exec(heading.text);
        if (test !== undefined) {
          const exception = body.map((line) => EXCEPTION.exec(line)?.[1]).find((line) => line !== undefined);
          report.fail({ test, message: exception ?? '', places: javaPlaces(body), line: heading.number });
        } else if (summary !== null) {
          count?.(summary, report);
          report.end(heading.number + 1 + body.findLastIndex((line) => epilogue?.test(line) === true));
        }
      }
    },
  };
}
