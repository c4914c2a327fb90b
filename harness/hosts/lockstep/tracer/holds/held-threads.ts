/** Parks the threads of one group for their holds, within the limits, and records what ran meanwhile. */
import { MAX_CONCURRENT_THREADS, type Hold, type ThreadName } from '../../holds/hold.ts';
import type { LoadedFile } from '../breakpoints/loaded-file.ts';
import { MILLISECOND, type Clock } from '../world/clock.ts';
import type { Thread, Wait } from '../world/thread.ts';
import { HeldTime, PROGRAM_LIMITS, ObservedTimeouts, UNKNOWN_TIMEOUT_HOLD_LIMIT } from './hold-limits.ts';

/** A hold that the limits would cut to less than this is left out, in ns. */
const MIN_HOLD_NS = 5000;

export interface HeldRecord extends ThreadName {
  readonly hold: Hold;
  readonly file: LoadedFile;
  /** In ns. */
  readonly start: number;
  end: number;
  readonly meanwhile: ThreadName[];
}

/** What one program has used of `PROGRAM_LIMITS`. */
export class HoldBudget {
  readonly time = new HeldTime();
  holds = 0;

  isSpent(now: number): boolean {
    return (
      this.holds >= PROGRAM_LIMITS.holds || this.time.totalBefore(now) + MIN_HOLD_NS > PROGRAM_LIMITS.heldTime
    );
  }
}

interface ActiveHold {
  readonly thread: Thread;
  readonly wait: Wait;
  readonly held: HeldRecord;
  readonly allowance: HoldBudget | undefined;
}

export class HeldThreads {
  readonly #clock: Clock;
  readonly #cpus: number;
  readonly #heldTime = new HeldTime();
  readonly #timeouts = new ObservedTimeouts();
  #activeHolds: ActiveHold[] = [];

  constructor(clock: Clock, cpus: number) {
    this.#clock = clock;
    this.#cpus = cpus;
  }

  /** The time at which the next held thread continues, or Infinity. */
  get nextEnd(): number {
    const { now } = this.#clock;
    return this.#activeHolds.reduce(
      (next, { held: { end } }) => (end > now ? Math.min(next, end) : next),
      Infinity,
    );
  }

  /** Returns undefined if the limits leave no time. */
  hold(
    thread: Thread,
    hold: Hold,
    file: LoadedFile,
    allowance: HoldBudget | undefined,
  ): HeldRecord | undefined {
    const { now } = this.#clock;
    if (allowance?.isSpent(now) === true) return undefined;
    const left =
      allowance === undefined ? Infinity : PROGRAM_LIMITS.heldTime - allowance.time.totalBefore(now);
    // Go reads the clock all the time. With a second processor, an idle thread waits for each new timer at once.
    const used = file.binary.isGo && this.#cpus > 1 ? undefined : thread.heldSinceClockRead;
    const unseen = used === undefined ? Infinity : UNKNOWN_TIMEOUT_HOLD_LIMIT - used;
    const end = Math.min(now + Math.min(Math.round(hold.for * MILLISECOND), left, unseen), this.#latestEnd());
    if (end - now < MIN_HOLD_NS) return undefined;
    if (used !== undefined) thread.heldSinceClockRead = used + end - now;
    const wait = { until: end, ignoresSignals: true };
    const held = { ...nameOf(thread), hold, file, start: now, end, meanwhile: [] };
    thread.park(wait, end);
    this.#activeHolds.push({ thread, wait, held, allowance });
    for (const time of [this.#heldTime, allowance?.time]) time?.setEnd(now, Math.max(time.lastHoldEnd, end));
    if (allowance !== undefined) allowance.holds++;
    return held;
  }

  /** Call after each step of a thread of the group. */
  afterStep(thread: Thread): void {
    const { now } = this.#clock;
    const wait = thread.wait?.ignoresSignals === true ? undefined : thread.wait;
    const until = wait?.until;
    if (wait !== undefined) thread.heldSinceClockRead = undefined;
    if (until !== undefined) this.#timeouts.add(now, until, this.#heldTime.totalBefore(now));
    if (this.#activeHolds.length === 0) return;
    for (const { thread: other, wait, held } of this.#activeHolds) {
      if (other === thread || other.wait !== wait) continue;
      const name = nameOf(thread);
      const isListed = held.meanwhile.some((each) => each.pid === name.pid && each.thread === name.thread);
      if (!isListed && held.meanwhile.length < MAX_CONCURRENT_THREADS) held.meanwhile.push(name);
      if (other.hasEnded) held.end = Math.min(held.end, now);
    }
    this.#activeHolds = this.#activeHolds.filter(
      ({ thread: other, wait }) => other.wait === wait && !other.hasEnded,
    );
    if (until !== undefined) this.#shortenHolds(this.#latestEnd());
  }

  #latestEnd(): number {
    const { now } = this.#clock;
    return now + Math.max(0, this.#timeouts.limit(now) - this.#heldTime.totalBefore(now));
  }

  #shortenHolds(end: number): void {
    for (const { thread, wait, held, allowance } of this.#activeHolds) {
      if (held.end <= end) continue;
      held.end = end;
      thread.park(wait, end);
      for (const time of [this.#heldTime, allowance?.time]) time?.setEnd(this.#clock.now, end);
    }
  }
}

function nameOf({ process, number }: Thread): ThreadName {
  return { pid: process.pid, thread: number };
}
