/** Finds the line of the project at which the finding of a test is annotated. */
import { relative } from 'node:path';
import type { FailureGroup } from '../../campaign/report/failures.ts';
import type { ProjectFiles } from '../../run/runners/project-files.ts';
import type { TestCase } from './test-case.ts';

const PLACE = /([^\s():]+\.\w+):(\d+)/g;

/** Prefers a line of the proven cause to that of the failure. GitHub expects paths from the root of the repository. */
export function sourceOfFinding(
  { cause = '', place = '', summary }: FailureGroup,
  project: ProjectFiles,
): NonNullable<TestCase['source']> | null {
  const root = process.env['GITHUB_WORKSPACE'] || project.cwd;
  for (const [, name, line] of [
    ...cause.matchAll(PLACE),
    ...place.matchAll(/^(.+):(\d+)$/g),
    ...summary.matchAll(PLACE),
  ]) {
    const path = project.find(name!);
    if (path !== undefined && !relative(root, path).startsWith('../'))
      return { file: relative(root, path), line: Number(line) };
  }
  return null;
}
