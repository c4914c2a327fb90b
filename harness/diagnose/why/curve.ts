/**
 * How often a failure recurs if the run is kept until a time and the rest is drawn anew. These *continuations* start no
 * further faults: a new fault could cause a new failure of the same kind, which would say nothing about this one.
 */
import { addBranch } from '../../../nemesis/branching.ts';
import type { WhyPoint } from '../../store/why.ts';
import type { Experiments } from './experiments.ts';
import { addToTally, NO_RUNS } from './significance.ts';
import type { Failure, Observation } from './target.ts';
import type { BranchableCase } from '../recording/recording.ts';

/** A point is given up when so many more of its runs decided nothing than did. */
const MAX_EXCESS_UNDECIDED_RUNS = 4;

export class DivergedError extends Error {}

export class FailureCurve<Case extends BranchableCase> {
  /** Later failures count as passes. */
  failureCutoffTime = Infinity;
  readonly #experiments: Experiments<Case>;
  readonly #originalFailure: Failure<Case>;
  /** For each run of a point, the time of its failure or Infinity. */
  readonly #failures = new Map<number, number[]>();
  readonly #undecidedCounts = new Map<number, number>();

  constructor(experiments: Experiments<Case>, original: Failure<Case>) {
    this.#experiments = experiments;
    this.#originalFailure = original;
  }

  /** The points with runs, in order of time. */
  get points(): readonly WhyPoint[] {
    return [...this.#failures.keys()].sort((a, b) => a - b).map((at) => this.pointAt(at));
  }

  pointAt(at: number): WhyPoint {
    const failures = this.#failures.get(at) ?? [];
    return {
      at,
      ...failures.reduce((tally, time) => addToTally(tally, time < this.failureCutoffTime), NO_RUNS),
    };
  }

  hasTooManyUndecided(at: number): boolean {
    return (this.#undecidedCounts.get(at) ?? 0) >= MAX_EXCESS_UNDECIDED_RUNS + 2 * this.pointAt(at).runs;
  }

  /** Adds runs to a point until it has `runs`, or `isEnough`. Throws `DivergedError` if a run does not keep the prefix. */
  async sample(at: number, runs: number, isEnough?: (point: WhyPoint) => boolean): Promise<WhyPoint> {
    const experiments = this.#experiments;
    const kept = experiments.target.withoutLaterHolds(this.#originalFailure, at);
    const wantsMore = (point: WhyPoint): boolean => point.runs < runs && isEnough?.(point) !== true;
    while (wantsMore(this.pointAt(at)) && !experiments.shouldStop && !this.hasTooManyUndecided(at)) {
      const length = Math.min(experiments.jobs, runs - this.pointAt(at).runs);
      const batch = Array.from({ length }, () =>
        addBranch(kept, { at, seed: experiments.newSeed(), faults: false }),
      );
      for (const run of await experiments.runAll(batch)) this.#add(at, run);
    }
    return this.pointAt(at);
  }

  #add(at: number, run: Observation | undefined): void {
    if (run === undefined)
      return void this.#undecidedCounts.set(at, (this.#undecidedCounts.get(at) ?? 0) + 1);
    if (run.prefixUntil(at) !== this.#originalFailure.observation.prefixUntil(at)) throw new DivergedError();
    this.#failures.set(at, [
      ...(this.#failures.get(at) ?? []),
      run.outcome === 'failed' ? (run.failedAt ?? run.end) : Infinity,
    ]);
  }
}
