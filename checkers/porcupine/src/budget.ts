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

/** Tests the name, because a model may come from another copy of this package. */
export function isOutOfBudget(error: unknown): boolean {
  return error instanceof Error && error.name === 'OutOfBudget';
}

export class Budget {
  readonly #options: CheckOptions;
  readonly #deadline: number;
  readonly #onClockRead: (now: number) => void;
  /** Shared with all sub-budgets, so that their work also counts against this budget. */
  #meter = { work: 0, nextClockRead: TICKS_PER_CLOCK_READ };
  readonly #maxWork: number;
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
    this.#maxWork = ticks;
    this.#onClockRead = onLook;
  }

  /** Returns a sub-budget limited to `ticks` units of work, for a task that may fail without harm. */
  subBudgetByWork(ticks: number): Budget {
    return this.#subBudget(this.#deadline, Math.min(this.work + ticks, this.#maxWork));
  }

  /** Returns a sub-budget limited to `ms` milliseconds. */
  subBudgetByTime(ms: number): Budget {
    return this.#subBudget(Math.min(performance.now() + ms, this.#deadline), this.#maxWork);
  }

  #subBudget(deadline: number, maxWork: number): Budget {
    const budget = new Budget(this.#options, deadline, maxWork, this.#onClockRead);
    budget.#meter = this.#meter;
    return budget;
  }

  /** The units of work that the whole check has done so far. */
  get work(): number {
    return this.#meter.work;
  }

  get isSpent(): boolean {
    return this.work > this.#maxWork || this.isPastDeadline || this.#options.signal?.aborted === true;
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
    this.spend(1);
  }

  /** Call before a step of the model. A step can take any time, so no count of steps can stand in for the clock. */
  checkDeadline(): void {
    if (this.#deadline !== Infinity && this.isPastDeadline) this.checkLimits();
  }

  /** Counts several units at once, for work that is too cheap to count individually. */
  spend(units: number): void {
    const meter = this.#meter;
    meter.work += units;
    if (meter.work < meter.nextClockRead) return;
    meter.nextClockRead = meter.work + TICKS_PER_CLOCK_READ;
    this.checkLimits();
  }

  /** Disables the time, work and abort checks. Used after the search, for the bounded work of reporting. */
  disableLimits(): void {
    this.#areLimitsDisabled = true;
  }

  get areLimitsDisabled(): boolean {
    return this.#areLimitsDisabled;
  }

  checkLimits(): void {
    if (this.#areLimitsDisabled) return;
    if (this.#options.signal?.aborted) throw new OutOfBudget('aborted', 'the check was aborted');
    const now = performance.now();
    this.#onClockRead(now);
    if (this.work > this.#maxWork || now > this.#deadline) {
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

let currentBudget: Budget | undefined;

/** Runs `task`, during which `checkCurrentDeadline` refers to `budget`. */
export function withCurrentBudget<T>(budget: Budget, task: () => T): T {
  const outer = currentBudget;
  currentBudget = budget;
  try {
    return task();
  } finally {
    currentBudget = outer;
  }
}

/** Like `Budget.checkMemory`, for a structure that has no budget. Does nothing outside a search. */
export function checkCurrentMemory(bytes: number): void {
  if (currentBudget?.areLimitsDisabled === false) currentBudget.checkMemory(bytes);
}

/** Like `Budget.checkDeadline`, for public functions that take no budget. Does nothing outside a check. */
export function checkCurrentDeadline(): void {
  currentBudget?.checkDeadline();
}
