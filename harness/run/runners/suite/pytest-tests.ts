/** Selects the tests of pytest by their node ids. */
import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { isAtMost, type ListedTest, type TestSelector, type Words } from './test-selector.ts';

/** The value of such an option may name a file without selecting its tests. */
const OPTION_WITH_VALUE =
  /^(?:-[ckmpoW]|--(?:ignore(?:-glob)?|deselect|rootdir|confcutdir|basetemp|config-file|junit-?xml|log-file|cov(?:-config)?|html))$/;

const fileOf = (id: string): string => id.split('::', 1)[0]!;

export function pytestTests(cwd: string): TestSelector {
  const isTarget = (arg: string, at: number, args: Words): boolean =>
    !arg.startsWith('-') &&
    !OPTION_WITH_VALUE.test(args[at - 1] ?? '') &&
    existsSync(resolve(cwd, fileOf(arg)));

  /** An id is relative to pytest's root, which is above the targets or the working directory. */
  function argumentFor(id: string, args: Words): string {
    const path = [cwd, ...args.filter(isTarget).map((target) => resolve(cwd, fileOf(target)))]
      .flatMap(withAncestors)
      .map((root) => join(root, fileOf(id)))
      .find(existsSync);
    return path === undefined ? id : relative(cwd, path) + id.slice(fileOf(id).length);
  }

  return {
    startsSlowly: true,
    async list(args, run) {
      if (args.some((arg) => /^--(?:pyargs|co|collect-?only)?$/.test(arg))) return [];
      const { hasPassed, lines, activity } = await run([...args, '--collect-only', '--verbosity=-1']);
      const isQuiet = isAtMost({ ...activity, threads: 0 });
      const files = new Map<string, ListedTest[]>();
      // Warnings follow the list after an empty line, and name tests too.
      for (const name of hasPassed ? lines.slice(0, lines.indexOf('', 1)) : [])
        if (/^\S[^:]*::/.test(name))
          files.set(fileOf(name), [...(files.get(fileOf(name)) ?? []), { name, isQuiet }]);
      const namesTests = args.filter(isTarget).some((target) => target.includes('::'));
      return [...files].flatMap(([name, parts]) =>
        namesTests || parts.length === 1 ? parts : { name, isQuiet, parts },
      );
    },
    only: (args, name) => [argumentFor(name, args), ...args.filter((arg, at) => !isTarget(arg, at, args))],
    except: (args, names) => [...args, ...names.map((name) => `--deselect=${name}`)],
  };
}

const withAncestors = (path: string): string[] =>
  dirname(path) === path ? [path] : [path, ...withAncestors(dirname(path))];
