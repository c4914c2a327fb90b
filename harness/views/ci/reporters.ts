/** An additional output for results: `--reporter junit=FILE` or `--reporter github`. */
import { dirname } from 'node:path';
import { annotationCommands, stepSummary } from './github.ts';
import { junitXml } from './junit.ts';
import type { TestCase } from './test-case.ts';
import { makeFolder } from '../../../platform/os/make-folder.ts';
import { tryWriting } from '../../store/try-writing.ts';
import { whyNotReplaceable } from '../../store/output-files.ts';
import { appendLines, storeOutput } from '../../store/writer/files.ts';
import { unlessDiskFull } from '../../store/storage-error.ts';

export type Reporter = { readonly kind: 'junit'; readonly file: string } | { readonly kind: 'github' };

/**
 * Checks before the first run that the report files are writable, creating their directories. Returns an error message
 * if not.
 */
export function whyUnwritable(reporters: readonly Reporter[]): string | undefined {
  for (const reporter of reporters) {
    if (reporter.kind !== 'junit') continue;
    try {
      const problem = whyNotReplaceable(reporter.file, 'JUnit report');
      if (problem !== undefined) return `--reporter: ${problem}. Nothing was started`;
      tryWriting(reporter.file);
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      return `--reporter junit=${reporter.file} cannot be written: ${reason}; choose another file. Nothing was started`;
    }
  }
  return undefined;
}

/** Writes every report. GitHub annotations go to `output`. Throws on file system errors. */
export function report(
  reporters: readonly Reporter[],
  cases: readonly TestCase[],
  started: Date,
  output: { printWorkflowCommands(lines: readonly string[]): void },
): void {
  for (const reporter of reporters) {
    if (reporter.kind === 'junit') {
      makeFolder(dirname(reporter.file));
      unlessDiskFull(() => storeOutput(reporter.file, junitXml(cases, started), 'markup'));
      continue;
    }
    output.printWorkflowCommands(annotationCommands(cases));
    // GitHub Actions sets this variable for each step.
    const file = process.env['GITHUB_STEP_SUMMARY'];
    if (file !== undefined && file !== '') appendLines(file, stepSummary(cases), { format: 'text' });
  }
}
