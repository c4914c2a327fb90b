/** A plan error with its source position and a hint. `format.ts` renders it as text. */

export interface PlanProblem {
  readonly file: string;
  /**
   * The line number, starting at 1. Undefined if the error has no position, such as a missing file or a command-line
   * override.
   */
  readonly line: number | undefined;
  readonly column: number | undefined;
  /** The field path in `--set` syntax, such as `nemesis.0.shape`. Empty for the whole plan. */
  readonly path: string;
  readonly message: string;
  /** A description of the valid values. */
  readonly expected?: string;
  /** A suggested fix or spelling. */
  readonly hint?: string;
  /** The source line, and the number of characters to underline starting at `column`. */
  readonly excerpt?: { readonly text: string; readonly length: number };
  /** The command-line option that caused the error, such as `--set workload.rate=5`. */
  readonly option?: string;
}

/** For code that needs a valid plan and cannot print. */
export class InvalidPlanError extends Error {
  override readonly name = 'InvalidPlanError';
  readonly problems: readonly PlanProblem[];

  constructor(problems: readonly PlanProblem[]) {
    super(problems.map(({ message }) => message).join('; '));
    this.problems = problems;
  }
}
