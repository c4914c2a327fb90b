/** Decides how long the end of a program's run waits for missing work, such as the jobs in a queue, so that slow is not reported as lost. */
import { SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import type { Waited } from '../../../../checkers/run/waited.ts';
import { hosts } from '../../../hosts/registry.ts';
import type { Timeline } from '../../../hosts/timeline.ts';
import type { Plan } from '../../../plan/plan.ts';
import { isServicePlan } from '../../../plan/system/service.ts';

/** Job queues commonly notice a dead worker after a timeout and a periodic check of up to a minute each. */
export const REDELIVERY_MS = 180_000;
/** An answer that changes without improving may be progress or a timestamp. It extends the wait to this many times the limit. */
const MAX_LIMITS_WITH_CHANGES = 3;
/** The pause between two looks is a share of the wait so far, within limits in ms. In virtual time it grows further while nothing changes. */
const PAUSE = { share: 0.5, least: 25, most: 1000, mostIdle: 30_000 } as const;

export class BacklogWait {
  readonly #timeline: Pick<Timeline, 'now'>;
  readonly #settle: number | undefined;
  readonly #isVirtual: boolean;
  /** How long the system may make no progress, in ms. */
  readonly #limit: number;
  readonly #start: number;
  readonly #subjects = new Map<unknown, { readonly fewest: number; readonly answer: string }>();
  #shrunkAt: number;
  #changedAt: number;
  #hasGivenUp = false;

  constructor(plan: Pick<Plan, 'settle' | 'host' | 'system'>, timeline: Pick<Timeline, 'now'>) {
    this.#timeline = timeline;
    this.#settle = plan.settle;
    this.#isVirtual = hosts[plan.host].isVirtual;
    // A cluster delivers no jobs again, and its heartbeats make each idle minute cost as much as several runs.
    this.#limit = this.#isVirtual && isServicePlan(plan) ? REDELIVERY_MS : SETTLE_MS;
    this.#start = this.#shrunkAt = this.#changedAt = timeline.now();
  }

  get hasGivenUp(): boolean {
    return this.#hasGivenUp;
  }

  get waited(): Waited {
    const now = this.#timeline.now();
    return {
      total: Math.round(now - this.#start),
      idle: Math.round(now - this.#shrunkAt),
      isVirtual: this.#isVirtual,
    };
  }

  /** Notes how much a read or a rule still lacks. The progress of any subject counts for all, because they may share a queue. */
  note(subject: unknown, missing: number, result: unknown): void {
    const answer = JSON.stringify(result ?? null);
    const earlier = this.#subjects.get(subject) ?? { fewest: missing, answer };
    this.#subjects.set(subject, { fewest: Math.min(missing, earlier.fewest), answer });
    if (missing < earlier.fewest) this.#shrunkAt = this.#timeline.now();
    if (missing < earlier.fewest || answer !== earlier.answer) this.#changedAt = this.#timeline.now();
  }

  /** Returns the time until the next look in ms, or undefined to give up. */
  nextPause(least: number = PAUSE.least): number | undefined {
    const now = this.#timeline.now();
    const deadline =
      this.#settle === undefined
        ? Math.min(this.#changedAt + this.#limit, this.#shrunkAt + MAX_LIMITS_WITH_CHANGES * this.#limit)
        : this.#start + this.#settle;
    this.#hasGivenUp ||= now >= deadline;
    if (now >= deadline) return undefined;
    const idlePause = this.#isVirtual ? Math.min((now - this.#changedAt) * PAUSE.share, PAUSE.mostIdle) : 0;
    const usualPause = Math.min((now - this.#start) * PAUSE.share, PAUSE.most);
    return Math.ceil(Math.min(Math.max(least, usualPause, idlePause), deadline - now));
  }
}
