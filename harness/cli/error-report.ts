/** Writes the JUnit report of a command that ends with an error before it has one. A CI server would show none, or an old one. */
import { statSync } from 'node:fs';
import { report, whyUnwritable, type Reporter } from '../views/ci/reporters.ts';
import { testCaseForError } from '../views/ci/test-case.ts';
import { stderr } from './output.ts';

/** Call before the command runs, and call the result if it has failed. */
export function prepareErrorReport(
  command: string,
  reporters: readonly Reporter[],
): (problem: string) => void {
  const started = new Date();
  const files = reporters.filter((reporter) => reporter.kind === 'junit');
  const before = files.map(({ file }) => changeTimeOf(file));
  return (problem) => {
    const unwritten = files.filter(({ file }, index) => changeTimeOf(file) === before[index]);
    if (whyUnwritable(unwritten) === undefined)
      report(unwritten, [testCaseForError(command, problem)], started, stderr);
  };
}

function changeTimeOf(file: string): number | undefined {
  try {
    const { size, mtimeMs } = statSync(file);
    return size === 0 ? undefined : mtimeMs;
  } catch {
    return undefined;
  }
}
