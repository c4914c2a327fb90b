/** The output of Maven, Gradle and JUnit, each of which prints a failed test's name above its exception. */
import { sumOf, type TestReport, type TestRunner } from '../runner.ts';
import { blocksOf } from './blocks.ts';
import { javaPlaces } from './stack-frames.ts';
import { hasSetting, programName } from './command-line.ts';

const EXCEPTION = /^\s*(?:=> )?([\w.$]*(?:Error|Exception|Failure)\b.*)/;

interface Format {
  readonly name: string;
  /** The first group is the test's name. */
  readonly failure: RegExp;
  readonly totals: RegExp;
  /** Captures each number of failures in the totals. */
  readonly failed: RegExp;
  /** Matches the lines that the tool prints about its failure after the totals. */
  readonly epilogue?: RegExp;
  count?(totals: RegExpExecArray, report: TestReport): void;
}

const SUREFIRE = runnerFor({
  name: 'Maven',
  failure: /^(?:\[ERROR\] )?(?!Tests run: )(\S.*?)(?: --| ) Time elapsed: .*<<< (?:FAILURE|ERROR)!$/,
  totals:
    /Tests run: (\d+), Failures: \d+, Errors: \d+, Skipped: (\d+)(?:, Flakes: \d+)?$|^Tests: succeeded (\d+), failed \d+/,
  failed: /(?:Failures:|Errors:|Flakes:|failed) (\d+)/g,
  epilogue: /^\[(?:ERROR|INFO)\]/,
  count([, all, skipped = 0, ofScalaTest], report) {
    report.passed += Number(all ?? ofScalaTest) - Number(skipped);
    report.skipped += Number(skipped);
  },
});

export const MAVEN: TestRunner = {
  ...SUREFIRE,
  hasModules: true,
  closingError:
    /^\[ERROR\] (?:.*The forked VM terminated without|Failed to execute goal (?!\S*(?:surefire|failsafe)))/,
  earlyEnd: /^\[ERROR\] .*The forked VM terminated without|^\[INFO\] .* \.+ SKIPPED$/,
  matches: (argv) =>
    /^mvnw?$/.test(programName(argv)) &&
    argv.some((word) => /^(?:(?:surefire:|integration-)?test|verify)$/.test(word)),
  mayPrintNoTotals: (argv) =>
    hasSetting(/(?:^|\s)(?:-[lq]|--log-file|--quiet)\b/, argv, ['.mvn/maven.config']),
  withReportFile: withoutQuiet,
};

/** A quiet Maven prints nothing, whether tests have passed or none has run. */
function withoutQuiet(argv: readonly string[]): readonly string[] {
  const words = argv.filter((word) => word !== '-q' && word !== '--quiet');
  return words.length === argv.length ? argv : words;
}

export const JUNIT = runnerFor({
  name: 'JUnit',
  // Kotlin's methods may be named with whole sentences.
  failure: /^\d+\) (\w+(?:\[.*\])?\([\w.$]+\)|\S.*\S\((?:\w+\.)*[A-Z][\w$]*\))$/,
  totals: /^OK \((\d+) tests?\)$|^Tests run: \d+, {2}Failures: /,
  failed: /Failures: (\d+)/g,
  count: ([, passed = 0], report) => void (report.passed += Number(passed)),
});

export const JUNIT_CONSOLE = runnerFor({
  name: 'JUnit Platform',
  failure:
    /^ {2}(?:JUnit (?:Jupiter|Vintage|Platform Suite)|Spock|Kotest|Cucumber|TestNG|ScalaTest|jqwik[^:]*|ArchUnit[^:]*):(\S.*)$/,
  totals: /^\[ +(?:(\d+) tests successful|\d+ (?:tests|containers) failed) +\]$/,
  failed: /(\d+) \w+ failed/g,
  count: ([, passed = 0], report) => void (report.passed += Number(passed)),
});

export function runnerFor({ name, failure, totals, failed, epilogue, count }: Format): TestRunner {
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
          report.failureTotals.push(sumOf(failed, heading.text));
          report.end(heading.number + 1 + body.findLastIndex((line) => epilogue?.test(line) === true));
        }
      }
    },
  };
}
