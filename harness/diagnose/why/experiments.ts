/** Runs the cases of one analysis. It counts them, gives each a new seed, and keeps each phase to its share of the time. */
import { setImmediate } from 'node:timers/promises';
import type { WhyAnswers } from '../../store/why.ts';
import type { Observation, Target } from './target.ts';
import { mapConcurrently } from '../recording/concurrently.ts';
import { OutOfTimeError, runBefore } from '../recording/deadline.ts';
import type { BranchableCase } from '../recording/recording.ts';

export interface Progress {
  readonly phase: string;
  readonly runs: number;
}

export interface ExperimentOptions {
  /** In ms. The replay that checks the recording is made whatever the budget. */
  readonly budget: number;
  readonly signal: AbortSignal;
  /** The most runs at a time. Defaults to 1. */
  readonly jobs?: number;
  /** Called with each part of the report as soon as it is known. A timeline may be followed by a narrower one. */
  readonly onAnswer?: ((answers: WhyAnswers) => void) | undefined;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}

export class Experiments<Case extends BranchableCase> {
  readonly target: Target<Case>;
  readonly signal: AbortSignal;
  readonly notes = new Set<string>();
  runs = 0;
  undecidedCount = 0;
  readonly #options: ExperimentOptions;
  readonly #start = performance.now();
  /** The end of the current group of phases, and of the current phase. */
  #phaseGroupDeadline: number;
  #deadline: number;
  #phase = '';
  #seed = 0;

  constructor(target: Target<Case>, options: ExperimentOptions) {
    this.target = target;
    this.signal = options.signal;
    this.#options = options;
    this.#deadline = this.#phaseGroupDeadline = options.budget;
  }

  get jobs(): number {
    return this.target.isConcurrent === true ? (this.#options.jobs ?? 1) : 1;
  }

  get elapsedMs(): number {
    return performance.now() - this.#start;
  }

  get shouldStop(): boolean {
    return this.signal.aborted || this.elapsedMs >= this.#deadline;
  }

  /** About how many more runs the phase has time for. */
  get runsLeft(): number {
    return ((this.#deadline - this.elapsedMs) * Math.max(1, this.runs)) / this.elapsedMs;
  }

  /** Starts a phase that may use `share` of the remaining time. */
  beginPhase(phase: string, share: number): void {
    this.#phase = phase;
    this.#deadline = this.elapsedMs + (this.#phaseGroupDeadline - this.elapsedMs) * share;
    this.#options.onProgress?.({ phase, runs: this.runs });
  }

  /** Runs several phases that together may use `share` of the remaining time. */
  async runPhaseGroup<Result>(share: number, phases: () => Promise<Result>): Promise<Result> {
    const limit = this.#phaseGroupDeadline;
    this.#phaseGroupDeadline = this.elapsedMs + (limit - this.elapsedMs) * share;
    return phases().finally(() => (this.#phaseGroupDeadline = limit));
  }

  /** Returns a seed that no earlier experiment had, and that the branches of a recording are unlikely to have. */
  newSeed(): number {
    return 0x8000_0000 + this.#seed++;
  }

  runAll(candidates: readonly Case[], wantsFunctions = false): Promise<(Observation | undefined)[]> {
    return mapConcurrently(candidates, this.jobs, (candidate) => this.run(candidate, wantsFunctions));
  }

  /** Resolves with undefined for a run that decided nothing, was interrupted or reached the end of the budget. */
  async run(candidate: Case, wantsFunctions = false): Promise<Observation | undefined> {
    const { signal } = this;
    // A simulation never waits, so signals would not be handled otherwise.
    await setImmediate();
    const observation = await runBefore(this.#start + this.#options.budget, signal, (runSignal) =>
      this.target.run(candidate, { signal: runSignal, wantsFunctions }),
    ).catch((error: unknown) => {
      if (!signal.aborted && !(error instanceof OutOfTimeError)) throw error;
    });
    if (signal.aborted || !observation) return undefined;
    this.runs++;
    this.#options.onProgress?.({ phase: this.#phase, runs: this.runs });
    if (observation.outcome !== 'undecided') return observation;
    this.undecidedCount++;
    return undefined;
  }
}
