/** Result types of the matrix, the search for every seeded bug. The Markdown table is rendered from them. */

/** Search method: seeds of the bug's own plan, or a swarm (exploration). */
export type SearchMethod = 'plan' | 'swarm';

/** Result of searching for one bug with one method. */
export interface Row {
  readonly system: string;
  readonly bug: string;
  readonly way: SearchMethod;
  readonly host: 'sim' | 'process';
  /** Path of the plan used. Null if there is no plan for this method. */
  readonly plan: string | null;
  readonly found: boolean;
  /** The first seed, and the number of seeds run until the bug was found or a limit was reached. */
  readonly first: number;
  readonly seeds: number;
  /** The duration of the search, in ms of wall time. */
  readonly wall: number;
  /** Virtual time in ms. Null for real processes. */
  readonly virtual: number | null;
  /** The checks that failed in the first invalid run. */
  readonly checkers: readonly string[];
  readonly summary: string | null;
  /** Path of the saved plan of the seed that found the bug. */
  readonly saved: string | null;
}

/** Result of exploring a correct system. */
export interface CorrectRow {
  readonly system: string;
  readonly plan: string;
  readonly first: number;
  readonly seeds: number;
  readonly valid: number;
  /** Seeds with an inconclusive verdict. */
  readonly unknown: number;
  /** Seeds with a violation or a stall. Each is a false positive or an unseeded bug. */
  readonly invalid: number;
  /** Seeds in which the harness crashed or hung. */
  readonly failed: number;
  readonly wall: number;
  readonly virtual: number;
  /** Summary of the first failure of each kind. */
  readonly summaries: readonly string[];
}

export interface MatrixResult {
  readonly seed: number;
  readonly jobs: number;
  readonly interrupted: boolean;
  readonly environment: Record<string, string>;
  readonly bugs: readonly Row[];
  readonly correct: readonly CorrectRow[];
}

/** Returns whether every bug was found and every correct system passed. */
export function hasMatrixPassed({ bugs, correct }: Pick<MatrixResult, 'bugs' | 'correct'>): boolean {
  return bugs.every(({ found }) => found) && correct.every(isClean);
}

export function isClean({ invalid, failed, valid }: CorrectRow): boolean {
  return invalid === 0 && failed === 0 && valid > 0;
}
