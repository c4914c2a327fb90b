/** Paces every wait at the end of a run, and decides when to give up. Progress extends a wait, so that slow is not reported as lost. */
import type { Waited } from '../../../../checkers/run/waited.ts';
import type { Timeline } from '../../../hosts/timeline.ts';

/** A wait for nodes lasts at most this many times as long as a node may stand still. */
export const MAX_LIMITS = 5;
/** A state that changes without improving may be progress or a timestamp. It extends a wait to this many times `idle`. */
const MAX_LIMITS_WITH_CHANGES = 3;
/** By default, a pause is a share of the wait so far, within limits in ms. In virtual time it grows further while nothing changes. */
const PAUSE = { share: 0.5, least: 25, most: 1000, mostIdle: 30_000 } as const;

/** Times are in ms. */
export interface WaitLimits {
  /** How long a subject may stand still. */
  readonly idle: number;
  /** A fixed length of the wait. Without it, the wait lasts as long as there is progress. */
  readonly total?: number | undefined;
  /** Makes the pauses double, starting with this one. */
  readonly firstPause?: number;
  readonly isVirtual?: boolean;
}

export const limitsForNodes = (idle: number): WaitLimits => ({
  idle,
  total: MAX_LIMITS * idle,
  firstPause: 100,
});

export class Patience {
  readonly #timeline: Pick<Timeline, 'now' | 'sleepUntil'>;
  readonly #limits: WaitLimits;
  readonly #start: number;
  readonly #subjects = new Map<
    unknown,
    { readonly fewest: number; readonly state: string; readonly since: number }
  >();
  #shrunkAt: number;
  #changedAt: number;
  #pauses = 0;
  #hasGivenUp = false;

  constructor(timeline: Pick<Timeline, 'now' | 'sleepUntil'>, limits: WaitLimits) {
    this.#timeline = timeline;
    this.#limits = limits;
    this.#start = this.#shrunkAt = this.#changedAt = timeline.now();
  }

  get isExhausted(): boolean {
    return this.#timeline.now() >= this.#deadline();
  }

  /** Whether a pause was asked for after the wait had ended. */
  get hasGivenUp(): boolean {
    return this.#hasGivenUp;
  }

  get waited(): Waited {
    const now = this.#timeline.now();
    const { isVirtual = false } = this.#limits;
    return { total: Math.round(now - this.#start), idle: Math.round(now - this.#shrunkAt), isVirtual };
  }

  /** Notes a subject's state, and how much it still lacks. The progress of any subject extends the wait, because they may share a queue. */
  note(subject: unknown, missing: number, value: unknown): void {
    const now = this.#timeline.now();
    const state = JSON.stringify(value ?? null);
    const earlier = this.#subjects.get(subject) ?? { fewest: missing, state, since: now };
    const hasChanged = missing < earlier.fewest || state !== earlier.state;

    this.#subjects.set(subject, {
      fewest: Math.min(missing, earlier.fewest),
      state,
      since: hasChanged ? now : earlier.since,
    });
    if (missing < earlier.fewest) this.#shrunkAt = now;
    if (hasChanged) this.#changedAt = now;
  }

  /** Notes a subject's state, and returns whether it has stood still for as long as it may. */
  isStalled(subject: unknown, state: unknown): boolean {
    this.note(subject, 0, state);
    return this.#timeline.now() - this.#subjects.get(subject)!.since >= this.#limits.idle;
  }

  /** Returns the time until the next look in ms, or undefined to give up. */
  nextPause(least: number = PAUSE.least): number | undefined {
    const { firstPause, isVirtual } = this.#limits;
    this.#hasGivenUp ||= this.isExhausted;
    if (this.isExhausted) return undefined;
    if (firstPause !== undefined) return Math.min(PAUSE.most, firstPause * 2 ** this.#pauses++);

    const now = this.#timeline.now();
    const idlePause = isVirtual ? Math.min((now - this.#changedAt) * PAUSE.share, PAUSE.mostIdle) : 0;
    const usualPause = Math.min((now - this.#start) * PAUSE.share, PAUSE.most);
    return Math.ceil(Math.min(Math.max(least, usualPause, idlePause), this.#deadline() - now));
  }

  pause(signal: AbortSignal): Promise<unknown> {
    return this.#timeline.sleepUntil(this.#timeline.now() + (this.nextPause() ?? 0), signal);
  }

  #deadline(): number {
    const { idle, total } = this.#limits;
    return total === undefined
      ? Math.min(this.#changedAt + idle, this.#shrunkAt + MAX_LIMITS_WITH_CHANGES * idle)
      : this.#start + total;
  }
}
