/** Parks the threads of one group for their holds, within the limits, and records what ran meanwhile. */
import { MAX_CONCURRENT_THREADS, type Hold, type ThreadName } from '../../client/holds/hold.ts';
import type { LoadedFile } from '../breakpoints/loaded-file.ts';
import { MILLISECOND, type Clock } from '../../world/clock.ts';
import type { Thread } from '../../world/thread.ts';
import {
  HeldTimeCounter,
  limitHold,
  MIN_HOLD_NS,
  PROGRAM_LIMITS,
  type ObservedTimeouts,
} from './hold-limits.ts';

export interface HeldThreadRecord extends ThreadName {
  readonly hold: Hold;
  /** Undefined for a late event. */
  readonly file: LoadedFile | undefined;
  /** In ns. */
  readonly start: number;
  end: number;
  readonly meanwhile: ThreadName[];
}

/** What one program has used of `PROGRAM_LIMITS`. */
export class HoldBudget {
  readonly time = new HeldTimeCounter();
  holds = 0;

  isSpent(now: number): boolean {
    return (
      this.holds >= PROGRAM_LIMITS.holds || this.time.totalBefore(now) + MIN_HOLD_NS > PROGRAM_LIMITS.heldTime
    );
  }
}

/** A parked thread, or data that is held back. */
interface Delay {
  readonly thread?: Thread;
  hasten(end: number): void;
  isPending(): boolean;
}

interface ActiveHold {
  readonly delay: Delay;
  readonly record: HeldThreadRecord;
  readonly budget: HoldBudget | undefined;
}

export class HeldThreads {
  readonly #clock: Clock;
  readonly #cpus: number;
  readonly #heldTime = new HeldTimeCounter();
  readonly #timeouts: ObservedTimeouts | undefined;
  #activeHolds: ActiveHold[] = [];

  /** Without `timeouts`, holds may outlast any timeout. */
  constructor(clock: Clock, cpus: number, timeouts: ObservedTimeouts | undefined) {
    this.#timeouts = timeouts;
    this.#clock = clock;
    this.#cpus = cpus;
  }

  /** The time at which the next held thread continues, or Infinity. */
  get nextEnd(): number {
    const { now } = this.#clock;
    return this.#activeHolds.reduce(
      (next, { record: { end } }) => (end > now ? Math.min(next, end) : next),
      Infinity,
    );
  }

  /** Returns undefined if the limits leave no time. With `holdData`, the thread continues, and only its data waits. */
  holdThread(
    thread: Thread,
    hold: Hold,
    file: LoadedFile | undefined,
    budget: HoldBudget | undefined,
    holdData?: (end: number) => Delay,
  ): HeldThreadRecord | undefined {
    const { now } = this.#clock;
    // Go reads the clock all the time. With a second processor, an idle thread waits for each new timer at once.
    const used =
      holdData !== undefined || (file?.binary.isGo === true && this.#cpus > 1)
        ? undefined
        : thread.heldSinceClockRead;
    const { duration } = limitHold({
      requested: Math.round(hold.for * MILLISECOND),
      used: budget && { heldTime: budget.time.totalBefore(now), holds: budget.holds },
      leftOfTimeouts: this.#latestEnd() - now,
      heldSinceClockRead: this.#timeouts && used,
    });
    if (duration === 0) return undefined;
    const end = now + duration;
    if (used !== undefined) thread.heldSinceClockRead = used + duration;
    const record = { ...identifyThread(thread), hold, file, start: now, end, meanwhile: [] };
    this.#activeHolds.push({ delay: holdData?.(end) ?? park(thread, end), record, budget });
    for (const time of [this.#heldTime, budget?.time]) time?.setEnd(now, Math.max(time.lastHoldEnd, end));
    if (budget !== undefined) budget.holds++;
    return record;
  }

  /** Call after each step. If the thread now waits for at least `shortestTimeout` ns, holds are cut so that it does not time out. */
  afterStep(thread: Thread, shortestTimeout: number): void {
    if (thread.isRuntimeService) return;
    const { now } = this.#clock;
    const wait = thread.wait?.ignoresSignals === true ? undefined : thread.wait;
    const until = wait?.deadline;
    // A thread that yields after many readings of the clock is still watching its deadline.
    if (wait !== undefined && !thread.isBusy) thread.heldSinceClockRead = undefined;
    if (until !== undefined)
      this.#timeouts?.add(now, until, this.#heldTime.totalBefore(now), shortestTimeout);
    if (this.#activeHolds.length === 0) return;
    for (const { delay, record } of this.#activeHolds) {
      const other = delay.thread;
      // A sender that fills its buffer releases its data early.
      if (other === undefined && !delay.isPending()) record.end = Math.min(record.end, now);
      if (other === undefined || other === thread || !delay.isPending()) continue;
      const name = identifyThread(thread);
      const isListed = record.meanwhile.some(
        (otherThread) => otherThread.pid === name.pid && otherThread.thread === name.thread,
      );
      if (!isListed && record.meanwhile.length < MAX_CONCURRENT_THREADS) record.meanwhile.push(name);
      if (other.hasEnded) record.end = Math.min(record.end, now);
    }
    this.#activeHolds = this.#activeHolds.filter(
      ({ delay }) => delay.isPending() && delay.thread?.hasEnded !== true,
    );
    if (until !== undefined) this.#shortenHolds(this.#latestEnd());
  }

  #latestEnd(): number {
    const { now } = this.#clock;
    return now + Math.max(0, (this.#timeouts?.limit(now) ?? Infinity) - this.#heldTime.totalBefore(now));
  }

  #shortenHolds(end: number): void {
    for (const { delay, record, budget } of this.#activeHolds) {
      if (record.end <= end) continue;
      record.end = end;
      delay.hasten(end);
      for (const time of [this.#heldTime, budget?.time]) time?.setEnd(this.#clock.now, end);
    }
  }
}

function park(thread: Thread, end: number): Delay {
  const wait = { deadline: end, ignoresSignals: true };
  thread.park(wait, end);
  return { thread, hasten: (earlier) => thread.park(wait, earlier), isPending: () => thread.wait === wait };
}

function identifyThread({ process, number }: Thread): ThreadName {
  return { pid: process.id, thread: number };
}
