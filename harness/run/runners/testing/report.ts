import { linesOf } from '../formats/blocks.ts';
import { TestReport, type TestRunner } from '../runner.ts';
import { Sources } from '../sources.ts';

/** Returns what one runner reads from an output, without a project. */
export function reportFrom(runner: TestRunner, output: string, reportFile?: string): TestReport {
  const report = new TestReport(runner);
  runner.read({ lines: linesOf(output), reportFile, sources: new Sources({}) }, report);
  return report;
}
