/**
 * Selects the deep tests that belong to recent changes, within a budget of time.
 *
 * A test file belongs to a changed file if it is that file, imports it, lies in its folder or a neighboring one, or tests it
 * from outside. If these take too long, the tests of the last commit come first, then the closer ones, then the faster ones.
 */
import { execFileSync } from 'node:child_process';
import { posix } from 'node:path';

export interface DeepFile {
  readonly path: string;
  readonly seconds: number;
  /** The paths of the repository's files that it imports directly. */
  readonly imports: readonly string[];
}

/** Lists of changed paths, the most recent first. */
export type Changes = readonly (readonly string[])[];

/** Folders of source, and the tests that run them through a command or a host instead of importing them. */
const TESTED_FROM_OUTSIDE: readonly (readonly [source: RegExp, tests: RegExp])[] = [
  [/^harness\/campaign\//, /^harness\/cli\/search\//],
  [/^(harness\/run\/(command|runners)|tracer\/(view|probes))\//, /^harness\/cli\/search\/exec\//],
  [/^harness\/run\/go\//, /^harness\/cli\/search\/go-test\//],
  [/^harness\/run\/plan\//, /^harness\/cli\/(run\/|[^/]+$)/],
  [/^harness\/(diagnose|store)\//, /^harness\/(cli\/diagnose|diagnose\/recording)\//],
  [/^harness\/views\//, /^harness\/cli\/examine\//],
  [/^(harness\/plan\/starters|templates)\//, /^harness\/cli\/setup\//],
  [/^(nemesis|harness\/hosts|platform\/(os|sandbox|disk))\//, /^harness\/hosts\/probe\//],
  [/^platform\/disk\//, /^harness\/run\/crash\//],
  [/^tracer\/probes\/(order|holds)\//, /^harness\/diagnose\/cause\//],
  [/^tracer\/(kernel|schedule|world|arch)\//, /^tracer\/(calls|client)\//],
  [/^checkers\//, /^harness\/judge\//],
  [/^(build\/|package\.json$|harness\/assert\/)/, /^testing\/installed\//],
];

/** Returns how far a test is from a changed file: 0 is the closest, and Infinity means that they are unrelated. */
function distance({ path, imports }: DeepFile, changed: string): number {
  if (path === changed) return 0;
  if (/\.(md|png|svg|test\.tsx?)$/.test(changed)) return Infinity;
  const folder = posix.dirname(changed);
  const testFolder = posix.dirname(path);
  if (imports.includes(changed) || testFolder === folder) return 1;
  if (TESTED_FROM_OUTSIDE.some(([source, tests]) => source.test(changed) && tests.test(path))) return 2;
  return folder.startsWith(`${testFolder}/`) || posix.dirname(testFolder) === folder ? 2 : Infinity;
}

/** Two workers run the files. The factor is below 2 because the durations are estimates. */
const WORK_PER_SECOND = 1.5;

/** Divides the files that belong to the changes into those that fit into `seconds` of wall time, and the others. */
export function selectForChanges<File extends DeepFile>(
  files: readonly File[],
  changes: Changes,
  seconds: number,
): { readonly selected: readonly File[]; readonly leftOut: readonly File[] } {
  const related = new Set(
    changes.flatMap((paths) =>
      files
        .map((file) => ({ file, distance: Math.min(...paths.map((changed) => distance(file, changed))) }))
        .filter((entry) => entry.distance < Infinity)
        .sort((a, b) => a.distance - b.distance || a.file.seconds - b.file.seconds)
        .map(({ file }) => file),
    ),
  );
  const selected: File[] = [];
  const leftOut: File[] = [];
  let work = 0;
  for (const file of related) {
    const fits = file.seconds <= seconds && work + file.seconds <= seconds * WORK_PER_SECOND;
    (fits ? selected : leftOut).push(file);
    if (fits) work += file.seconds;
  }
  return { selected, leftOut };
}

const DAY_SECONDS = 86_400;

/** CI may see only the last of several commits, so the day before that commit counts too. */
export function readChanges(root: string): Changes {
  const git = (...args: string[]): string[] =>
    execFileSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 28 })
      .split('\n')
      .filter(Boolean);
  const changedBy = (commits: string): string[] => [
    ...new Set(git('log', commits, '--name-only', '--format=')),
  ];
  const lastTime = Number(git('log', '-1', '--format=%ct')[0]);
  return [
    [...git('diff', '--name-only', 'HEAD'), ...git('ls-files', '--others', '--exclude-standard')],
    changedBy('-1'),
    changedBy(`--since=@${lastTime - DAY_SECONDS}`),
  ];
}
