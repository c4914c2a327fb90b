/**
 * Gradle skips tests whose inputs have not changed, and prints nothing about those that pass. An init script therefore makes
 * it run them, and list each in the report file.
 */
import type { TestRunner } from '../runner.ts';
import { programIndex, programName, withFile, withOptions } from './command-line.ts';
import { runnerFor } from './jvm.ts';

/** The system property with which the init script selects a test, in the syntax of `--tests`. */
export const ONLY_PROPERTY = 'faultline.only';
const TEST_TASK = /^(?:[^-].*:|:)?(?:test|check|(?!clean|compile)[a-z]\w*Test)$/;
const SKIPPED_TASK = /^> Task \S*:test (?:UP-TO-DATE|FROM-CACHE)$/;
const EXECUTED_TASK = /^> Task \S*:(?:test|(?!clean)\w+Test)$/;

const initScript = (file: string): string => String.raw`
class FaultlineReport implements TestListener {
  void beforeSuite(TestDescriptor suite) {}
  void afterSuite(TestDescriptor suite, TestResult result) {}
  void beforeTest(TestDescriptor test) {}
  void afterTest(TestDescriptor test, TestResult result) {
    new File('${file}').append("$result.resultType $test.className $test.name\n", 'UTF-8')
  }
}
def only = startParameter.systemPropertiesArgs['${ONLY_PROPERTY}']
new File('${file}').append('\n')
allprojects {
  tasks.withType(Test) {
    outputs.upToDateWhen { false }
    outputs.cacheIf { false }
    addTestListener(new FaultlineReport())
    if (only) doFirst { task ->
      task.filter.setIncludePatterns(only)
      task.filter.failOnNoMatchingTests = false
    }
  }
}`;

/** Returns the tests in a report file that were not skipped. */
export function reportedTests(report: string): { readonly type: string; readonly name: string }[] {
  return Array.from(report.matchAll(/^(?:SUCCESS|FAILURE) (\S+) (.*)$/gm), ([, type, name]) => ({
    type: type!,
    name: name!,
  }));
}

export const hasInitScript = (argv: readonly string[]): boolean =>
  argv.some((word) => word.includes('class FaultlineReport'));

const OUTPUT = runnerFor({
  name: 'Gradle',
  failure: /^([\w.$]+ > .+) FAILED$/,
  totals: /^\d+ tests? completed, .*/,
  failed: /(\d+) failed/g,
  epilogue: /^BUILD FAILED/,
});

export const GRADLE: TestRunner = {
  ...OUTPUT,
  hasModules: true,
  closingError:
    /^(?:> )?Process 'Gradle Test Executor \d+' finished with non-zero exit value|^Execution failed for task '(?!.*[Tt]est')/,
  earlyEnd: /^(?:> )?Process 'Gradle Test Executor \d+' finished with non-zero exit value/,
  sign: new RegExp(`${OUTPUT.sign.source}|${SKIPPED_TASK.source}`),
  matches: (argv) =>
    hasInitScript(argv) ||
    (/^gradlew?$/.test(programName(argv)) &&
      argv.some(
        (arg, at) =>
          at > programIndex(argv) && TEST_TASK.test(arg) && !/^(?:-x|--exclude-task)$/.test(argv[at - 1]!),
      )),
  withReportFile(argv, file) {
    const script = `${file}.gradle`;
    return withFile(withOptions(argv, '--init-script', script), script, initScript(file));
  },
  read(output, report) {
    function* withTasksCounted(): typeof output.lines {
      for (const line of output.lines) {
        if (SKIPPED_TASK.test(line.text))
          report.notes.add('Gradle reused earlier results instead of running tests; give it test --rerun.');
        else if (output.reportFile === undefined && EXECUTED_TASK.test(line.text)) report.passed++;
        yield line;
      }
    }
    OUTPUT.read({ ...output, lines: withTasksCounted() }, report);
    report.passed += output.reportFile?.match(/^SUCCESS /gm)?.length ?? 0;
    report.skipped += output.reportFile?.match(/^SKIPPED /gm)?.length ?? 0;
  },
};
