/** Keeps the JUnit report of a command true if the command has no result. A CI server would show none, or an old one. */
import { readFileSync, statSync } from 'node:fs';
import { report, whyUnwritable, type Reporter } from '../views/ci/reporters.ts';
import { testCaseForError } from '../views/ci/test-case.ts';
import { stderr } from './output.ts';

const UNFINISHED = 'the command has not finished, or was killed';

/** Call before the command runs, and call the result if it has failed. */
export function prepareErrorReport(
  command: string,
  reporters: readonly Reporter[],
): (problem: string) => void {
  const started = new Date();
  const write = (files: readonly Reporter[], problem: string): void => {
    if (whyUnwritable(files) === undefined)
      report(files, [testCaseForError(command, problem)], started, stderr);
  };

  // A killed command cannot write anything, so an earlier report is replaced now.
  const files = reporters.filter((reporter) => reporter.kind === 'junit');
  write(
    files.filter(({ file }) => contentsOf(file).includes('<testsuite')),
    UNFINISHED,
  );

  const before = files.map(({ file }) => contentsOf(file));
  return (problem) =>
    write(
      files.filter(({ file }, index) => contentsOf(file) === before[index]),
      problem,
    );
}

/** Returns no text for a missing file, nor for a device or a pipe, which reading would block. */
function contentsOf(file: string): string {
  try {
    return statSync(file).isFile() ? readFileSync(file, 'utf8') : '';
  } catch {
    return '';
  }
}
