/** Groups failing or inconclusive seeds by checker and kind of failure. */
import type { JudgedSeed, Problem, SeedOutcome } from './outcome.ts';
import { kindOf } from './signature.ts';

export interface Failure {
  readonly seed: number;
  /** Path of the seed's runnable plan. Undefined if the plan was not saved. */
  readonly plan?: string | undefined;
  /** The run folder. Only the first seed of a group has one, and only if its nodes were processes. */
  readonly folder?: string | undefined;
  /** The seed's choices from `explore.variants`, each as `dimension=choice`. */
  readonly variants?: readonly string[] | undefined;
}

export interface FailureGroup {
  readonly checker: string;
  readonly kind: string;
  /** Summary of the group's first seed. */
  readonly summary: string;
  /** Total number of seeds. `failures` may list only the first few. */
  readonly count: number;
  readonly failures: readonly Failure[];
}

/** Limit on groups. More than this means that summaries vary in a way that `kindOf` does not normalize. */
const MAX_KINDS = 500;

/** The `checker` of seeds that ended with an error in the user's own code. */
export const USER_CODE = 'your code';

/** Returns whether the seeds of a group with this `checker` reached a verdict. */
export function hasVerdict(checker: string): boolean {
  return checker !== 'harness' && checker !== USER_CODE;
}

interface Group extends FailureGroup {
  count: number;
  readonly failures: Failure[];
}

export class Failures {
  readonly #groups = new Map<string, Group>();
  readonly #keep: number;
  #count = 0;

  /** `keep` is the maximum number of seeds to list per group. */
  constructor(keep = Infinity) {
    this.#keep = keep;
  }

  get count(): number {
    return this.#count;
  }

  /** Groups by descending size, with ties in order of discovery. */
  get groups(): readonly FailureGroup[] {
    return [...this.#groups.values()].sort((a, b) => b.count - a.count);
  }

  /** Returns whether this is the first seed of its group. */
  add(outcome: SeedOutcome, { folder, ...failure }: Failure): boolean {
    const cause = causeOf(outcome);
    const { checker, summary } = cause;
    const kind = this.#groups.size < MAX_KINDS ? (cause.kind ?? kindOf(summary)) : 'of any other kind';
    const name = JSON.stringify([checker, kind]);
    const group = this.#groups.get(name) ?? { checker, kind, summary, count: 0, failures: [] };
    this.#groups.set(name, group);
    this.#count++;
    group.count++;
    const isFirst = group.count === 1;
    if (group.failures.length < this.#keep)
      group.failures.push({ ...failure, ...(isFirst && folder && { folder }) });
    return isFirst;
  }
}

/** Returns the first check that found a violation or other problem, or the error of a seed without a verdict. */
function causeOf(outcome: SeedOutcome): Omit<Problem, 'verdict'> {
  switch (outcome.kind) {
    case 'judged':
      return worstOf(outcome);
    case 'crashed':
      if (outcome.isUsers) return { checker: USER_CODE, summary: outcome.error.split('\n', 1)[0]! };
      return { checker: 'harness', summary: `the run failed: ${outcome.error.split('\n', 1)[0]}` };
    case 'hung':
      return { checker: 'harness', summary: `timed out after ${outcome.limit} ms of real time` };
    case 'aborted':
      return { checker: 'harness', summary: 'interrupted' };
  }
}

function worstOf({ problems, verdict }: JudgedSeed): Omit<Problem, 'verdict'> {
  return (
    problems.find((problem) => problem.verdict === 'invalid') ??
    problems[0] ?? { checker: 'verdict', summary: verdict }
  );
}
