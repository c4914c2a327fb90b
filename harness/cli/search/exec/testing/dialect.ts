/** The interface through which the generator of suites writes tests for one runner. */

export const HEALTHY_KINDS = ['pass', 'skip', 'expected failure', 'parameters', 'prints failure'] as const;
export const FAILING_KINDS = [
  'fail',
  'error',
  'crash',
  'exit',
  'hang',
  'retry',
  'unexpected success',
  'failing parameter',
  'failing hook',
  'fails unless verbose',
] as const;
export type Kind = (typeof HEALTHY_KINDS)[number] | (typeof FAILING_KINDS)[number];

export interface Dialect {
  readonly name: string;
  /** A shell command that succeeds if the runner is installed. */
  readonly probe: string;
  /** The source of a test of each kind that the runner has. `NAME` stands for its name. */
  readonly tests: { readonly [kind in Kind]?: string };
  /** Set if a name may be any text. */
  readonly hasTitles?: true;
  /** Returns the project's files, given the sources of its tests. */
  files(tests: string): { readonly [path: string]: string };
  readonly build?: string;
  readonly command: readonly string[];
  /** Further arguments, of which each suite gets one list or none. */
  readonly variants?: readonly (readonly string[])[];
  /** The name of a test for `--only`, if the runner's tests can be selected. */
  readonly id?: string;
  readonly canSkip?: true;
}

/** What a passing test of a tool for tests may print. */
export const FAILURE_TEXT = 'FAIL: other (1 failed)';
