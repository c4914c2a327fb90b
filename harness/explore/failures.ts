/** Groups seeds by the signatures of their findings, or by the reason why they have no verdict. */
import { kindOf, type Finding } from '../findings/finding.ts';
import type { SeedOutcome } from './outcome.ts';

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

/** Limit on groups. More than this means that kinds vary from seed to seed. */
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

  /** The number of seeds. A seed is in one group for each of its findings. */
  get count(): number {
    return this.#count;
  }

  /** Groups by descending size, with ties in order of discovery. */
  get groups(): readonly FailureGroup[] {
    return [...this.#groups.values()].sort((a, b) => b.count - a.count);
  }

  /** Adds a seed to the group of each cause. Returns whether it is the first seed of any. */
  add(causes: readonly Finding[], { folder, ...failure }: Failure): boolean {
    this.#count++;
    let isFirst = false;
    for (const group of new Set(causes.map((cause) => this.#groupOf(cause)))) {
      isFirst ||= group.count === 0;
      if (group.failures.length < this.#keep)
        group.failures.push({ ...failure, ...(group.count === 0 && folder && { folder }) });
      group.count++;
    }
    return isFirst;
  }

  #groupOf({ checker, kind: given, summary }: Finding): Group {
    const nameOf = (kind: string): string => JSON.stringify([checker, kind]);
    const kind =
      this.#groups.size < MAX_KINDS || this.#groups.has(nameOf(given)) ? given : 'of any other kind';
    const group = this.#groups.get(nameOf(kind)) ?? { checker, kind, summary, count: 0, failures: [] };
    this.#groups.set(nameOf(kind), group);
    return group;
  }
}

/** Describes a seed that ended without a verdict. */
export function errorOf(outcome: Extract<SeedOutcome, { kind: 'crashed' | 'hung' }>): Finding {
  const cause = (checker: string, summary: string): Finding => ({ checker, kind: kindOf(summary), summary });
  if (outcome.kind === 'hung') return cause('harness', `timed out after ${outcome.limit} ms of real time`);
  const error = outcome.error.split('\n', 1)[0]!;
  return outcome.isUsers ? cause(USER_CODE, error) : cause('harness', `the run failed: ${error}`);
}
