/**
 * Selects the deep test files for a change.
 *
 * A test file *belongs* to a changed file if it is that file, imports or names it, lies in its component or in a folder that
 * contains it, or runs it from outside.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import DEEP_SECONDS from './deep-seconds.json' with { type: 'json' };
import { importDistances, isTest, type Sources } from './imports.ts';
import { TESTED_FROM_OUTSIDE } from './tested-from-outside.ts';

/** The estimate for a file that `deep-seconds.json` does not list. */
const USUAL_SECONDS = 10;
/** The CPU seconds that the gate spends on the files of a change, and on others. No file may take more than the latter. */
const GATE_SECONDS = { ofChanges: 300, ofOthers: 120 };
/** A file that names such a server, and skips tests if something is not installed, may run it in real time. */
const OTHERS_SERVER = /etcd|redis|postgres|mysql|mariadb|docker|podman|compose|sshd|chromium/i;
const MAY_SKIP = /\b(skipIf|runIf|skip)\b/;
/** The step `kept` runs these. */
const OF_RELEASES = /^testing\/installed\/(release|restored)/;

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

/** `tests` are the paths of the deep test files. */
export function selectForChanges(
  tests: readonly string[],
  changes: readonly string[],
  sources: Sources,
): readonly string[] {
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

  return tests.filter(belongs);
}

/**
 * Returns as many files as fit into the gate, however large the change: changed tests first, then those that belong to the change, and
 * then some others. `commit` decides among equals, so a commit always runs the same files, and the next one runs others.
 */
export function selectForGate(
  tests: readonly string[],
  { changes, commit }: { readonly changes: readonly string[]; readonly commit: string },
  sources: Sources,
  secondsOf = deepSecondsOf,
): readonly string[] {
  const mayRunServer = (text: string): boolean => OTHERS_SERVER.test(text) && MAY_SKIP.test(text);
  const rankOf = (test: string): string =>
    Number(!changes.includes(test)) + createHash('sha256').update(`${commit} ${test}`).digest('hex');
  const eligible = tests
    .filter((test) => !OF_RELEASES.test(test) && !mayRunServer(sources.get(test)!))
    .filter((test) => secondsOf(test) <= GATE_SECONDS.ofOthers)
    .sort((a, b) => (rankOf(a) < rankOf(b) ? -1 : 1));

  const take = (files: readonly string[], seconds: number): readonly string[] =>
    files.filter((test) => secondsOf(test) <= seconds && (seconds -= secondsOf(test)) >= 0);
  const ofChanges = take(selectForChanges(eligible, changes, sources), GATE_SECONDS.ofChanges);
  const others = eligible.filter((test) => !ofChanges.includes(test));
  return [...ofChanges, ...take(others, GATE_SECONDS.ofOthers)];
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
