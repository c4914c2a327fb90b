/**
 * Collects the times in which writes were waiting or failing and none succeeded, for all writes or for those of one key.
 * A *gap* is the time between two successes. It is kept only if a write failed in it, or waited for long.
 */
import type { Period } from './health.ts';

export interface Write {
  /** The index of its invocation. */
  readonly index: number;
  /** Its position among the writes of the history. */
  readonly position: number;
  /** In ns. */
  readonly from: number;
  /** The node that it went to, if known. */
  node: string | undefined;
}

/** `abandoned`: the run ended before the write did. */
export type Outcome = 'served' | 'failed' | 'abandoned';

/** The part of a write's time that lies in one gap. */
export interface Wait extends Readonly<Period> {
  readonly write: Write;
  /** Whether the write began and failed in this gap. */
  readonly isFailure: boolean;
}

/** Waits that make one uninterrupted time without service. */
export interface Stretch extends Period {
  readonly waits: Wait[];
  /** The writes that began and failed in it. */
  readonly failures: readonly Write[];
}

export class Waits {
  /** The gaps that have ended, each as its waits. */
  pastGaps: (readonly Wait[])[] = [];
  currentGap: Wait[] = [];
  /** In ns. */
  lastSuccess = -Infinity;
  /** In the order of their invocations. */
  readonly #open: Write[] = [];
  readonly #notableWait: number;

  /** A write that is not failing and waits for fewer ns than `notableWait` says nothing about an outage. */
  constructor(notableWait: number) {
    this.#notableWait = notableWait;
  }

  invoke(write: Write): void {
    this.#open.push(write);
  }

  complete(write: Write, time: number, outcome: Outcome): void {
    // A success ends the gap for all writes that still wait, and the oldest of them has waited longest.
    const waiting = outcome === 'served' ? this.#open[0]! : write;
    this.#open.splice(this.#open.indexOf(write), 1);
    const from = Math.max(waiting.from, this.lastSuccess);
    const isFailure = outcome === 'failed' && write.from >= this.lastSuccess;
    if (isFailure || time - from >= this.#notableWait)
      this.currentGap.push({ write: waiting, from, until: time, isFailure });
    if (outcome !== 'served') return;

    this.lastSuccess = time;
    if (this.currentGap.length === 0) return;
    this.pastGaps.push(this.currentGap);
    this.currentGap = [];
  }

  /**
   * Returns the stretches of a gap within a period. The pauses between failures belong to a stretch, if those writes began and
   * failed within the period. So does the pause after the last failure, if the next write then waited for at least as long.
   */
  stretchesOf(gap: readonly Wait[], period: Period): readonly Stretch[] {
    const isFailureWithin = ({ isFailure, from, until }: Wait): boolean =>
      isFailure && from >= period.from && until <= period.until;
    const failed = gap.filter(isFailureWithin);
    const pieces = gap
      .filter((wait) => !isFailureWithin(wait))
      .map((wait): Stretch => ({
        from: Math.max(wait.from, period.from),
        until: Math.min(wait.until, period.until),
        waits: [wait],
        failures: [],
      }))
      .filter(({ from, until }) => until - from >= this.#notableWait);
    if (failed.length > 0)
      pieces.push({ ...periodOf(failed), waits: failed, failures: failed.map(({ write }) => write) });

    const stretches: Stretch[] = [];
    for (const piece of pieces.sort((a, b) => a.from - b.from)) {
      const last = stretches.at(-1);
      const allowedPause = last !== undefined && last.failures.length > 0 ? piece.until - piece.from : 0;
      if (last === undefined || piece.from - last.until > allowedPause) stretches.push(piece);
      else {
        for (const wait of piece.waits) last.waits.push(wait);
        const failures = last.failures.length > 0 ? last.failures : piece.failures;
        stretches[stretches.length - 1] = { ...last, until: Math.max(last.until, piece.until), failures };
      }
    }
    // One write that failed at once took no time from its client.
    return stretches.filter(
      ({ from, until, failures }) => failures.length > 1 || until - from >= this.#notableWait,
    );
  }
}

/** The waits are in the order of their ends. */
export const periodOf = (waits: readonly Wait[]): Period => ({
  from: waits.reduce((first, { from }) => Math.min(first, from), Infinity),
  until: waits.at(-1)!.until,
});
