/** Decides how long a thread sleeps if it loops without blocking. See "Busy loops" in README.md. */
import type { EndlessLoop, HoldOptions, HoldSummary } from '../../client/holds/hold.ts';
import { MILLISECOND, type Clock } from '../../world/clock.ts';
import type { Thread } from '../../world/thread.ts';
import type { Breakpoints } from '../breakpoints/breakpoints.ts';
import { BusyLoops } from './busy-loops.ts';
import { findEndlessLoop, LoopPreemption } from './endless-loops.ts';

/** The virtual time that a loop has used when it is preempted, and when it has spent its budget of clock readings. */
const PREEMPTED_SLICE = MILLISECOND;
const POLLING_SLICE = MILLISECOND / 5;

interface LoopWorld {
  readonly clock: Clock;
  readonly breakpoints: Breakpoints;
}

/** The state of the held threads, for one of which a looping thread may be waiting. */
export interface LoopContext {
  /** When the next hold in the thread's group ends, or Infinity. */
  nextHoldEnd(thread: Thread): number;
  isConcurrent(thread: Thread): boolean;
  onSpinDuringHold(): void;
}

export class LoopControl {
  /** Interrupts endless loops at breakpoints. `Holds` must handle each breakpoint hit before this probe does. */
  readonly preemption: LoopPreemption | undefined;
  readonly #world: LoopWorld;
  readonly #options: HoldOptions['loops'];
  readonly #context: LoopContext;
  readonly #busyLoops: BusyLoops | undefined;
  #stalledLoop: EndlessLoop | undefined;

  constructor(world: LoopWorld, options: HoldOptions['loops'], context: LoopContext) {
    this.#world = world;
    this.#options = options;
    this.#context = context;
    if (options?.slowFrom !== undefined) this.#busyLoops = new BusyLoops(options.slowFrom * MILLISECOND);
    if (options !== undefined && options.endless.length > 0)
      this.preemption = new LoopPreemption(
        options.endless,
        (thread) => this.endOfSlowdown(thread) ?? world.clock.deadlineAfter(PREEMPTED_SLICE),
      );
  }

  get summary(): Pick<HoldSummary, 'loops' | 'hasSlowedLoops' | 'hasPreemptedLoops' | 'stalledLoop'> {
    return {
      loops: this.#options,
      hasSlowedLoops: this.#busyLoops?.hasSlowed === true,
      hasPreemptedLoops: this.preemption?.hasPreempted,
      stalledLoop: this.#stalledLoop,
    };
  }

  afterStep(thread: Thread): void {
    this.#busyLoops?.afterStep(thread, this.#world.clock.now);
  }

  /** Call when a loop has stalled the run. Records it, so that the next run can preempt it. */
  onEndlessLoop(thread: Thread): void {
    if (this.#options !== undefined && this.#context.isConcurrent(thread))
      this.#stalledLoop = findEndlessLoop(thread, this.#world.breakpoints);
  }

  /**
   * Call for a thread that loops without blocking. It may be waiting for a held thread, so it should sleep until the
   * returned time. Returns undefined if it need not sleep.
   */
  endOfBusyWait(thread: Thread, isSpinning: boolean): number | undefined {
    const end = this.#context.nextHoldEnd(thread);
    if (end === Infinity) return isSpinning ? undefined : this.endOfSlowdown(thread, POLLING_SLICE);
    if (isSpinning) this.#context.onSpinDuringHold();
    return end;
  }

  /** Returns the wake-up time of a thread that has looped for `duration` ns without blocking, or undefined if it may keep running. */
  endOfSlowdown(thread: Thread, duration = PREEMPTED_SLICE): number | undefined {
    return this.#busyLoops?.sleepDeadline(thread, this.#world.clock.now, duration);
  }
}
