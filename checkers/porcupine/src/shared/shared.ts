/**
 * The search of `auto`. Each of our searches is exponentially slower than another on some histories, so they take turns
 * until one decides. Turns are counted in units of work, so the same search wins however busy the machine is.
 *
 * `jit` starts alone, and decides most histories before any other is created. After that, the search that has been charged
 * least goes next. Progress is credited, so a search is rarely interrupted while it advances steadily, or steadily rules out
 * the choices before a dead end. It can save up only about as much credit as another search needs to catch up.
 *
 * A *local* search examines the place where the others have stopped. It also gets its share of their work at that place.
 */
import {
  NO_PROGRESS,
  type Algorithm,
  type AlgorithmResult,
  type HistoryOrUndecided,
  type Progress,
  type ResumableAlgorithm,
} from '../algorithm.ts';
import { OutOfBudget, type Budget } from '../budget.ts';
import { GeneralAlgorithm } from '../general/general.ts';
import { JitAlgorithm } from '../jit/jit.ts';
import type { Model, PartitionOperations } from '../model.ts';
import { reasoningOf, withoutUnobserved } from '../models/reasoning.ts';
import type { AlgorithmName } from '../result.ts';
import { BoundsSearch } from './bounds.ts';
import { FewUnknownsSearch } from './few-unknowns.ts';
import { isWorthPooling, PooledSearch } from './pooled.ts';
import { ProjectionSearch } from './projections.ts';
import { WindowSearch } from './windows.ts';

const WORK_PER_TURN = 10_000;
/** The work that `jit` does before the others start. */
const HEAD_START = 50_000;
const CREDIT_PER_COMPLETION = 200;
/** The most credit that a search can have: a base, and an amount for each completion that it has explained. */
const MAX_CREDIT = 400_000;
const MAX_CREDIT_PER_COMPLETION = 10;
/** The work of a search that has not come half as far as another counts this many times. */
const STRAGGLER_FACTOR = 4;

interface Contestant {
  readonly name: AlgorithmName;
  /** Undefined for the full search of `jit`. */
  readonly why?: string;
  /** Its share of the work, relative to the others. */
  readonly weight: number;
  /** True if it can reach both verdicts. */
  readonly isComplete?: boolean;
  /** True if it starts at the furthest place that any search has reached, and proves the history invalid up to its suspects. */
  readonly isLocal?: boolean;
  readonly create: () => ResumableAlgorithm;
}

interface Entry {
  readonly contestant: Contestant;
  search: ResumableAlgorithm | undefined;
  /** Its work, less its credit. */
  balance: number;
  /** The progress, in completions, that has already been deducted from `balance`, so that none is credited twice. */
  creditedCount: number;
  /** Its work since any search last got further. */
  stalledWork: number;
}

export class SharedSearch<S, I, O> implements Algorithm {
  decidedBy: Algorithm['decidedBy'];
  readonly #model: Model<S, I, O>;
  readonly #givenOperations: PartitionOperations<I, O>;
  readonly #budget: Budget;
  #entries: Entry[];
  /** The progress of the searches that were dropped. */
  readonly #pastProgress: Progress[] = [];
  #isInvalidUpToSuspects = false;
  #isLocated = false;
  #createOthers: (() => readonly Contestant[]) | undefined;

  constructor(
    model: Model<S, I, O>,
    givenOperations: PartitionOperations<I, O>,
    budget: Budget,
    read?: () => HistoryOrUndecided<S, I, O>,
  ) {
    this.#model = model;
    this.#givenOperations = withoutUnobserved(model, givenOperations);
    this.#budget = budget;
    const jit = new JitAlgorithm(model, this.#givenOperations, budget, read);
    const contestant = { name: 'jit', weight: 1, isComplete: true, create: () => jit } as const;
    this.#entries = [{ ...entryOf(contestant), search: jit, balance: -HEAD_START }];
    this.#createOthers = () => this.#otherContestants(jit);
  }

  run(): AlgorithmResult {
    for (;;) {
      const entry = this.#nextEntry();
      const result = this.#takeTurn(entry);
      if (result?.kind === 'undecided') this.#drop(entry);
      if (result === undefined || result.kind === 'undecided') continue;

      const { name, why, isLocal = false } = entry.contestant;
      if (why !== undefined) this.decidedBy = { name, why };
      this.#isInvalidUpToSuspects = isLocal && result.kind === 'invalid' && result.suspects.length > 0;
      this.#isLocated = entry.search instanceof ProjectionSearch;
      return result;
    }
  }

  progress(): Progress {
    const all = [
      ...this.#pastProgress,
      ...this.#entries.map(({ search }) => search?.progress() ?? NO_PROGRESS),
    ];
    const furthest = all.reduce((best, one) => (one.explainedCount > best.explainedCount ? one : best));
    const { attemptCounts } = all.find((one) => one.attemptCounts) ?? {};
    return {
      ...furthest,
      ...(attemptCounts && { attemptCounts }),
      isInvalidUpToSuspects: this.#isInvalidUpToSuspects,
      isLocated: this.#isLocated,
    };
  }

  #otherContestants(jit: JitAlgorithm<S, I, O>): readonly Contestant[] {
    const model = this.#model;
    const budget = this.#budget;
    const { problem } = jit;
    const { mayObserve, projectionsFor, suspectedParts } = reasoningOf(model);
    const deadEnd = (): number => this.#explainedCount();
    // With lookahead, `jit` is nearly always the best search.
    const weight = problem.hasOpaqueOperations ? 1 : 1 / 4;
    const contestants: readonly (Contestant | false)[] = [
      mayObserve !== undefined && {
        name: 'jit',
        why: 'a result is out of the bounds that earlier results set',
        weight: 1,
        isLocal: true,
        create: () => new BoundsSearch(model, this.#givenOperations.operations, budget, deadEnd),
      },
      (projectionsFor ?? suspectedParts) !== undefined && {
        name: 'jit',
        why: 'a few operations are invalid even for a simpler model',
        weight: 1 / 2,
        isLocal: true,
        create: () =>
          new ProjectionSearch(
            model,
            this.#givenOperations.operations,
            budget,
            deadEnd,
            () => this.progress().longestLinearization,
          ),
      },
      problem.observedRanges.size > 0 && {
        name: 'jit',
        why: 'few operations of unknown outcome in a row explain the history',
        weight,
        create: () => new FewUnknownsSearch(jit, budget),
      },
      model.effect !== undefined && {
        name: 'jit',
        why: 'a short window of the history is invalid',
        weight: weight / 2,
        isLocal: true,
        create: () => new WindowSearch(model, this.#givenOperations.operations, budget, deadEnd),
      },
      {
        name: 'general',
        why: 'it decided before jit',
        weight,
        isComplete: true,
        create: () => new GeneralAlgorithm(model, this.#givenOperations, budget),
      },
      isWorthPooling(problem) && {
        name: 'jit',
        why: 'no choice of unknown outcomes explains the history',
        weight: weight / 2,
        create: () => new PooledSearch(problem, budget),
      },
    ];
    return contestants.filter((one) => one !== false);
  }

  #explainedCount(): number {
    return Math.max(...this.#entries.map(({ search }) => search?.explainedCount ?? 0));
  }

  #nextEntry(): Entry {
    // Starting a local search takes a pass over the history, so the others must first have done as much at one place.
    const stalls = this.#entries.map(({ contestant, stalledWork }) => (contestant.isLocal ? 0 : stalledWork));
    const overdueWork = Math.max(...stalls) - HEAD_START - this.#explainedCount();
    if (this.#createOthers && (overdueWork > 0 || chargeOf(this.#entries[0]!) >= 0)) {
      this.#entries.push(...this.#createOthers().map(entryOf));
      this.#createOthers = undefined;
    }
    return (
      this.#entries.find(
        ({ contestant, stalledWork }) => contestant.isLocal && stalledWork < contestant.weight * overdueWork,
      ) ?? this.#entries.reduce((least, entry) => (chargeOf(entry) < chargeOf(least) ? entry : least))
    );
  }

  /** The searches share the memory limit too. If they exceed it together, the largest is dropped. */
  #takeTurn(entry: Entry): AlgorithmResult | undefined {
    const before = this.#budget.work;
    const place = this.#explainedCount();
    let culprit = entry;
    try {
      const result = (entry.search ??= entry.contestant.create()).resume(WORK_PER_TURN);
      if (result) return result;

      this.#charge(entry, entry.search, this.#budget.work - before, place);
      culprit = this.#entries.reduce((largest, one) => (bytesOf(one) > bytesOf(largest) ? one : largest));
      this.#budget.checkMemory(this.#entries.reduce((sum, one) => sum + bytesOf(one), 0));
    } catch (error) {
      if (!(error instanceof OutOfBudget) || error.kind !== 'memory') throw error;
      if (this.#entries.every((one) => one === culprit || !one.contestant.isComplete)) throw error;
      this.#drop(culprit);
    }
    return undefined;
  }

  /** `place` is how far any search had come before the turn. */
  #charge(entry: Entry, search: ResumableAlgorithm, work: number, place: number): void {
    const { explainedCount, retreatCount = 0 } = search;
    const isStraggler = explainedCount > 0 && 2 * explainedCount < place;
    const progress = Math.max(0, explainedCount + retreatCount - entry.creditedCount);
    entry.creditedCount += progress;
    entry.balance = Math.max(
      entry.balance + work * (isStraggler ? STRAGGLER_FACTOR : 1) - CREDIT_PER_COMPLETION * progress,
      -MAX_CREDIT - MAX_CREDIT_PER_COMPLETION * explainedCount,
    );

    entry.stalledWork += work;
    if (explainedCount > place) for (const one of this.#entries) one.stalledWork = 0;
  }

  #drop(entry: Entry): void {
    this.#pastProgress.push(entry.search?.progress() ?? NO_PROGRESS);
    this.#entries = this.#entries.filter((other) => other !== entry);
  }
}

function entryOf(contestant: Contestant): Entry {
  return { contestant, search: undefined, balance: 0, creditedCount: 0, stalledWork: 0 };
}

function chargeOf({ contestant, balance }: Entry): number {
  return balance / contestant.weight;
}

function bytesOf({ search }: Entry): number {
  return search?.bytes ?? 0;
}
