/**
 * What the search of a suite knows about one test, or about the tests together, and how many seeds that earns it. Costs
 * are in ms of CPU time, because a step of the tracer can take microseconds or seconds.
 */
import type { TestCase } from '../../run/command/engine.ts';
import type { JudgedTest } from '../../run/command/test-subject.ts';
import type { Selection } from '../../run/runners/suite/suite.ts';
import type { ListedTest } from '../../run/runners/suite/test-selector.ts';
import type { SearchedTest } from '../report/searched-tests.ts';

/** A test that costs more per seed is slow. */
const SLOW_MS = 400;
/** The limits of the attempts to run a test to its end for the first time. */
const LIMITS = [3000, 12_000, 48_000, 192_000] as const;
/** A first run may pay for a new tracer or for the sites of a library, so this much of a test's total is free. */
const WARM_UP_MS = 1000;
/** The seeds of a quiet test, and of one that is always skipped or unknown. A test may skip itself on one processor. */
const QUIET_SEEDS = 2;
const FRUITLESS_SEEDS = 4;

/**
 * Returns what a test may cost per round. One that costs n times as much gets every nth seed. That is twice the median, or
 * more if the slow tests would otherwise get less than a third of the time. In a search that `isTimed`, each test's time is
 * taken from the others; in any other, only slow tests get fewer seeds than were asked for.
 */
export function shareOfRound(tests: readonly TestBudget[], isTimed: boolean): number {
  const costs = tests
    .filter((test) => test.isActive && test.interval(SLOW_MS) < Infinity)
    .map(({ costPerRun }) => costPerRun)
    .sort((a, b) => a - b);
  const quick = costs.filter((cost) => cost <= SLOW_MS);
  return Math.max(
    isTimed ? 1 : SLOW_MS,
    2 * (costs[(costs.length - 1) >> 1] ?? SLOW_MS),
    quick.reduce((sum, cost) => sum + cost, 0) / 2 / Math.max(1, costs.length - quick.length),
  );
}

export class TestBudget {
  readonly selection: Selection | undefined;
  readonly test: ListedTest | undefined;
  /** A case that has reached its limit, and has not run to its end since. */
  postponed: TestCase | undefined;
  /** The round of the last case that was chosen, and the number of chosen cases. */
  lastRound = -Infinity;
  chosen = 0;
  #isActive = false;
  /** The signatures with which the selection has failed in every seed, and which no other has shown. */
  #unconfirmed: readonly string[] = [];
  #unfinishedSeed: number | undefined;
  readonly #counts = { seeds: 0, failed: 0, unknown: 0, skipped: 0, cpuMs: 0 };
  #cost = 0;
  #cuts = 0;
  readonly #startCost: () => number;

  /** `startCost` returns what the runner needs to start, which is not held against the test. */
  constructor(selection: Selection | undefined, startCost: () => number, test?: ListedTest) {
    this.selection = selection;
    this.#startCost = startCost;
    this.test = test;
  }

  /** Whether a run has started a thread or waited for an event. */
  get isActive(): boolean {
    return this.#isActive;
  }

  /** Whether a run has shown that the selection works without the other tests. */
  get isIndependent(): boolean {
    return this.#counts.seeds > this.#counts.unknown;
  }

  /** False while the only runs were cut short. */
  get isMeasured(): boolean {
    return this.postponed === undefined || this.#counts.seeds > 0;
  }

  get awaitsSecondAttempt(): boolean {
    return !this.isMeasured && this.#cuts === 1;
  }

  /** The limit of the next run, beyond its expected cost. Infinite after the last attempt. */
  get limit(): number {
    return LIMITS[this.isMeasured ? 0 : this.#cuts] ?? Infinity;
  }

  get meanCost(): number {
    return Math.max(0, (this.#cost - WARM_UP_MS) / Math.max(1, this.#counts.seeds) - this.#startCost());
  }

  /** Unlike `meanCost`, this includes the start. */
  get costPerRun(): number {
    return this.isMeasured ? this.#cost / Math.max(1, this.#counts.seeds) : this.postponed!.limit!.cpuMs;
  }

  get search(): SearchedTest['search'] {
    const { seeds, skipped } = this.#counts;
    if (this.#unfinishedSeed !== undefined) return 'unfinished';
    if (this.#unconfirmed.length > 0 && !this.isIndependent) return 'needs others';
    if (seeds === 0) return this.postponed ? 'slow' : skipped > 0 ? 'skipped' : 'not run';
    if (this.test === undefined) return 'full';
    // The start of a JVM varies by more than `SLOW_MS`.
    const isSlow = this.meanCost > Math.max(SLOW_MS, this.#startCost() / 2);
    return isSlow ? 'slow' : this.#isActive ? 'full' : 'quiet';
  }

  /** Every how many rounds the test runs, if it may cost `share` in each. Infinite while it gets no seeds. */
  interval(share: number): number {
    const { search, chosen } = this;
    // An attempt is paid for in advance, so that it cannot stall the other tests. The second comes sooner, because
    // many tests need only a little more than the first limit.
    if (!this.isMeasured) return Math.ceil((this.awaitsSecondAttempt ? LIMITS[0] / 2 : this.limit) / share);
    if (search === 'unfinished' || search === 'needs others') return Infinity;
    if (!this.isIndependent) return chosen < FRUITLESS_SEEDS ? 1 : Infinity;
    if (this.test !== undefined && !this.#isActive && chosen >= QUIET_SEEDS) return Infinity;
    return Math.max(1, Math.ceil(this.meanCost / share));
  }

  /** `signatures` are those of the failures that count. A test that fails in the same way may run alone again. */
  confirm(signatures: ReadonlySet<string>): void {
    this.#unconfirmed = this.#unconfirmed.filter((signature) => !signatures.has(signature));
  }

  add(testCase: TestCase, { verdict, isSkipped, effort }: JudgedTest): void {
    const { cpuMs = 0, activity, isCut, unconfirmed } = effort ?? {};
    const counts = this.#counts;
    counts.cpuMs += cpuMs;
    if (!isSkipped || (isCut && counts.seeds > 0)) this.#cost += cpuMs;
    if (isCut) this.#cuts++;
    if (testCase.seed === this.postponed?.seed) this.postponed = undefined;
    this.#isActive ||= isCut === true || verdict === 'invalid' || (verdict === 'unknown' && !isSkipped);
    this.#isActive ||= activity !== undefined && this.test?.isQuiet(activity) === false;
    if (isCut && isSkipped) this.postponed ??= testCase;
    else if (unconfirmed) this.#unconfirmed = unconfirmed;
    else if (isSkipped) counts.skipped++;
    else {
      if (isCut) this.#unfinishedSeed ??= testCase.seed;
      counts.seeds++;
      if (verdict !== 'valid') counts[verdict === 'invalid' ? 'failed' : 'unknown']++;
    }
  }

  get row(): SearchedTest {
    const { seeds, failed, unknown, cpuMs } = this.#counts;
    const tests = this.test && (this.test.parts?.length ?? 1);
    const unfinishedSeed = this.#unfinishedSeed ?? this.postponed?.seed;
    return { ...this.selection, tests, search: this.search, seeds, failed, unknown, cpuMs, unfinishedSeed };
  }
}
