/** A *suite* is a command whose tests can be listed and run one by one. */
import { resolve } from 'node:path';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import type { TestBuild } from '../build/build-tests.ts';
import { programIndex } from '../formats/command-line.ts';
import { CTEST } from '../formats/ctest.ts';
import { NODE_TEST } from '../formats/node-test.ts';
import { PYTEST } from '../formats/pytest.ts';
import { runnerOf } from '../runners.ts';
import { builtTests, dependsOnVerbosity } from './built-suite.ts';
import { CTEST_TESTS } from './ctest-tests.ts';
import { junitSuite } from './junit-tests.ts';
import { nodeTests } from './node-tests.ts';
import { pytestTests } from './pytest-tests.ts';
import { selectorOfProgram } from './test-programs.ts';
import type { ListedTest, RunListing, TestSelector, Words } from './test-selector.ts';

/** The tests of one run, as `--only` and `--skip` give them. Without either, all run. */
export interface Selection {
  readonly only?: string | undefined;
  readonly skip?: readonly string[] | undefined;
  /** Whether Go tests run as the user's command runs them, without the `-v` that shows their results. */
  readonly quiet?: true | undefined;
}

export interface Suite {
  /** The command up to the arguments of its runner. */
  readonly head: Words;
  readonly args: Words;
  readonly selector: TestSelector;
  /** Returns the selector for `quiet`, if the tests may behave differently with it. */
  quietSelector?(): TestSelector | undefined;
}

export function builtSuite(build: TestBuild, cwd: string): Suite | undefined {
  const hasTests = build.programs.every(({ kind }) => kind !== undefined);
  if (!hasTests) return undefined;
  return {
    head: build.argv,
    args: [],
    selector: builtTests(build, cwd),
    quietSelector: () => (dependsOnVerbosity(build, cwd) ? builtTests(build, cwd, true) : undefined),
  };
}

/** Returns undefined if the command does not start a known runner or test program directly. */
export function suiteOf(argv: Words, cwd: string): Suite | undefined {
  const index = programIndex(argv);
  const runner = runnerOf(argv);
  const program = argv[index] ?? '';
  const junit = junitSuite(argv, index);
  if (junit !== undefined) return junit;
  const selectors = new Map([
    [CTEST, CTEST_TESTS],
    [PYTEST, pytestTests(cwd)],
    [NODE_TEST, nodeTests(program, cwd)],
  ]);
  const selector = runner
    ? selectors.get(runner)
    : program.includes('/')
      ? selectorOfProgram(resolve(cwd, program))
      : undefined;
  return selector && { head: argv.slice(0, index + 1), args: argv.slice(index + 1), selector };
}

export async function listTests(
  { head, args, selector }: Suite,
  run: RunListing,
): Promise<readonly ListedTest[]> {
  const tests = await selector.list(args, (words) => run([...head, ...words]));
  return [...new Map(tests.map((test) => [test.name, test])).values()];
}

/** Returns the command for a part of the tests. Throws `SetupError` if there is none. */
export function selectTests(suite: Suite | undefined, { only, skip = [], quiet }: Selection): Words {
  if (suite === undefined)
    throw new SetupError(
      '--only and --skip need go test, cargo test, ctest, pytest, node --test, JUnit, or a test program of Go, Rust or GoogleTest',
    );
  const { head, args } = suite;
  const selector = (quiet && suite.quietSelector?.()) ?? suite.selector;
  const selected = only === undefined ? selector.except?.(args, skip) : selector.only(args, only);
  if (selected === undefined)
    throw new SetupError("--skip does not work with this runner; use the runner's own filter");
  const argv = [...head, ...selected];
  return selector.complete?.(argv) ?? argv;
}

/** Returns a phrase such as ` of TestClose`, to follow the word "seed" and its number. */
export function selectionText({ only, skip, quiet }: Selection = {}): string {
  if (quiet) return ' without -v';
  return only !== undefined ? ` of ${only}` : skip === undefined ? '' : ` without ${skip.join(', ')}`;
}
