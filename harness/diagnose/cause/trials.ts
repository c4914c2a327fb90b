/** Runs the order experiments about one finding of a seed, within a budget. Times are virtual, in ms. */
import { addBranch } from '../../../nemesis/branching.ts';
import type { HeldThread, Hold, OrderOptions, OrderRecord } from '../../../tracer/index.ts';
import { signatureOf, type Finding } from '../../judge/findings/finding.ts';
import type { Proof } from '../../store/cause.ts';
import { mapConcurrently } from '../recording/concurrently.ts';
import { runBefore } from '../recording/deadline.ts';
import { ParallelRuns } from '../recording/parallel-runs.ts';
import type { FindingOutcome } from '../recording/recording.ts';
import type { SeedCase, SeedRecording } from '../recording/seed-recording.ts';
import { findBoundary } from '../shrink/boundary.ts';
import { proofOf, refuseChanged, refuseOriginal, type Refusal, type Tally } from './refusals.ts';

export interface Trial extends OrderOptions {
  /** Replaces the holds of the failing run. */
  readonly holds?: readonly Hold[] | undefined;
  /** Draws the schedule anew after this time. Seed 0 keeps it. */
  readonly reschedules?: { readonly after: number; readonly seed: number } | undefined;
}

export interface TrialResult extends OrderRecord {
  readonly outcome: FindingOutcome;
  /** The signatures of the recording's other findings that the run shows. */
  readonly others: readonly string[];
  readonly isUnknown: boolean;
  readonly held: readonly HeldThread[];
}

/** The runs that are `trial` until the time `after`, and then have schedules of their own. The first keeps the trial's. */
export interface Schedules {
  readonly trial: Trial;
  readonly after: number;
}

export interface TrialLimits {
  /** No run lasts beyond this value of `performance.now()`. */
  readonly deadline: number;
  readonly signal: AbortSignal;
  /** The most runs at a time. Defaults to 1. */
  readonly jobs?: number | undefined;
  readonly onRun?: (() => void) | undefined;
  readonly onRefusal?: ((reason: Refusal) => void) | undefined;
}

const NANOSECOND = 1e-6;

export class Trials {
  readonly signature: string;
  readonly isOnlyFinding: boolean;
  /** The earliest deadline of a timer such that the failure disappears if only that timer is longer. */
  timerExpiry: number | undefined;
  readonly #recording: SeedRecording;
  readonly #finding: Finding;
  readonly #holds: readonly Hold[];
  readonly #limits: TrialLimits;
  readonly #parallel: ParallelRuns;
  readonly #results = new Map<string, TrialResult>();

  /** The seed must show `finding` with `holds`. */
  constructor(recording: SeedRecording, finding: Finding, holds: readonly Hold[], limits: TrialLimits) {
    this.#recording = recording;
    this.#finding = finding;
    this.#holds = holds;
    this.#limits = limits;
    this.#parallel = new ParallelRuns(limits.jobs);
    this.isOnlyFinding = recording.findings.length === 1;
    this.signature = signatureOf(finding);
  }

  /** Rejects with `OutOfTimeError` after the deadline. */
  async run(trial: Trial): Promise<TrialResult> {
    const key = JSON.stringify(trial.reschedules?.seed === 0 ? { ...trial, reschedules: undefined } : trial);
    const result = this.#results.get(key) ?? (await this.#runOnce(trial));
    if (trial.listsFrom === undefined && trial.listsCalls !== true) this.#results.set(key, result);
    return result;
  }

  async #runOnce({ holds = this.#holds, reschedules, ...order }: Trial): Promise<TrialResult> {
    const { deadline, signal, onRun } = this.#limits;
    const { recordedCase } = this.#recording;
    const listed: SeedCase = { ...recordedCase, holds: recordedCase.holds && { list: holds } };
    const candidate = reschedules?.seed
      ? addBranch(listed, { at: reschedules.after + NANOSECOND, seed: reschedules.seed })
      : listed;
    const run = await runBefore(deadline, signal, (runSignal) => {
      onRun?.();
      return this.#parallel.measure(() => this.#recording.reorder!(candidate, order, runSignal));
    });
    const others = new Set(
      this.#recording.findings.filter((other) => run.outcomeOf(other) === 'failed').map(signatureOf),
    );
    others.delete(this.signature);
    return { ...run, others: [...others], outcome: run.outcomeOf(this.#finding) };
  }

  async fails(trial: Trial): Promise<boolean> {
    return (await this.run(trial)).outcome === 'failed';
  }

  /** Like `findBoundary`, on several cores. */
  bisect(
    low: number,
    high: number,
    isAfter: (index: number) => Promise<boolean>,
    isNear = false,
  ): Promise<number> {
    return this.#parallel.search((ask) => findBoundary(low, high, ask, isNear), isAfter, !isNear);
  }

  /** Reports that a proof is refused, and returns the missing result. */
  refuse(reason: Refusal): undefined {
    this.#limits.onRefusal?.(reason);
    return undefined;
  }

  /** Like `refuse`, for the answer of a rule. Returns whether it has a reason. */
  refuses(reason: Refusal | undefined): boolean {
    if (reason !== undefined) this.refuse(reason);
    return reason !== undefined;
  }

  /** Counts the outcomes of `runs` schedules. Stops, and resolves with undefined, as soon as `rule` refuses those so far. */
  async tally(
    { trial, after }: Schedules,
    runs: number,
    rule: (tally: Tally) => Refusal | undefined,
  ): Promise<Tally | undefined> {
    const tally = { failed: 0, passed: 0, undecided: 0, hasUnknown: false, others: new Array<string>() };
    const seeds = Array.from({ length: runs }, (_, seed) => seed);
    await mapConcurrently(seeds, this.#parallel.jobs, async (seed) => {
      if (rule(tally) !== undefined) return;
      const { outcome, others, isUnknown } = await this.run({ ...trial, reschedules: { after, seed } });
      tally[outcome]++;
      tally.hasUnknown ||= isUnknown;
      tally.others.push(...others);
    });
    return this.refuses(rule(tally)) ? undefined : { ...tally, others: tally.others.toSorted() };
  }

  /** Resolves with undefined unless, of `runs` schedules, at least `needed` more fail without a change than with it. */
  async prove(
    original: Schedules,
    changed: Schedules,
    { runs, needed }: { readonly runs: number; readonly needed: number },
  ): Promise<Proof | undefined> {
    const before = await this.tally(original, runs, (tally) => refuseOriginal(tally, runs, needed));
    const after =
      before && (await this.tally(changed, runs, (tally) => refuseChanged(tally, before, needed)));
    return before && after && proofOf(before, after, needed);
  }
}
