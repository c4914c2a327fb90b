/** Tells the failures in the output of a Go test from its log, by the sources of its package. */
import { GoTestLog } from '../runners/formats/go-test-log.ts';
import { ProjectFiles } from '../runners/project-files.ts';
import { Sources } from '../runners/sources.ts';
import type { Failure } from './failure.ts';
import { classifyMessage } from '../runners/formats/go-messages.ts';
import type { GoFinding } from './engine.ts';

const sourcesByFolder = new Map<string, Sources>();

/** Returns the messages that a call such as `t.Errorf` has certainly printed. `folder` is that of the package. */
export function reportedFailures(
  output: string,
  folder: string,
): readonly (Failure & { readonly test: string })[] {
  const log = new GoTestLog();
  for (const [index, line] of output.split('\n').entries()) log.push(line.trimEnd(), index + 1);
  return log
    .failures('', sourcesOf(folder))
    .flatMap(({ test, message, places: [place], isUncertain }) =>
      isUncertain === false && place !== undefined
        ? { test, message, place: `${place.file}:${place.line}` }
        : [],
    );
}

export function isLogMessage({ test, summary, place = '' }: GoFinding, folder: string): boolean {
  const [file, line] = place.split(':');
  const places = [{ file: file!, line: Number(line) }];
  return (
    line !== undefined && classifyMessage({ test, message: summary, places }, sourcesOf(folder)) === 'log'
  );
}

/** Returns a hash of the row that has failed, if `place` runs for each row of a table. */
export function rowOfFailure(
  { test, message, place }: { readonly test: string; readonly message: string; readonly place: string },
  folder: string,
): string | undefined {
  const [file, line] = place.split(':');
  return sourcesOf(folder).locate({ test, message, places: [{ file: file!, line: Number(line) }] })?.row;
}

function sourcesOf(folder: string): Sources {
  return sourcesByFolder.getOrInsertComputed(folder, () => new Sources({}, new ProjectFiles(folder)));
}
