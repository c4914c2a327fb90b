/** The interface for listing the tests of a runner, and for making it run only some of them. */
import type { TracerSummary } from '../../../../tracer/index.ts';
import { escapeRegExp } from '../../../../platform/text/escape.ts';

export type Activity = NonNullable<TracerSummary['activity']>;
export type Words = readonly string[];

export interface ListedTest {
  readonly name: string;
  /** Returns whether a run of this test alone has started no thread and waited for no event, apart from its runner. */
  isQuiet(activity: Activity): boolean;
  /** Set for a file of tests. A runner that starts slowly runs its tests one by one only if the file is not quiet. */
  readonly parts?: readonly ListedTest[];
  /** Set for a test with parameters. The search keeps them together, because their names may differ between seeds. */
  readonly cases?: readonly ListedTest[];
  /** Set for a class whose tests cannot be selected, so that one that ends the runner keeps the others from running. */
  readonly isIndivisible?: true;
  /** The name under which the runner reports the test's result, if it differs. */
  readonly reportedAs?: string;
}

export interface Listing {
  readonly hasPassed: boolean;
  /** False if the run was ended before it exited. */
  readonly hasExited: boolean;
  readonly lines: readonly string[];
  /** What the run wrote to `TEST_REPORT_FILE`. */
  readonly report: string;
  readonly activity: Activity;
}

/** Runs under the tracer, so that listing changes no file and cannot hang. */
export type RunListing = (words: Words) => Promise<Listing>;

/** Each function takes the arguments that the user has given the runner, and keeps to the tests that they select. */
export interface TestSelector {
  /** Set for an interpreter, whose start costs far more than most tests. */
  readonly startsSlowly?: true;
  /** The CPU time that the runner may need before its first test, in ms, if that exceeds a few seconds. */
  readonly startMs?: number;
  /** Returns no tests if they cannot be told apart. */
  list(args: Words, run: RunListing): Promise<readonly ListedTest[]>;
  only(args: Words, name: string): Words;
  /** Absent if the runner cannot leave out a test. */
  readonly except?: ((args: Words, names: Words) => Words) | undefined;
  /** Adds to a whole command what the arguments from `only` or `except` need. */
  complete?(argv: Words): Words;
}

/** Returns a regular expression for exactly these names, in the syntax that Go, CMake and JavaScript share. */
export const exactPattern = (names: Words): string =>
  names.map((name) => `^${escapeRegExp(name)}$`).join('|');

/** Removes an option that is written as `NAME=VALUE` or `NAME VALUE`, and returns its last value. */
export function takeOption(args: Words, name: RegExp): { value: string | undefined; rest: Words } {
  const rest: string[] = [];
  let value: string | undefined;
  for (let at = 0; at < args.length; at++) {
    const [option = '', attached] = args[at]!.split(/=(.*)/s);
    if (name.test(option)) value = attached ?? args[++at];
    else rest.push(args[at]!);
  }
  return { value, rest };
}

/** Returns a test for the activity of a run, given what the runner causes itself. */
export const isAtMost =
  (own: Activity) =>
  (activity: Activity): boolean =>
    activity.threads <= own.threads && activity.processes <= own.processes && activity.waits <= own.waits;

export const membersOf = ({ parts, cases }: ListedTest): readonly ListedTest[] => parts ?? cases ?? [];

export const withMembers = (test: ListedTest): readonly ListedTest[] => [
  test,
  ...membersOf(test).flatMap(withMembers),
];

/** Returns the test with this name, or else the tests of the program, file or class that has it. */
export function testsNamed(name: string, tests: readonly ListedTest[]): readonly ListedTest[] {
  const exact = tests.flatMap(withMembers).find((test) => test.name === name);
  const within = (test: ListedTest): readonly ListedTest[] =>
    [':', '#'].some((separator) => test.name.startsWith(name + separator))
      ? [test]
      : membersOf(test).flatMap(within);
  return exact === undefined ? tests.flatMap(within) : [exact];
}
