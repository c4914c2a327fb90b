/** The known test runners, and what a command gets so that they report enough. */
import { join } from 'node:path';
import { TEST_REPORT_FILE, TRACER_FOLDER } from '../../../tracer/index.ts';
import { BUILT_PROGRAMS } from './formats/built-programs.ts';
import { CARGO } from './formats/cargo.ts';
import { CTEST } from './formats/ctest.ts';
import { GO } from './formats/go.ts';
import { GOOGLETEST } from './formats/googletest.ts';
import { GRADLE } from './formats/gradle.ts';
import { JEST } from './formats/jest.ts';
import { JUNIT, JUNIT_CONSOLE, MAVEN } from './formats/jvm.ts';
import { MAKE } from './formats/make.ts';
import { MOCHA } from './formats/mocha.ts';
import { NEXTEST } from './formats/nextest.ts';
import { NODE_TEST } from './formats/node-test.ts';
import { PYTEST } from './formats/pytest.ts';
import { withRetryListing } from './formats/scripted-retries.ts';
import { UNITTEST } from './formats/unittest.ts';
import { VITEST } from './formats/vitest.ts';
import type { TestRunner } from './runner.ts';
import { EXUNIT } from './formats/exunit.ts';
import { PHPUNIT } from './formats/phpunit.ts';
import { PROVE } from './formats/prove.ts';
import { MINITEST, RSPEC } from './formats/ruby.ts';

export const RUNNERS: readonly TestRunner[] = [
  GO,
  CARGO,
  NEXTEST,
  PYTEST,
  UNITTEST,
  NODE_TEST,
  JEST,
  VITEST,
  MOCHA,
  GOOGLETEST,
  CTEST,
  MAVEN,
  GRADLE,
  JUNIT,
  JUNIT_CONSOLE,
  PROVE,
  MINITEST,
  RSPEC,
  EXUNIT,
  PHPUNIT,
  BUILT_PROGRAMS,
  MAKE,
];

/** Returns the runner that a command starts directly. */
export const runnerOf = (argv: readonly string[]): TestRunner | undefined =>
  RUNNERS.find((runner) => runner.matches?.(argv) === true);

/** Returns a command that also writes its runner's structured report, which the tracer saves in the run's folder. */
export function withTestReport(argv: readonly string[]): readonly string[] {
  const runner = runnerOf(argv);
  const file = join(TRACER_FOLDER, TEST_REPORT_FILE);
  return runner === undefined ? withRetryListing(argv, file) : (runner.withReportFile?.(argv, file) ?? argv);
}
