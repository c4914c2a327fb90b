/**
 * Decides histories in which each observed state has only one possible producer, for example because all written values
 * are distinct. The reads-from relation then determines almost everything, so no search is needed (Gibbons & Korach,
 * "Testing shared memories", 1997; see `order.ts`). Extended to chains of cas and appends (`versions.ts`), unknown
 * outcomes (`evidence.ts`) and failed cas (`placement.ts`).
 *
 * Time and memory are nearly linear, so the search memory limit is not enforced. Histories that this algorithm cannot
 * decide are left to a search.
 */
import {
  LazyLinearization,
  refutedBy,
  type Algorithm,
  type AlgorithmResult,
  type Progress,
} from '../algorithm.ts';
import { OutOfBudget, type Budget } from '../budget.ts';
import type { PartitionOperations, Model } from '../model.ts';
import { buildBlocks } from './blocks.ts';
import { collectEvidence } from './evidence.ts';
import { longestValidPrefix, pendingEffectsAreUnchanged, type PrefixResult } from './first-violation.ts';
import {
  prefixUntil,
  toNumberedHistory,
  createUndecidedResult,
  type History,
  type UndecidedResult,
} from './history.ts';
import { NONE } from '../structures/kinds.ts';
import { orderBlocks } from './order.ts';
import { placeOperations } from './placement.ts';
import { buildVersions, type Versions } from './versions.ts';

/** Creates the algorithm. `read` returns the numeric history, if the operations were already recorded as rows. */
export function createZonesAlgorithm<S, I, O>(
  model: Model<S, I, O>,
  givenOperations: PartitionOperations<I, O>,
  budget: Budget,
  read?: () => History<S, I, O> | UndecidedResult,
): Algorithm {
  return new ZonesAlgorithm(model, givenOperations, budget, read);
}

const NO_PROGRESS: Progress = { explainedCount: 0, longestLinearization: [] };

class ZonesAlgorithm<S, I, O> implements Algorithm {
  readonly #model: Model<S, I, O>;
  readonly #givenOperations: PartitionOperations<I, O>;
  readonly #budget: Budget;
  readonly #readHistory: (() => History<S, I, O> | UndecidedResult) | undefined;
  #explainedProgress = (): Progress => NO_PROGRESS;

  constructor(
    model: Model<S, I, O>,
    givenOperations: PartitionOperations<I, O>,
    budget: Budget,
    read: (() => History<S, I, O> | UndecidedResult) | undefined,
  ) {
    this.#model = model;
    this.#givenOperations = givenOperations;
    this.#budget = budget;
    this.#readHistory = read;
  }

  run(): AlgorithmResult {
    const history = this.#readHistory?.() ?? toNumberedHistory(this.#model, this.#givenOperations);
    if ('why' in history) return history;
    const versions = buildVersions(this.#model, history, this.#budget);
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
      const { completions, isMaximal, lastReturnTime, nextReturnTime, order, violation } = longestValidPrefix(
        history,
        decision,
        decide,
      );
      if (!pendingEffectsAreUnchanged(this.#model, history, lastReturnTime)) return NO_PROGRESS;
      const isCertain =
        violation !== undefined && pendingEffectsAreUnchanged(this.#model, history, nextReturnTime);
      const proof = isCertain && {
        refutation: refutedBy(violation.is, idsOf(history, new Set(violation.suspects))),
      };
      return {
        explainedCount: completions,
        isMaximal,
        longestLinearization: idsOf(history, order),
        ...proof,
      };
    };
    return {
      kind: 'invalid',
      reason: { is: decision.is },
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
    const rowLinearization = isRead
      ? { order, columns: history, initialState: history.initialState }
      : undefined;
    return new LazyLinearization(() => idsOf(history, order), rowLinearization);
  }

  #decidePrefix(wholeHistory: History<S, I, O>, versions: Versions, cutoffTime: number): PrefixResult {
    const history = prefixUntil(wholeHistory, cutoffTime);
    const evidence = collectEvidence(history, versions, cutoffTime, this.#budget);
    if ('suspects' in evidence) return evidence;
    const blocks = buildBlocks(history, versions, evidence, cutoffTime, this.#budget);
    if ('suspects' in blocks) return blocks;
    const order = orderBlocks(blocks, history.scratch);
    if ('suspects' in order) return order;
    if (evidence.undecidedReason !== undefined) return createUndecidedResult(evidence.undecidedReason);
    return placeOperations(
      { model: this.#model, history, versions, evidence, blocks, order, cutoffTime },
      this.#budget,
    );
  }
}

/** Converts positions to ids, skipping `NONE` (such as the producer of the initial version). */
function idsOf(
  { givenOperations }: Pick<History<unknown, unknown, unknown>, 'givenOperations'>,
  some: Iterable<number>,
): number[] {
  const operations = givenOperations.view ?? givenOperations.operations;
  const found: number[] = [];
  for (const operation of some) if (operation !== NONE) found.push(operations.at(operation)!.id);
  return found;
}
