/**
 * Time, work and memory limits for a check. Work is counted in units of about one graph edge visited, so a limit on work
 * gives the same verdict on every machine.
 */

/** Approximate work per millisecond of CPU time. */
export const WORK_PER_MS = 100_000;
/** Reading the clock costs more than a unit of work. */
const WORK_PER_CLOCK_READ = 200_000;

export type LimitedResource = 'time' | 'work' | 'memory';

export class OutOfBudget extends Error {
  readonly resource: LimitedResource;

  constructor(resource: LimitedResource) {
    super(`out of ${resource}`);
    this.resource = resource;
  }
}

export interface BudgetLimits {
  /** The deadline, as a `performance.now()` value. */
  readonly deadline?: number;
  readonly work?: number;
  /** The memory limit in bytes. */
  readonly memory?: number;
}

export class Budget {
  readonly #deadline: number;
  readonly #memory: number;
  readonly #parent: Budget | undefined;
  #remainingWork: number;
  #workSinceClockRead = 0;

  constructor(
    { deadline = Infinity, work = Infinity, memory = Infinity }: BudgetLimits = {},
    parent?: Budget,
  ) {
    this.#deadline = deadline;
    this.#remainingWork = work;
    this.#memory = memory;
    this.#parent = parent;
  }

  /** The work that remains. */
  get remainingWork(): number {
    return this.#remainingWork;
  }

  /**
   * Returns a sub-budget of at most `work` units, with `reserved` fewer bytes of memory. Its work is also charged to
   * this budget.
   */
  subBudget(work: number, reserved = 0): Budget {
    return new Budget({ work: Math.min(work, this.#remainingWork), memory: this.#memory - reserved }, this);
  }

  /** Call before doing the work. Throws `OutOfBudget`; work that is refused is not charged. */
  spend(work: number): void {
    if (work > this.#remainingWork) throw new OutOfBudget('work');
    this.#parent?.spend(work);
    this.#remainingWork -= work;
    this.#workSinceClockRead += work;
    if (this.#workSinceClockRead < WORK_PER_CLOCK_READ || this.#deadline === Infinity) return;
    if (performance.now() > this.#deadline) throw new OutOfBudget('time');
    this.#workSinceClockRead = 0;
  }

  /** Throws `OutOfBudget` if `bytes` exceeds the memory limit. Call before allocating, with the caller's new total. */
  checkMemory(bytes: number): void {
    if (bytes > this.#memory) throw new OutOfBudget('memory');
  }
}

/** Returns the result of `task`, or the error if its budget ran out. */
export function catchOutOfBudget<T>(task: () => T): T | OutOfBudget {
  try {
    return task();
  } catch (error) {
    if (error instanceof OutOfBudget) return error;
    throw error;
  }
}
