/**
 * The search of `auto`. Each of our searches is exponentially slower than another on some histories, so they take turns
 * until one decides. Turns are counted in units of work, so the same search wins however busy the machine is.
 *
 * `jit` starts alone, and decides most histories before any other is created. After that, the search that has been charged
 * least goes next. Progress through the history is credited, so a search that advances steadily is rarely interrupted.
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
import { boundsOf } from '../models/bounds.ts';
import type { AlgorithmName } from '../result.ts';
import { BoundsSearch } from './bounds.ts';
import { FewUnknownsSearch } from './few-unknowns.ts';
import { isWorthPooling, PooledSearch } from './pooled.ts';
import { WindowSearch } from './windows.ts';

const WORK_PER_TURN = 10_000;
/** The work that `jit` does before the others start. */
const HEAD_START = 50_000;
const CREDIT_PER_COMPLETION = 200;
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
  readonly create: () => ResumableAlgorithm;
}

interface Entry {
  readonly contestant: Contestant;
  search: ResumableAlgorithm | undefined;
  work: number;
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
  #createOthers: (() => readonly Contestant[]) | undefined;

  constructor(
    model: Model<S, I, O>,
    givenOperations: PartitionOperations<I, O>,
    budget: Budget,
    read?: () => HistoryOrUndecided<S, I, O>,
  ) {
    this.#model = model;
    this.#givenOperations = givenOperations;
    this.#budget = budget;
    const jit = new JitAlgorithm(model, givenOperations, budget, read);
    const contestant = { name: 'jit', weight: 1, isComplete: true, create: () => jit } as const;
    this.#entries = [{ contestant, search: jit, work: -HEAD_START }];
    this.#createOthers = () => this.#otherContestants(jit);
  }

  run(): AlgorithmResult {
    for (;;) {
      const entry = this.#nextEntry();
      const result = this.#takeTurn(entry);
      if (result?.kind === 'undecided') this.#drop(entry);
      if (result === undefined || result.kind === 'undecided') continue;

      const { name, why } = entry.contestant;
      if (why !== undefined) this.decidedBy = { name, why };
      const isLocal = entry.search instanceof WindowSearch || entry.search instanceof BoundsSearch;
      this.#isInvalidUpToSuspects = isLocal && result.kind === 'invalid' && result.suspects!.length > 0;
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
    };
  }

  #otherContestants(jit: JitAlgorithm<S, I, O>): readonly Contestant[] {
    const model = this.#model;
    const budget = this.#budget;
    const { problem } = jit;
    // With lookahead, `jit` is nearly always the best search.
    const weight = problem.hasOpaqueOperations ? 1 : 1 / 4;
    const contestants: readonly (Contestant | false)[] = [
      boundsOf(model) !== undefined && {
        name: 'jit',
        why: 'a result is out of the bounds that earlier results set',
        weight: 1,
        create: () =>
          new BoundsSearch(model, this.#givenOperations.operations, budget, () => this.#explainedCount()),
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
        create: () =>
          new WindowSearch(model, this.#givenOperations.operations, budget, () => this.#explainedCount()),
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
    if (this.#createOthers && chargeOf(this.#entries[0]!) >= 0) {
      this.#entries.push(
        ...this.#createOthers().map((contestant) => ({ contestant, search: undefined, work: 0 })),
      );
      this.#createOthers = undefined;
    }
    return this.#entries.reduce((least, entry) => (chargeOf(entry) < chargeOf(least) ? entry : least));
  }

  /** The searches share the memory limit too. If they exceed it together, the largest is dropped. */
  #takeTurn(entry: Entry): AlgorithmResult | undefined {
    const before = this.#budget.work;
    let culprit = entry;
    try {
      const result = (entry.search ??= entry.contestant.create()).resume(WORK_PER_TURN);
      if (result) return result;

      const { explainedCount } = entry.search;
      const isStraggler = explainedCount > 0 && 2 * explainedCount < this.#explainedCount();
      entry.work += (this.#budget.work - before) * (isStraggler ? STRAGGLER_FACTOR : 1);
      culprit = this.#entries.reduce((largest, one) => (bytesOf(one) > bytesOf(largest) ? one : largest));
      this.#budget.checkMemory(this.#entries.reduce((sum, one) => sum + bytesOf(one), 0));
    } catch (error) {
      if (!(error instanceof OutOfBudget) || error.kind !== 'memory') throw error;
      if (this.#entries.every((one) => one === culprit || !one.contestant.isComplete)) throw error;
      this.#drop(culprit);
    }
    return undefined;
  }

  #drop(entry: Entry): void {
    this.#pastProgress.push(entry.search?.progress() ?? NO_PROGRESS);
    this.#entries = this.#entries.filter((other) => other !== entry);
  }
}

function chargeOf({ contestant, search, work }: Entry): number {
  return (work - CREDIT_PER_COMPLETION * (search?.explainedCount ?? 0)) / contestant.weight;
}

function bytesOf({ search }: Entry): number {
  return search?.bytes ?? 0;
}
