/** Groups seeds by the signatures of their findings, or by the reason why they have no verdict. */
import { deriveFindingKind, type Finding } from '../../judge/findings/finding.ts';
import type { SeedOutcome } from '../outcome.ts';

export interface Failure {
  readonly seed: number;
  /** Path of the seed's runnable plan. Undefined if the plan was not saved. */
  readonly plan?: string | undefined;
  /** The run folder. Only a group's first seed and one with `withoutRestart` have one, if their nodes were processes. */
  readonly folder?: string | undefined;
  /** The seed's choices from `explore.variants`, each as `dimension=choice`. */
  readonly variants?: readonly string[] | undefined;
  /**
   * The summary of the finding, if this is the group's first seed in which no node restarted and all earlier ones had a
   * restart. A shallow bug of durability often has the signature of a deeper one in the protocol.
   */
  readonly withoutRestart?: string | undefined;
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
export const USER_CODE_CHECKER = 'your code';

/** Returns whether the seeds of a group with this `checker` reached a verdict. */
export function hasVerdict(checker: string): boolean {
  return checker !== 'harness' && checker !== USER_CODE_CHECKER;
}

interface MutableFailureGroup extends FailureGroup {
  count: number;
  readonly failures: Failure[];
}

export class Failures {
  readonly #groups = new Map<string, MutableFailureGroup>();
  /** The groups in which every seed so far had a restart. */
  readonly #groupsWithRestarts = new Set<MutableFailureGroup>();
  readonly #maxKept: number;
  #count = 0;

  /** `maxKept` is the maximum number of seeds to list per group. */
  constructor(maxKept = Infinity) {
    this.#maxKept = maxKept;
  }

  /** The number of seeds. A seed is in one group for each of its findings. */
  get count(): number {
    return this.#count;
  }

  /** Groups by descending size, with ties in order of discovery. */
  get groups(): readonly FailureGroup[] {
    return [...this.#groups.values()].sort((a, b) => b.count - a.count);
  }

  /** Adds a seed to the group of each cause. Returns whether any refers to its folder. */
  add(causes: readonly Finding[], { folder, ...failure }: Failure, hasRestart = false): boolean {
    this.#count++;
    let isKept = false;
    for (const [group, { summary }] of new Map(causes.map((cause) => [this.#groupOf(cause), cause]))) {
      if (group.count === 0 && hasRestart) this.#groupsWithRestarts.add(group);
      const isMilder = !hasRestart && this.#groupsWithRestarts.delete(group);
      const isExample = group.count === 0 || isMilder;
      isKept ||= isExample;
      if (isExample || group.failures.length < this.#maxKept)
        group.failures.push({
          ...failure,
          ...(isExample && folder && { folder }),
          ...(isMilder && { withoutRestart: summary }),
        });
      group.count++;
    }
    return isKept;
  }

  #groupOf({ checker, kind: given, summary }: Finding): MutableFailureGroup {
    const nameOf = (kind: string): string => JSON.stringify([checker, kind]);
    const kind =
      this.#groups.size < MAX_KINDS || this.#groups.has(nameOf(given)) ? given : 'of any other kind';
    const group = this.#groups.get(nameOf(kind)) ?? { checker, kind, summary, count: 0, failures: [] };
    this.#groups.set(nameOf(kind), group);
    return group;
  }
}

/** Describes a seed that ended without a verdict. */
export function describeSeedError(outcome: Extract<SeedOutcome, { kind: 'crashed' | 'hung' }>): Finding {
  const cause = (checker: string, summary: string): Finding => ({
    checker,
    kind: deriveFindingKind(summary),
    summary,
  });
  if (outcome.kind === 'hung') return cause('harness', `timed out after ${outcome.limit} ms of real time`);
  const error = outcome.error.split('\n', 1)[0]!;
  return outcome.isUsers ? cause(USER_CODE_CHECKER, error) : cause('harness', `the run failed: ${error}`);
}
