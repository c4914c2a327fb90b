/**
 * A *branch* keeps a run exactly as it was until a time, and draws everything after that anew. Each random stream asks
 * the run's `Branching` at every draw, so a branch needs no timer that could disturb the part before it.
 */

export interface Branch {
  /** In ms since the start of the run, like the times of the history. */
  readonly at: number;
  readonly seed: number;
  /** If false, no fault starts from then on. */
  readonly faults?: boolean | undefined;
}

export class Branching {
  /** In order of time. */
  readonly branches: readonly Branch[];
  readonly #now: () => number;
  #passedBranches = 0;

  constructor(branches: readonly Branch[], now: () => number) {
    this.branches = branches;
    this.#now = now;
  }

  /** The number of branches whose time has come. */
  get passedCount(): number {
    while (
      this.#passedBranches < this.branches.length &&
      this.branches[this.#passedBranches]!.at <= this.#now()
    )
      this.#passedBranches++;
    return this.#passedBranches;
  }

  /** The time until the next branch in ms, or Infinity. */
  get timeUntilNextBranch(): number {
    return (this.branches[this.passedCount]?.at ?? Infinity) - this.#now();
  }

  get allowsFaults(): boolean {
    return this.branches.slice(0, this.passedCount).every(({ faults }) => faults !== false);
  }
}

/** Returns undefined for a run without branches, whose streams then never read the clock. */
export function createBranching(
  branches: readonly Branch[] | undefined,
  now: () => number,
): Branching | undefined {
  return branches === undefined || branches.length === 0 ? undefined : new Branching(branches, now);
}

/** Returns the plan or the options of a run that equals the given one before `branch.at`, and differs from then on. */
export function addBranch<Run extends { readonly branches?: readonly Branch[] | undefined }>(
  run: Run,
  branch: Branch,
): Run {
  return { ...run, branches: [...(run.branches ?? []).filter(({ at }) => at < branch.at), branch] };
}
