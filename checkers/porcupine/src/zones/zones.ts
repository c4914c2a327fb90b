/**
 * Decides histories in which each observed state has only one possible producer, for example because all written values
 * are distinct. The reads-from relation then determines almost everything, so no search is needed (Gibbons & Korach,
 * "Testing shared memories", 1997; see `order.ts`). Extended to chains of cas and appends (`versions.ts`), unknown
 * outcomes (`evidence.ts`) and failed cas (`placement.ts`).
 *
 * Time and memory are nearly linear, so the search memory limit is not enforced. Histories that this algorithm cannot
 * decide are left to a search.
 */
import { LazyLinearization, type Algorithm, type AlgorithmResult, type Progress } from '../algorithm.ts';
import { OutOfBudget, type Budget } from '../budget.ts';
import type { PartitionOperations, Model } from '../model.ts';
import { buildBlocks } from './blocks.ts';
import { collectEvidence } from './evidence.ts';
import { longestValidPrefix, pendingEffectsAreUnchanged, type PrefixResult } from './first-violation.ts';
import { prefixUntil, toNumberedHistory, undecided, type History, type Undecided } from './history.ts';
import { NONE } from '../kinds.ts';
import { orderBlocks } from './order.ts';
import { placeOperations } from './placement.ts';
import { versionsOf, type Versions } from './versions.ts';

/** Creates the algorithm. `read` returns the numeric history, if the operations were already recorded as rows. */
export function zones<S, I, O>(
  model: Model<S, I, O>,
  given: PartitionOperations<I, O>,
  budget: Budget,
  read?: () => History<S, I, O> | Undecided,
): Algorithm {
  return new Zones(model, given, budget, read);
}

const NO_PROGRESS: Progress = { explained: 0, longest: [] };

class Zones<S, I, O> implements Algorithm {
  readonly #model: Model<S, I, O>;
  readonly #givenOperations: PartitionOperations<I, O>;
  readonly #budget: Budget;
  readonly #readHistory: (() => History<S, I, O> | Undecided) | undefined;
  #explainedProgress = (): Progress => NO_PROGRESS;

  constructor(
    model: Model<S, I, O>,
    given: PartitionOperations<I, O>,
    budget: Budget,
    read: (() => History<S, I, O> | Undecided) | undefined,
  ) {
    this.#model = model;
    this.#givenOperations = given;
    this.#budget = budget;
    this.#readHistory = read;
  }

  run(): AlgorithmResult {
    const history = this.#readHistory?.() ?? toNumberedHistory(this.#model, this.#givenOperations);
    if ('why' in history) return history;
    const versions = versionsOf(this.#model, history, this.#budget);
    if ('why' in versions) return versions;
    const { scratch } = history;
    const lease = scratch.generation;
    const decide = (until: number): PrefixResult =>
      scratch.withScope(() => this.#decidePrefix(history, versions, until));
    const decision = decide(Number.MAX_VALUE);
    if ('why' in decision) return decision;
    if (!('suspects' in decision)) return this.#validResult(history, decision);
    this.#explainedProgress = () => {
      if (scratch.generation !== lease) return NO_PROGRESS;
      const { completions, isMaximal, until, next, order, violation } = longestValidPrefix(
        history,
        decision,
        decide,
      );
      if (!pendingEffectsAreUnchanged(this.#model, history, until)) return NO_PROGRESS;
      const isCertain = violation !== undefined && pendingEffectsAreUnchanged(this.#model, history, next);
      const suspects = isCertain && { suspects: idsOf(history, new Set(violation.suspects)) };
      return { explained: completions, isMaximal, longest: idsOf(history, order), ...suspects };
    };
    return {
      kind: 'invalid',
      get suspects() {
        return idsOf(history, new Set(decision.suspects));
      },
    };
  }

  progress(): Progress {
    try {
      return this.#explainedProgress();
    } catch (error) {
      if (error instanceof OutOfBudget) return NO_PROGRESS;
      throw error;
    }
  }

  #validResult(history: History<S, I, O>, order: Int32Array): AlgorithmResult {
    // The fast verifier (`verify-rows.ts`) needs the original operation order, and cannot handle appends.
    const isRead =
      this.#readHistory !== undefined &&
      history.givenOperations === this.#givenOperations &&
      history.appends.size === 0;
    const course = isRead ? { order, columns: history, initial: history.initial } : undefined;
    return new LazyLinearization(() => idsOf(history, order), course);
  }

  #decidePrefix(whole: History<S, I, O>, versions: Versions, until: number): PrefixResult {
    const history = prefixUntil(whole, until);
    const evidence = collectEvidence(history, versions, until, this.#budget);
    if ('suspects' in evidence) return evidence;
    const blocks = buildBlocks(history, versions, evidence, until, this.#budget);
    if ('suspects' in blocks) return blocks;
    const order = orderBlocks(blocks, history.scratch);
    if ('suspects' in order) return order;
    if (evidence.undecidedReason !== undefined) return undecided(evidence.undecidedReason);
    return placeOperations(
      { model: this.#model, history, versions, evidence, blocks, order, until },
      this.#budget,
    );
  }
}

/** Converts positions to ids, skipping `NONE` (such as the producer of the initial version). */
function idsOf(
  { givenOperations: { operations } }: Pick<History<unknown, unknown, unknown>, 'givenOperations'>,
  some: Iterable<number>,
): number[] {
  const found: number[] = [];
  for (const operation of some) if (operation !== NONE) found.push(operations[operation]!.id);
  return found;
}
