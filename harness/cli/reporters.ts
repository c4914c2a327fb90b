/** Where reports of a command's runs go, beside the terminal: `--reporter junit=FILE`, `--reporter github`. */
import { appendFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { annotations, stepSummary } from '../report/github.ts';
import { junitXml } from '../report/junit.ts';
import type { ReportedRun } from '../report/outcome.ts';
import { makeFolder } from '../store/make-folder.ts';
import { tryWriting } from '../store/try-writing.ts';
import type { Output } from './output.ts';

export type Reporter = { readonly kind: 'junit'; readonly file: string } | { readonly kind: 'github' };

/** Why a report could not be written once the runs are over, tried before the first; makes the folders. */
export function whyUnwritable(reporters: readonly Reporter[]): string | undefined {
  for (const reporter of reporters) {
    if (reporter.kind !== 'junit') continue;
    try {
      tryWriting(reporter.file);
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error);
      return `--reporter junit=${reporter.file} can't be written: ${why}; choose another file. Nothing was started`;
    }
  }
  return undefined;
}

/** `out`: the job's output, where GitHub reads annotations. Throws what the file system throws. */
export function report(
  reporters: readonly Reporter[],
  runs: readonly ReportedRun[],
  started: Date,
  out: Output,
): void {
  for (const reporter of reporters) {
    if (reporter.kind === 'junit') {
      makeFolder(dirname(reporter.file));
      writeFileSync(reporter.file, junitXml(runs, started));
      continue;
    }
    out.commands(annotations(runs));
    // Set by GitHub for each step; elsewhere there is no summary to write.
    const file = process.env['GITHUB_STEP_SUMMARY'];
    if (file !== undefined && file !== '') appendFileSync(file, stepSummary(runs));
  }
}
