/**
 * Time limit, memory limit and cancellation of a check. Every search calls `tick`. A search that exceeds its budget
 * ends with an exception, which `check.ts` turns into the verdict `unknown`.
 */
import type { CheckOptions, UnknownReason } from './result.ts';

const DEFAULT_MEMORY_BYTES = 2 ** 30;
/** Reading the clock costs more than a search step. */
const TICKS_PER_CLOCK_READ = 512;

export class OutOfBudget extends Error {
  readonly kind: UnknownReason['kind'];

  constructor(kind: UnknownReason['kind'], message: string) {
    super(message);
    this.name = 'OutOfBudget';
    this.kind = kind;
  }
}

export class Budget {
  readonly #options: CheckOptions;
  readonly #deadline: number;
  readonly #onClockRead: (now: number) => void;
  #ticks = 0;
  #ticksLeft: number;
  #areLimitsDisabled = false;

  /** `ticks` limits the units of work. `onLook` is called with the current time on each budget check. */
  constructor(
    options: CheckOptions,
    deadline = performance.now() + (options.timeout ?? Infinity),
    ticks = Infinity,
    onLook: (now: number) => void = () => {},
  ) {
    this.#options = options;
    this.#deadline = deadline;
    this.#ticksLeft = ticks;
    this.#onClockRead = onLook;
  }

  /** Returns a sub-budget limited to `ticks` units of work, for a task that may fail without harm. */
  subBudgetByWork(ticks: number): Budget {
    return new Budget(this.#options, this.#deadline, ticks, this.#onClockRead);
  }

  /** Returns a sub-budget limited to `ms` milliseconds. */
  subBudgetByTime(ms: number): Budget {
    const deadline = Math.min(performance.now() + ms, this.#deadline);
    return new Budget(this.#options, deadline, Infinity, this.#onClockRead);
  }

  /** Remaining time in ms. */
  get remainingMs(): number {
    return Math.max(0, this.#deadline - performance.now());
  }

  get isPastDeadline(): boolean {
    return performance.now() >= this.#deadline;
  }

  /** Counts one unit of work: a branch, a model step or an operation read. */
  tick(): void {
    if (++this.#ticks < TICKS_PER_CLOCK_READ) return;
    this.#ticks = 0;
    this.#ticksLeft -= TICKS_PER_CLOCK_READ;
    this.checkLimits();
  }

  /** Counts several units at once, for work that is too cheap to count individually. */
  spend(units: number): void {
    this.#ticks += units;
    if (this.#ticks < TICKS_PER_CLOCK_READ) return;
    this.#ticksLeft -= this.#ticks;
    this.#ticks = 0;
    this.checkLimits();
  }

  /** Disables the time, work and abort checks. Used after the search, for the bounded work of reporting. */
  disableLimits(): void {
    this.#areLimitsDisabled = true;
  }

  checkLimits(): void {
    if (this.#areLimitsDisabled) return;
    if (this.#options.signal?.aborted) throw new OutOfBudget('aborted', 'the check was aborted');
    const now = performance.now();
    this.#onClockRead(now);
    if (this.#ticksLeft < 0 || now > this.#deadline) {
      throw new OutOfBudget('timeout', `no verdict within ${this.#options.timeout} ms`);
    }
  }

  /** Throws `OutOfBudget` if `bytes`, the current or upcoming memory use of a partition's search, exceeds the limit. */
  checkMemory(bytes: number): void {
    const maxBytes = this.#options.memory ?? DEFAULT_MEMORY_BYTES;
    if (bytes > maxBytes) {
      throw new OutOfBudget('memory', `the search needs more than ${Math.round(maxBytes / 2 ** 20)} MiB`);
    }
  }
}
