/** The tests of the programs that `go test` or cargo has built. With several programs, a test is named `PROGRAM:TEST`. */
import { relative } from 'node:path';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import type { TestBuild } from '../build/build-tests.ts';
import type { TestProgram } from '../build/build-tool.ts';
import { scriptArguments } from '../build/script.ts';
import { ProjectFiles, readSource } from '../project-files.ts';
import { GO_TESTS, selectorOfProgram } from './test-programs.ts';
import { isAtMost, type ListedTest, type TestSelector, type Words } from './test-selector.ts';

/** The script, the program, and the `poll` with which Rust checks its standard streams. */
const isProgramQuiet = isAtMost({ threads: 0, processes: 2, waits: 1, cpus: 1 });

const READS_VERBOSITY = /\.Verbose\(\)|"-?test\.v"/;

/** Whether Go tests may behave differently because Faultline runs them with `-v`. */
export function dependsOnVerbosity({ programs }: TestBuild, cwd: string): boolean {
  if (programs.every(({ quietArgs }) => quietArgs === undefined)) return false;
  const folders = programs.map((program) => program.cwd).filter((one) => relative(cwd, one).startsWith('..'));
  return [cwd, ...folders].some((folder) =>
    new ProjectFiles(folder)
      .withExtension('.go')
      .some((file) => READS_VERBOSITY.test(readSource(file) ?? '')),
  );
}

/** The selector's arguments are those of the build's script. With `isQuiet`, it selects Go tests without `-v`. */
export function builtTests({ programs }: TestBuild, cwd: string, isQuiet = false): TestSelector {
  const labels = programs.map((program) => labelOf(program, cwd));
  const entries = programs.map((program, index) => {
    const namesakes = labels.slice(0, index).filter((label) => label === labels[index]).length;
    const label = `${labels[index]}${namesakes === 0 ? '' : `#${namesakes + 1}`}`;
    const args = (isQuiet ? program.quietArgs : undefined) ?? program.args;
    return { index, label, args, selector: selectorOf(program) };
  });
  const divisible = entries.filter(({ selector }) => selector !== undefined);
  const prefixOf = (label: string): string => (divisible.length === 1 || label === '.' ? '' : `${label}:`);

  function find(name: string): (typeof entries)[number] & { readonly test?: string } {
    const program = entries.find(({ label }) => label === name);
    if (program !== undefined) return program;
    const owner =
      divisible.find(({ label }) => prefixOf(label) !== '' && name.startsWith(prefixOf(label))) ??
      divisible.find(({ label }) => prefixOf(label) === '');
    if (owner !== undefined) return { ...owner, test: name.slice(prefixOf(owner.label).length) };
    const example = divisible[0] === undefined ? entries[0]!.label : `${divisible[0].label}:${name}`;
    throw new SetupError(
      `there is no test ${name}; a name starts with its package or program, as in ${example}`,
    );
  }

  return {
    async list(_, run) {
      const all: ListedTest[] = [];
      for (const { index, label, args, selector } of entries) {
        const tests =
          (await selector?.list(args, (words) => run(scriptArguments('only', [[index, words]])))) ?? [];
        if (tests.length === 0) all.push({ name: label, isQuiet: isProgramQuiet });
        for (const test of tests)
          all.push({ ...test, name: prefixOf(label) + test.name, reportedAs: `${label}:${test.name}` });
      }
      return all;
    },
    only(_, name) {
      const { index, args, selector, test } = find(name);
      return scriptArguments('only', [[index, test === undefined ? args : selector!.only(args, test)]]);
    },
    except(_, names) {
      const found = names.map(find);
      const changes = entries.flatMap(({ index, args, selector }): [number, Words | undefined][] => {
        const tests = found.filter((one) => one.index === index).map(({ test }) => test);
        if (tests.length === 0) return isQuiet ? [[index, args]] : [];
        return [
          [index, tests.every((test) => test !== undefined) ? selector!.except!(args, tests) : undefined],
        ];
      });
      return scriptArguments('all', changes);
    },
  };
}

function selectorOf({ kind, file, variables }: TestProgram): TestSelector | undefined {
  if (kind === 'go test') return GO_TESTS;
  // A target may have a harness of its own.
  return kind === 'cargo test' ? selectorOfProgram(file, variables) : undefined;
}

/** Cargo ends the name of a program with a hash of the compiler and its settings. */
function labelOf({ kind, name, title = name, cwd }: TestProgram, folder: string): string {
  return kind === 'go test' ? relative(folder, cwd) || '.' : title.replace(/-[\da-f]{16}\b/, '');
}
