/**
 * Selects the deep test files for a change.
 *
 * A test file *belongs* to a changed file if it is that file, imports it, lies in its folder, or runs its folder from
 * outside. All of these run. A small change also gets the *nearby* files: those that belong to earlier commits, and
 * then those that reach a changed file through further imports.
 */
import { execFileSync } from 'node:child_process';
import { posix } from 'node:path';
import DEEP_SECONDS from './deep-seconds.json' with { type: 'json' };
import { importDistances, isTest, type Sources } from './imports.ts';

/** The estimate for a file that `deep-seconds.json` does not list. */
const USUAL_SECONDS = 5;
/** Nearby files are added while the selection is estimated at less than this. */
const NEARBY_SECONDS = 600;

/** Folders of source, and the tests that run them through a command or a host instead of importing them. */
const TESTED_FROM_OUTSIDE: readonly (readonly [source: RegExp, tests: RegExp])[] = [
  [/^harness\/campaign\/(?!tests\/|runs\/)/, /^harness\/cli\/search\/([^/]+$|explore\/)/],
  [/^harness\/(campaign\/(tests|runs)|run\/(command|runners))\//, /^harness\/cli\/search\/exec\//],
  [/^tracer\/(view|probes|tools)\//, /^harness\/cli\/search\/exec\//],
  [/^harness\/run\/go\//, /^harness\/cli\/search\/go-test\//],
  [/^harness\/run\/plan\//, /^harness\/cli\/(run\/run\/|[^/]+$)/],
  [/^harness\/(diagnose|store)\//, /^harness\/(cli\/diagnose|diagnose\/recording)\//],
  [/^harness\/views\//, /^harness\/(views|cli\/examine)\//],
  [/^(harness\/plan\/starters|templates)\//, /^harness\/cli\/setup\/init\//],
  [/^(nemesis|harness\/hosts|platform\/(os|sandbox|disk))\//, /^harness\/hosts\/probe\//],
  [/^platform\/disk\//, /^harness\/run\/crash\//],
  [/^tracer\/probes\/(order|holds)\//, /^harness\/diagnose\/cause\//],
  [/^tracer\/(kernel|schedule|world|arch|calls|main)\//, /^tracer\/(calls|client)\//],
  [/^checkers\//, /^harness\/judge\//],
  [/^plans\//, /^(systems\/.*seeded-bugs|harness\/cli\/scenes|harness\/plan\/catalogue\/)/],
  [/^(build\/|package\.json$|harness\/assert\/)/, /^testing\/installed\//],
];

export function deepSecondsOf(path: string): number {
  return (DEEP_SECONDS as Readonly<Record<string, number>>)[path] ?? USUAL_SECONDS;
}

/** A component is tested as a whole: a system, a checker, or a host. */
const COMPONENT_PATTERN =
  /^(systems\/(programs\/)?|checkers\/|harness\/hosts\/((javascript|programs)\/)?)[^/]+\//;

function liesBeside(test: string, changed: string): boolean {
  const component = COMPONENT_PATTERN.exec(changed)?.[0];
  if (component !== undefined && test.startsWith(component)) return true;
  const folder = posix.dirname(changed).replace(/\/(fixtures|testing|__snapshots__)(\/.*)?$/, '');
  return posix.dirname(test) === folder;
}

/** Returns how far each test is from the changes: 0 if it belongs to them, or else the number of imports between them. */
function distancesFrom(
  changes: readonly string[],
  tests: readonly string[],
  sources: Sources,
): Map<string, number> {
  const code = changes.filter((path) => !isTest(path) && !/\.(md|png|svg)$/.test(path));
  const imports = importDistances(code, sources);
  const runsFromOutside = (test: string, changed: string): boolean =>
    TESTED_FROM_OUTSIDE.some(([source, outside]) => source.test(changed) && outside.test(test));
  const belongs = (test: string): boolean =>
    changes.includes(test) ||
    imports.get(test) === 1 ||
    code.some((changed) => liesBeside(test, changed) || runsFromOutside(test, changed));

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
  const belonging = tests.filter((test) => own.get(test) === 0);

  const distances = distancesFrom([...changes, ...earlier], tests, sources);
  const others = tests
    .filter((test) => own.get(test) !== 0 && distances.get(test) !== Infinity)
    .sort((a, b) => distances.get(a)! - distances.get(b)! || secondsOf(a) - secondsOf(b));
  let seconds = belonging.reduce((sum, test) => sum + secondsOf(test), 0);
  const nearby = others.filter((test) => (seconds += secondsOf(test)) <= NEARBY_SECONDS);

  return {
    belonging,
    nearby,
    leftOut: others.slice(nearby.length).filter((test) => distances.get(test) === 0),
  };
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
