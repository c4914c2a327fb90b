/**
 * Prints only the failures of a run of many files, and ends with what was left out and the line `N passed, N failed`.
 * With `REQUIRE_TOOLS`, a test that skips itself fails the run, unless `optional-tests.json` lists its file or the start of `FILE > NAME`.
 */
import type { SerializedError } from 'vitest';
import { DefaultReporter, type TestCase, type TestModule, type TestRunEndReason } from 'vitest/node';
import { readSources, isTest } from './imports.ts';
import OPTIONAL_TESTS from './optional-tests.json' with { type: 'json' };
import { currentSuite, FEW_FILES, isInSuite, suitesOf } from './suites.ts';

export default class QuietReporter extends DefaultReporter {
  #isListing = true;

  override onTestRunStart(files: Parameters<DefaultReporter['onTestRunStart']>[0]): void {
    // The deep run takes long, so its lines are the only sign of progress in a log.
    this.#isListing = files.length <= FEW_FILES || currentSuite() === 'deep';
    super.onTestRunStart(files);
  }

  protected override printTestModule(module: TestModule): void {
    if (this.#isListing || module.state() === 'failed') super.printTestModule(module);
  }

  /** Vitest's own summary would count the tests of the other suite as skipped. */
  override reportTestSummary(): void {}

  override onTestRunEnd(
    modules: readonly TestModule[],
    errors: readonly SerializedError[],
    reason: TestRunEndReason,
  ): void {
    super.onTestRunEnd(modules, errors, reason);

    const tests = modules.flatMap((module) => [...module.children.allTests()]);
    const own = tests.filter(({ tags }) => isInSuite(tags));
    const inState = (state: string): TestCase[] => own.filter((test) => test.result().state === state);
    const skipped = this.ctx.config.testNamePattern === undefined ? inState('skipped') : [];
    const missed = this.#reportSkipped(skipped);
    if (currentSuite() === 'quick') this.#reportDeepTests(tests.length > own.length);

    // A file that failed to load has no tests, and counts as one failure.
    const unloaded = modules.filter((module) => module.errors().length > 0);
    const failed = inState('failed').length + unloaded.length + errors.length + missed;
    const passed = inState('passed').length;
    if (modules.length > 0 && passed + failed + skipped.length === 0 && reason === 'passed')
      this.#reportEmptyRun();

    const skippedText = skipped.length > missed ? `, ${skipped.length - missed} skipped` : '';
    this.log(`${passed} passed, ${failed} failed${skippedText}`);
    if (missed > 0) process.exitCode = 1;
  }

  #reportEmptyRun(): void {
    const { testNamePattern, passWithNoTests, watch } = this.ctx.config;
    const matching = testNamePattern === undefined ? '' : ` that matches ${testNamePattern}`;
    this.log(`No test ran: these files have no ${currentSuite()} test${matching}.`);
    if (!passWithNoTests && !watch) process.exitCode = 1;
  }

  /** Returns the number of skipped tests that count as failures. */
  #reportSkipped(skipped: readonly TestCase[]): number {
    const fileOf = (test: TestCase): string => test.module.relativeModuleId;
    if (process.env['REQUIRE_TOOLS'] === undefined) {
      const files = [...new Set(skipped.map(fileOf))];
      if (files.length > 0)
        this.log(
          `Skipped, usually because this machine lacks a tool or a privilege: tests in ${files.join(', ')}`,
        );
      return 0;
    }

    const names = skipped.map((test) => `${fileOf(test)} > ${test.fullName}`);
    const reasonFor = (name: string): string | undefined =>
      Object.entries(OPTIONAL_TESTS).find(([start]) => name.startsWith(start))?.[1];
    for (const name of names) {
      const reason = reasonFor(name);
      this.log(
        reason ? `Skipped: ${name}: ${reason}` : `FAIL ${name}: skipped, although no tool may be missing`,
      );
    }
    return names.filter((name) => reasonFor(name) === undefined).length;
  }

  #reportDeepTests(areSomeLeftOut: boolean): void {
    if (this.#isListing) {
      if (areSomeLeftOut)
        this.log('Left out: the slow tests of these files. Run them with: npm run test:deep -- FILE');
      return;
    }

    const files = [...readSources(isTest).values()].filter((text) => suitesOf(text).includes('deep'));
    this.log(`Left out: the slow tests in ${files.length} files.`);
    this.log('  npm run test:changed   runs those that belong to your changes');
    this.log('  npm run test:deep      runs all of them, in an hour or more');
  }
}
