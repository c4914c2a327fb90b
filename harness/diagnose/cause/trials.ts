/** Runs the order experiments about one finding of a seed, within a budget. Times are virtual, in ms. */
import { addBranch } from '../../../nemesis/branching.ts';
import type { HeldThread, Hold, OrderOptions, OrderRecord } from '../../../tracer/index.ts';
import { signatureOf, type Finding } from '../../judge/findings/finding.ts';
import type { Proof } from '../../store/cause.ts';
import { mapConcurrently } from '../recording/concurrently.ts';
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
  /** The signatures of the recording's other findings that the run shows. */
  readonly others: readonly string[];
  readonly isUnknown: boolean;
  readonly held: readonly HeldThread[];
}

/** `others` has a signature once for each run that shows it. */
type Tally = Readonly<Record<FindingOutcome, number>> & Pick<TrialResult, 'others'>;

export interface TrialLimits {
  /** No run starts after this value of `performance.now()`. */
  readonly deadline: number;
  readonly signal: AbortSignal;
  /** The most runs at a time. Defaults to 1. */
  readonly jobs?: number | undefined;
  readonly onRun?: (() => void) | undefined;
}

export class OutOfTimeError extends Error {}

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
  readonly #results = new Map<string, TrialResult>();

  /** The seed must show `finding` with `holds`. */
  constructor(recording: SeedRecording, finding: Finding, holds: readonly Hold[], limits: TrialLimits) {
    this.#recording = recording;
    this.#finding = finding;
    this.#holds = holds;
    this.#limits = limits;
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
    if (performance.now() > deadline) throw new OutOfTimeError();
    onRun?.();
    const { recordedCase } = this.#recording;
    const listed: SeedCase = { ...recordedCase, holds: recordedCase.holds && { list: holds } };
    const candidate = reschedules?.seed
      ? addBranch(listed, { at: reschedules.after + NANOSECOND, seed: reschedules.seed })
      : listed;
    const run = await this.#recording.reorder!(candidate, order, signal);
    const others = new Set(
      this.#recording.findings.filter((other) => run.outcomeOf(other) === 'failed').map(signatureOf),
    );
    others.delete(this.signature);
    return { ...run, others: [...others], outcome: run.outcomeOf(this.#finding) };
  }

  async fails(trial: Trial): Promise<boolean> {
    return (await this.run(trial)).outcome === 'failed';
  }

  /**
   * Counts the outcomes of `runs` schedules. They are the same until `after`, and the first is the trial's own. Resolves with
   * undefined if one could not run to its end, because that would look like a cure.
   */
  async tally(trial: Trial, after: number, runs: number): Promise<Tally | undefined> {
    const tally = { failed: 0, passed: 0, undecided: 0, others: new Array<string>() };
    const schedules = Array.from({ length: runs }, (_, seed) => ({ ...trial, reschedules: { after, seed } }));
    const results = await mapConcurrently(schedules, this.#limits.jobs ?? 1, (one) => this.run(one));
    for (const { outcome, others, isUnknown } of results) {
      if (isUnknown) return undefined;
      tally[outcome]++;
      tally.others.push(...others);
    }
    return tally;
  }
}

/** Resolves with undefined unless at least `needed` more schedules fail without the change than with it. */
export async function prove(
  needed: number,
  tallyOf: (hasChange: boolean) => Promise<Tally | undefined>,
): Promise<Proof | undefined> {
  const { failed = 0, passed = 0, undecided = 0, others = [] } = (await tallyOf(false)) ?? {};
  const changed = failed < needed ? undefined : await tallyOf(true);
  if (changed === undefined || failed - changed.failed < needed) return undefined;
  const count = (list: readonly string[], signature: string): number =>
    list.filter((one) => one === signature).length;
  const alsoRemoves = [...new Set(others)].filter(
    (one) => count(others, one) - count(changed.others, one) >= needed,
  );
  return {
    runs: failed + passed + undecided,
    failed,
    failedWithChange: changed.failed,
    failedOtherwise: changed.undecided,
    ...(alsoRemoves.length > 0 && { alsoRemoves }),
  };
}
