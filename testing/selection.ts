/**
 * Selects the deep test files for a change.
 *
 * A test file *belongs* to a changed file if it is that file, imports or names it, lies in its component or in a folder that
 * contains it, or runs it from outside. A small change also gets the *nearby* files, which reach it through further imports.
 */
import { execFileSync } from 'node:child_process';
import { posix } from 'node:path';
import DEEP_SECONDS from './deep-seconds.json' with { type: 'json' };
import { importDistances, isTest, type Sources } from './imports.ts';
import { TESTED_FROM_OUTSIDE } from './tested-from-outside.ts';

/** The estimate for a file that `deep-seconds.json` does not list. */
const USUAL_SECONDS = 5;
/** Nearby files are added while the selection is estimated at less than this. */
const NEARBY_SECONDS = 600;
/** The same limit for the files of earlier commits. Without it, a change to most folders would exceed CI's 90 minutes. */
const EARLIER_SECONDS = 2700;

export function deepSecondsOf(path: string): number {
  return (DEEP_SECONDS as Readonly<Record<string, number>>)[path] ?? USUAL_SECONDS;
}

/** A change anywhere in a component selects all its tests. The components are the tracer, the views, and each system, checker and host. */
const COMPONENT_PATTERN =
  /^(tracer|harness\/views)\/|^(systems\/(programs\/)?|checkers\/|harness\/hosts\/((javascript|programs)\/)?)[^/]+\//;

function liesBeside(test: string, changed: string): boolean {
  const component = COMPONENT_PATTERN.exec(changed)?.[0];
  return (
    (component !== undefined && test.startsWith(component)) || changed.startsWith(`${posix.dirname(test)}/`)
  );
}

/** Returns how far each test is from the changes: 0 if it belongs to them, or else the number of imports between them. */
function distancesFrom(
  changes: readonly string[],
  tests: readonly string[],
  sources: Sources,
): Map<string, number> {
  const code = changes.filter((path) => !isTest(path) && !/\.(md|png|svg)$/.test(path));
  const imports = importDistances(code, sources);
  const outside = TESTED_FROM_OUTSIDE.filter((row) =>
    row.sources.some((start) => code.some((changed) => changed.startsWith(start))),
  ).flatMap((row) => row.tests);
  const pages = changes.filter((path) => path.startsWith('docs/'));
  const belongs = (test: string): boolean =>
    changes.includes(test) ||
    imports.get(test) === 1 ||
    code.some((changed) => liesBeside(test, changed)) ||
    outside.some((start) => test.startsWith(start)) ||
    pages.some((page) => sources.get(test)!.includes(posix.basename(page)));

  return new Map(tests.map((test) => [test, belongs(test) ? 0 : (imports.get(test) ?? Infinity)]));
}

export interface Selection {
  readonly belonging: readonly string[];
  readonly nearby: readonly string[];
  /** The files that belong to the earlier changes, but did not fit. */
  readonly leftOut: readonly string[];
}

/** `tests` are the paths of the deep test files. `earlier` are files of commits that CI may not have seen. */
export function selectForChanges(
  tests: readonly string[],
  { changes, earlier = [] }: { readonly changes: readonly string[]; readonly earlier?: readonly string[] },
  sources: Sources,
  secondsOf = deepSecondsOf,
): Selection {
  const own = distancesFrom(changes, tests, sources);
  const distances = distancesFrom([...changes, ...earlier], tests, sources);
  const required = tests.filter((test) => own.get(test) === 0);
  const others = tests
    .filter((test) => own.get(test) !== 0 && distances.get(test) !== Infinity)
    .sort((a, b) => distances.get(a)! - distances.get(b)! || secondsOf(a) - secondsOf(b));
  const ofEarlier = others.filter((test) => distances.get(test) === 0);

  let seconds = required.reduce((sum, test) => sum + secondsOf(test), 0);
  const takeUpTo = (limit: number, files: readonly string[]): string[] =>
    files.filter((test) => (seconds += secondsOf(test)) <= limit);
  const fitting = takeUpTo(EARLIER_SECONDS, ofEarlier);
  const nearby = takeUpTo(NEARBY_SECONDS, others.slice(ofEarlier.length));

  return { belonging: [...required, ...fitting], nearby, leftOut: ofEarlier.slice(fitting.length) };
}

/** Divides the files into `count` shares of about equal duration. */
export function divideIntoShares(tests: readonly string[], count: number): readonly (readonly string[])[] {
  const shares = Array.from({ length: count }, () => ({ seconds: 0, tests: [] as string[] }));
  for (const test of tests.toSorted().sort((a, b) => deepSecondsOf(b) - deepSecondsOf(a))) {
    const shortest = shares.reduce((one, other) => (other.seconds < one.seconds ? other : one));
    shortest.tests.push(test);
    shortest.seconds += deepSecondsOf(test);
  }
  return shares.map((share) => share.tests);
}

/** Lists the files that differ from the commit at which `HEAD` left `since`, including uncommitted ones. */
export function readChanges(root: string, since: string): readonly string[] {
  const git = (...args: string[]): string[] =>
    execFileSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 28 })
      .split('\n')
      .filter(Boolean);
  return [
    ...git('diff', '--name-only', '--no-renames', '--merge-base', since),
    ...git('ls-files', '--others', '--exclude-standard'),
  ];
}
