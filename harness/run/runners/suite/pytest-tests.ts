/** Selects the tests of pytest by their node ids. */
import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { isAtMost, type ListedTest, type TestSelector, type Words } from './test-selector.ts';
import { TRACER_FOLDER } from '../../../../tracer/index.ts';
import { withFile } from '../formats/command-line.ts';
import { dottedName } from '../formats/pytest.ts';

/** The value of such an option may name a file without selecting its tests. */
const OPTION_WITH_VALUE =
  /^(?:-[ckmpoW]|--(?:ignore(?:-glob)?|deselect|rootdir|confcutdir|basetemp|config-file|junit-?xml|log-file|cov(?:-config)?|html))$/;

const PLUGIN_NAME = 'faultline_selection';
/** `--deselect` takes a prefix of an id, and an argument cannot have brackets in its path. These options take exact ids. */
const PLUGIN = `
def pytest_addoption(parser):
    parser.addoption("--faultline-only", action="append", default=[])
    parser.addoption("--faultline-skip", action="append", default=[])

def is_named(item, names):
    return any(item.nodeid == name or item.nodeid.startswith((name + "::", name + "[", name.rstrip("/") + "/")) for name in names)

def pytest_collection_modifyitems(config, items):
    only, skip = config.option.faultline_only, config.option.faultline_skip
    omitted = {item for item in items if is_named(item, skip) or (only and not is_named(item, only))}
    config.hook.pytest_deselected(items=list(omitted))
    items[:] = [item for item in items if item not in omitted]
`;

const functionOf = (id: string): string => id.replace(/(::[^[]*)\[.*/, '$1');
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
      // Warnings follow the list after an empty line, and name tests too.
      const cases = (hasPassed ? lines.slice(0, lines.indexOf('', 1)) : [])
        .filter((name) => /^\S[^:]*::/.test(name))
        .map((name): ListedTest => ({ name, isQuiet, reportedAs: dottedName(name) }));
      const targets = args.filter(isTarget);
      if (targets.some((target) => functionOf(target) !== target)) return cases;
      const functions = grouped(cases, functionOf).map(([name, own]) =>
        own[0]!.name === name ? own[0]! : { name, isQuiet, cases: own },
      );
      const namesTests = targets.some((target) => target.includes('::'));
      return grouped(functions, fileOf).flatMap(([name, parts]) =>
        namesTests || parts.length === 1 ? parts : { name, isQuiet, parts },
      );
    },
    only: (args, name) =>
      fileOf(name).includes('[')
        ? ['-p', PLUGIN_NAME, `--faultline-only=${name}`, ...args]
        : [argumentFor(name, args), ...args.filter((arg, at) => !isTarget(arg, at, args))],
    except: (args, names) => ['-p', PLUGIN_NAME, ...names.map((name) => `--faultline-skip=${name}`), ...args],
    complete: (argv) =>
      argv.includes(PLUGIN_NAME)
        ? withFile(
            argv,
            join(TRACER_FOLDER, `${PLUGIN_NAME}.py`),
            PLUGIN,
            'PYTHONPATH="${PYTHONPATH:+$PYTHONPATH:}${0%/*}"',
          )
        : argv,
  };
}

function grouped(tests: readonly ListedTest[], keyOf: (id: string) => string): [string, ListedTest[]][] {
  const groups = new Map<string, ListedTest[]>(tests.map(({ name }) => [keyOf(name), []]));
  for (const test of tests) groups.get(keyOf(test.name))!.push(test);
  return [...groups];
}

const withAncestors = (path: string): string[] =>
  dirname(path) === path ? [path] : [path, ...withAncestors(dirname(path))];
