/**
 * Chooses the cases of `exec` for a suite. Each *round* has one seed. Until the suite is divided (`suite-division.ts`), a
 * round runs the whole command. Afterwards, the tests whose budgets allow it run alone, and some rounds also run the tests
 * together. Cases are chosen in *batches*, each from the outcomes of all earlier ones, so the same outcomes give the same
 * cases with any number of jobs.
 */
import { signatureOf } from '../../judge/findings/finding.ts';
import type { TestCase } from '../../run/command/engine.ts';
import type { JudgedTest, ListedSuite } from '../../run/command/test-subject.ts';
import type { ListedTest } from '../../run/runners/suite/test-selector.ts';
import type { SearchedTest } from '../report/searched-tests.ts';
import { placeInCampaign } from '../shards/shard.ts';
import { affordableParts, slowStartsPerRound } from './suite-division.ts';
import { shareOfRound, TestBudget } from './test-budget.ts';
import { seedsOfShard, type SeedRange, type TestStrategy } from './test-strategy.ts';

/** A seed is given up after this many ms of CPU time, if its tests are known to need less. */
const FINAL_LIMIT = 120_000;
/**
 * The limit for the last run of the whole command. Some stress tests would take hours under the tracer. The limit does not
 * depend on the number of seeds, because no campaign passes without this run: a lower one would only turn a pass into `unknown`.
 */
const WHOLE_LIMIT = 600_000;
/** The limit for a run of a suite that is not divided. Cutting it short is only worthwhile for a stress test. */
const UNDIVIDED_LIMIT = 12_000;
/** The limits are higher by this many times the expected cost. */
const LIMIT_FACTOR = 3;
/** The tests run together in one of this many rounds, or in each if too few run alone. */
const TOGETHER_INTERVAL = 4;
/** Batches double in length up to this many rounds. */
const MAX_BATCH_ROUNDS = 128;
/** What a test is expected to add to the first run of the whole command. */
const TYPICAL_TEST_MS = { compiled: 10, interpreted: 30 } as const;
const MAX_CONFIRMED_SIGNATURES = 200;

const keyOf = ({ seed, selection }: TestCase): string =>
  JSON.stringify([seed, selection?.only, selection?.skip, selection?.quiet]);

export interface SuiteProgress {
  /** The seeds whose runs have all finished. */
  readonly seeds: number;
  /** The estimated share of the work that is done. Undefined while the cost of a run is not known. */
  readonly share: number | undefined;
}

type Intervals = readonly (readonly [TestBudget, number])[];

export class SuiteStrategy implements TestStrategy {
  readonly required: number;
  readonly total = Infinity;
  readonly #command: string;
  readonly #suite: ListedSuite;
  readonly #range: SeedRange;
  readonly #onNote: (line: string) => void;
  readonly #namedAsSlow = new Set<TestBudget>();
  /** The cases of earlier findings, which do not run a second time. */
  readonly #reruns: ReadonlySet<string>;
  readonly #whole: TestBudget;
  /** The runs without the slow tests, by the list of those. */
  readonly #rests = new Map<string, TestBudget>();
  readonly #owners = new WeakMap<TestCase, TestBudget>();
  readonly #confirmed = new Set<string>();
  readonly #batches: Iterator<readonly TestCase[], undefined>;
  /** The cheapest run that has passed shows what an interpreter needs to start. */
  #cheapestRun: number | undefined;
  readonly #startCost = (): number => (this.#suite.startsSlowly ? (this.#cheapestRun ?? 0) : 0);
  #tests: readonly TestBudget[];
  /** The rest of the batch, last case first. */
  #batch: TestCase[] = [];
  /** The cases that have been chosen and not counted, with their rounds. */
  readonly #pending = new Map<TestCase, number>();
  /** The first round after the current batch, and what is expected to run from then on. */
  #outlook: { readonly round: number; readonly intervals: Intervals | undefined } = {
    round: 0,
    intervals: undefined,
  };
  #spentMs = 0;

  constructor(
    command: string,
    suite: ListedSuite,
    range: SeedRange,
    reruns: readonly TestCase[],
    onNote: (line: string) => void,
  ) {
    this.#command = command;
    this.#suite = suite;
    this.#range = range;
    this.#onNote = onNote;
    this.required = reruns.length;
    this.#reruns = new Set(reruns.map(keyOf));
    this.#whole = new TestBudget(undefined, this.#startCost);
    this.#tests = suite.tests.map((test) => this.#budgetOf(test));
    this.#batches = this.#listBatches(reruns);
  }

  awaitsOutcomes(): boolean {
    return this.#batch.length === 0;
  }

  caseAt(): TestCase | undefined {
    while (this.#batch.length === 0) {
      const { value } = this.#batches.next();
      if (value === undefined) return undefined;
      this.#batch = value.toReversed();
    }
    return this.#batch.pop();
  }

  /** Finishes the runs that were cut short, since any of them may yet fail. */
  *closingCases(): Generator<TestCase, undefined> {
    this.#outlook = { ...this.#outlook, intervals: undefined };
    if (!this.#whole.isMeasured) yield this.#lastAttemptOfWhole();
    if (!this.#whole.isMeasured || this.#whole.search === 'unfinished') return;
    for (const budget of this.#all)
      if (this.#needsLastAttempt(budget))
        yield this.#caseOf(budget, budget.postponed!.seed, { cpuMs: FINAL_LIMIT, isFinal: true });
  }

  /** The CPU time that `closingCases` may need, in ms. */
  get closingMs(): number {
    if (!this.#whole.isMeasured) return WHOLE_LIMIT;
    return FINAL_LIMIT * this.#all.filter((budget) => this.#needsLastAttempt(budget)).length;
  }

  get progress(): SuiteProgress {
    const { round, intervals } = this.#outlook;
    const [seeds = round] = this.#pending.values();
    const pending = [...this.#pending.keys()].map((testCase) => this.#owners.get(testCase)!);
    const isKnown = this.closingMs === 0 && pending.every(({ costPerRun }) => costPerRun > 0);
    if (intervals === undefined || !isKnown) return { seeds, share: undefined };
    const perRound = intervals.reduce((sum, [budget, interval]) => sum + budget.costPerRun / interval, 0);
    const leftMs = pending.reduce(
      (sum, { costPerRun }) => sum + costPerRun,
      perRound * (seedsOfShard(this.#range) - round),
    );
    return { seeds, share: this.#spentMs / (this.#spentMs + leftMs) };
  }

  /** Call for each case, in order. */
  add(testCase: TestCase, outcome: JudgedTest): void {
    const budget = this.#owners.get(testCase);
    if (budget === undefined) return;
    this.#pending.delete(testCase);
    this.#spentMs += outcome.effort?.cpuMs ?? 0;
    if (outcome.verdict === 'valid')
      this.#cheapestRun = Math.min(this.#cheapestRun ?? Infinity, outcome.effort!.cpuMs);
    budget.add(testCase, outcome);
    if (budget.search === 'slow' && budget.test && !budget.test.parts && !this.#namedAsSlow.has(budget)) {
      this.#namedAsSlow.add(budget);
      this.#onNote(`${budget.test.name} is slow, so it gets fewer seeds`);
    }
    for (const signature of outcome.findings.map(signatureOf)) {
      if (this.#confirmed.has(signature) || this.#confirmed.size === MAX_CONFIRMED_SIGNATURES) continue;
      this.#confirmed.add(signature);
      for (const other of this.#all) other.confirm(this.#confirmed);
    }
  }

  get searched(): readonly SearchedTest[] {
    return this.#all.map(({ row }) => row);
  }

  get #all(): readonly TestBudget[] {
    return [...this.#tests, ...this.#rests.values(), this.#whole];
  }

  #lastAttemptOfWhole(): TestCase {
    const testCase = this.#caseOf(this.#whole, this.#whole.postponed!.seed, {
      cpuMs: WHOLE_LIMIT,
      isFinal: true,
    });
    const extent =
      this.#range.seeds === Infinity
        ? 'as far as the time allows'
        : `for at most ${Math.round(testCase.limit!.cpuMs / 60_000)} minutes of CPU time`;
    this.#onNote(
      `running the whole suite once, ${extent}; --skip leaves out a slow test, and --for sets a limit`,
    );
    return testCase;
  }

  /** The whole command stands in for a slow test, unless that took longer alone. */
  #needsLastAttempt({ postponed, isMeasured }: TestBudget): boolean {
    return postponed !== undefined && (isMeasured || postponed.limit!.cpuMs > this.#whole.meanCost);
  }

  get #affordableParts(): number {
    return affordableParts({
      seeds: this.#range.seeds,
      startsSlowly: this.#suite.startsSlowly === true,
      isBlocked: this.#whole.chosen > 0 && !this.#whole.isIndependent,
      spentMs: this.#spentMs,
    });
  }

  get #isDivisible(): boolean {
    const [first, second] = this.#tests;
    // A run of the only file would be a run of the whole command.
    return (
      (second === undefined ? (first?.test?.parts?.length ?? 1) : this.#tests.length) <= this.#affordableParts
    );
  }

  *#listBatches(reruns: readonly TestCase[]): Generator<readonly TestCase[], undefined> {
    const rounds = seedsOfShard(this.#range);
    const whole = this.#whole;
    yield reruns.map((rerun) => this.#rerunOf(rerun));
    if (rounds === 0) return;
    yield this.#choose(whole, 0, this.#isDivisible ? whole.limit : UNDIVIDED_LIMIT);
    let round = 1;
    while (!this.#isDivisible) {
      if (!whole.isMeasured) yield [this.#lastAttemptOfWhole()];
      if (round === rounds || whole.interval(Infinity) === Infinity) return;
      const mayChange = rounds === Infinity || !whole.isIndependent;
      const end = Math.min(rounds, round + Math.min(mayChange ? round : Infinity, MAX_BATCH_ROUNDS));
      const batch: TestCase[] = [];
      for (; round < end; round++) batch.push(...this.#choose(whole, round, UNDIVIDED_LIMIT));
      this.#outlook = { round, intervals: [[whole, 1]] };
      yield batch;
    }
    yield* this.#listDividedBatches(round - 1, rounds);
  }

  /** The whole command has already run in the round `first`. */
  *#listDividedBatches(first: number, rounds: number): Generator<readonly TestCase[], undefined> {
    for (let round = first; round < rounds;) {
      const end = Math.min(rounds, round + Math.max(1, Math.min(round - first, MAX_BATCH_ROUNDS)));
      const batch: TestCase[] = [];
      const intervals = new Map(
        this.#intervals().filter(([{ test }]) => round > first || test !== undefined),
      );
      this.#outlook = { round: end, intervals: round > first ? [...intervals] : undefined };
      for (; round < end; round++)
        for (const [budget, interval] of intervals) {
          if (round - budget.lastRound < interval) continue;
          batch.push(...this.#choose(budget, round));
          if (!budget.isMeasured) intervals.delete(budget);
        }
      yield batch;
      yield this.#divideFiles().flatMap((part) => this.#choose(part, end - 1));
      if (this.#intervals().length === 0) return;
    }
    // After a few rounds, a test of some seconds would otherwise have to wait for the slowest one in the whole command.
    yield this.#tests
      .filter((test) => test.awaitsSecondAttempt)
      .flatMap((test) => this.#choose(test, rounds));
  }

  /** Returns the budgets that still get seeds, and every how many rounds. */
  #intervals(): Intervals {
    const least = this.#leastTestInterval;
    const share = shareOfRound(this.#tests, this.#range.seeds === Infinity);
    return [
      ...this.#tests.map((test) => [test, Math.max(least, test.interval(share))] as const),
      ...this.#togetherIntervals(share),
    ].filter(([, interval]) => interval < Infinity);
  }

  get #leastTestInterval(): number {
    const starts = this.#suite.startsSlowly ? this.#tests.filter(({ isActive }) => isActive).length : 0;
    return Math.ceil(starts / slowStartsPerRound(this.#range.seeds));
  }

  /** If some tests are slow, the others run together without them, and the whole command only as often as the slowest. */
  #togetherIntervals(share: number): Intervals {
    const tests = this.#tests;
    const slow = tests.filter(({ search }) => search === 'slow');
    const isOnlySearch =
      tests.some(({ search }) => search === 'needs others') || tests.every(({ isActive }) => !isActive);
    const least = isOnlySearch || this.#leastTestInterval > 1 ? 1 : TOGETHER_INTERVAL;
    // The whole command would not get past a test that has not ended alone.
    const isBlocked = !this.#whole.isMeasured && slow.some(({ isMeasured }) => !isMeasured);
    const wholeInterval = isBlocked ? Infinity : this.#whole.interval(share * (slow.length || tests.length));
    const whole = [this.#whole, least * wholeInterval] as const;
    if (slow.length === 0 || tests.length - slow.length < 2 || !this.#suite.canSkip) return [whole];
    const skip = slow.map(({ test }) => test!.name);
    const rest = this.#rests.get(skip.join('\n')) ?? new TestBudget({ skip }, this.#startCost);
    this.#rests.set(skip.join('\n'), rest);
    return [whole, [rest, least * rest.interval(share * tests.length)]];
  }

  /** Replaces the files that are not quiet by their tests, as far as that is affordable, and returns those. */
  #divideFiles(): readonly TestBudget[] {
    const before = new Set(this.#tests);
    const divided = new Set<TestBudget>();
    let spare = this.#affordableParts - before.size;
    // The costliest file comes first, because a stress test in it keeps the others from their seeds.
    for (const file of this.#tests.toSorted((a, b) => b.costPerRun - a.costPerRun)) {
      const parts = file.test?.parts;
      if (!file.isActive || parts === undefined || parts.length - 1 > spare) continue;
      divided.add(file);
      spare -= parts.length - 1;
    }
    this.#tests = this.#tests.flatMap((budget) =>
      divided.has(budget) ? budget.test!.parts!.map((part) => this.#budgetOf(part)) : budget,
    );
    return this.#tests.filter((budget) => !before.has(budget));
  }

  #rerunOf({ seed, selection }: TestCase): TestCase {
    const own = this.#all.find((budget) => JSON.stringify(budget.selection) === JSON.stringify(selection));
    return this.#caseOf(own ?? new TestBudget(selection, this.#startCost), seed, undefined);
  }

  #choose(budget: TestBudget, round: number, cpuMs = budget.limit): readonly TestCase[] {
    const { firstSeed, shard } = this.#range;
    const seed = budget.isMeasured ? firstSeed + placeInCampaign(shard, round) : budget.postponed!.seed;
    const testCase = this.#caseOf(budget, seed, { cpuMs, isFinal: false });
    budget.lastRound = round;
    if (budget.isMeasured) budget.chosen++;
    if (this.#reruns.has(keyOf(testCase))) return [];
    this.#pending.set(testCase, round);
    return [testCase];
  }

  #caseOf(budget: TestBudget, seed: number, limit: TestCase['limit']): TestCase {
    const { selection, test } = budget;
    const included = test ? [] : this.#tests.filter((other) => !selection?.skip?.includes(other.test!.name));
    const typical = TYPICAL_TEST_MS[this.#suite.startsSlowly ? 'interpreted' : 'compiled'];
    const expectedCost = included.reduce(
      (sum, other) => sum + other.meanCost + typical * (other.test!.parts?.length ?? 1),
      0,
    );
    const margin =
      LIMIT_FACTOR *
      (this.#suite.listingMs + Math.max(expectedCost, budget.isMeasured ? budget.costPerRun : 0));
    const testCase = {
      test: this.#command,
      seed,
      ...(limit && { limit: { ...limit, cpuMs: Math.ceil(limit.cpuMs + margin) } }),
      ...(selection && { selection }),
      ...(selection && !budget.isIndependent && { confirmed: [...this.#confirmed] }),
      ...(test && !budget.isActive && { measuresActivity: true }),
    };
    this.#owners.set(testCase, budget);
    return testCase;
  }

  #budgetOf(test: ListedTest): TestBudget {
    return new TestBudget({ only: test.name }, this.#startCost, test);
  }
}
