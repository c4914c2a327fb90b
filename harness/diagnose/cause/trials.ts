/** Runs the order experiments about one finding of a seed, within a budget. Times are virtual, in ms. */
import { addBranch } from '../../../nemesis/branching.ts';
import type { HeldThread, Hold, OrderOptions, OrderRecord } from '../../../tracer/index.ts';
import { signatureOf, type Finding } from '../../judge/findings/finding.ts';
import type { FindingOutcome } from '../recording/recording.ts';
import type { SeedCase, SeedRecording } from '../recording/seed-recording.ts';

export interface Trial extends OrderOptions {
  /** Replaces the holds of the failing run. */
  readonly holds?: readonly Hold[] | undefined;
  /** Draws the schedule anew after this time. Seed 0 keeps it. */
  readonly reschedules?: { readonly after: number; readonly seed: number } | undefined;
}

export interface TrialResult extends OrderRecord {
  readonly outcome: FindingOutcome;
  readonly held: readonly HeldThread[];
}

export interface TrialLimits {
  /** No run starts after this value of `performance.now()`. */
  readonly deadline: number;
  readonly signal: AbortSignal;
  readonly onRun?: (() => void) | undefined;
}

export class OutOfTimeError extends Error {}

const NANOSECOND = 1e-6;

export class Trials {
  readonly signature: string;
  readonly #recording: SeedRecording;
  readonly #finding: Finding;
  readonly #holds: readonly Hold[];
  readonly #limits: TrialLimits;
  readonly #results = new Map<string, TrialResult>();

  /** The seed must show `finding` with `holds`. */
  constructor(recording: SeedRecording, finding: Finding, holds: readonly Hold[], limits: TrialLimits) {
    [this.#recording, this.#finding, this.#holds, this.#limits] = [recording, finding, holds, limits];
    this.signature = signatureOf(finding);
  }

  /** Rejects with `OutOfTimeError` after the deadline. */
  async run(trial: Trial): Promise<TrialResult> {
    const key = JSON.stringify(trial.reschedules?.seed === 0 ? { ...trial, reschedules: undefined } : trial);
    const result = this.#results.get(key) ?? (await this.#runOnce(trial));
    if (trial.listsFrom === undefined) this.#results.set(key, result);
    return result;
  }

  async #runOnce({ holds = this.#holds, reschedules, ...order }: Trial): Promise<TrialResult> {
    const { deadline, signal, onRun } = this.#limits;
    if (performance.now() > deadline) throw new OutOfTimeError();
    onRun?.();
    const { recordedCase } = this.#recording;
    const listed: SeedCase = { ...recordedCase, holds: recordedCase.holds && { list: holds } };
    const candidate = reschedules?.seed
      ? addBranch(listed, { at: reschedules.after + NANOSECOND, seed: reschedules.seed })
      : listed;
    const run = await this.#recording.reorder!(candidate, order, signal);
    return { ...run, outcome: run.outcomeOf(this.#finding) };
  }

  async fails(trial: Trial): Promise<boolean> {
    return (await this.run(trial)).outcome === 'failed';
  }

  /** Returns in how many of `runs` schedules the finding occurs. They are the same until `after`, and the first is the trial's own. */
  async countFailures(trial: Trial, after: number, runs: number): Promise<number> {
    let failed = 0;
    for (let seed = 0; seed < runs; seed++)
      failed += Number(await this.fails({ ...trial, reschedules: { after, seed } }));
    return failed;
  }
}
