/**
 * Decides histories of collections with distinct elements in polynomial time. Each element is inserted once, so each
 * removal matches a known insertion and only timing constraints remain. Other histories are undecided.
 */
import { NO_PROGRESS, type Algorithm, type AlgorithmResult } from '../algorithm.ts';
import { OutOfBudget, type Budget } from '../budget.ts';
import type { PartitionOperations, Model } from '../model.ts';
import { verifyWitness } from '../verify.ts';
import { checkGrowOnlySet } from './grow-only.ts';
import { decideBag, checkQueueHistory, checkQueueWithPeeks } from './queue.ts';
import { parseHistory, type ParsedHistory } from './parse-history.ts';
import { checkPriorityQueueHistory } from './priority.ts';
import { checkStackHistory } from './stack.ts';

export function createDistinctElementsAlgorithm<S, I, O>(
  model: Model<S, I, O>,
  givenOperations: PartitionOperations<I, O>,
  budget: Budget,
): Algorithm {
  return {
    run: () =>
      (model.collection || !model.likelyCollection ? decideCollection : tryLikelyCollection)(
        model,
        givenOperations,
        budget,
      ),
    // This algorithm does not process the history in time order, so it has no progress to report.
    progress: () => ({ ...NO_PROGRESS, isInvalidUpToSuspects: model.collection?.kind === 'set' }),
  };
}

/** A copy of a built-in model with its own `step` usually allows what the original does, and a search would be much slower. */
function tryLikelyCollection<S, I, O>(
  model: Model<S, I, O>,
  given: PartitionOperations<I, O>,
  budget: Budget,
): AlgorithmResult {
  try {
    const answer = decideCollection({ name: model.name, collection: model.likelyCollection! }, given, budget);
    if (answer.kind === 'valid' && verifyWitness(model, given.operations, answer.witness) === undefined)
      return answer;
  } catch (error) {
    // The hint may not fit the copy's inputs. If `step` has thrown, it does so again in the search.
    if (error instanceof OutOfBudget) throw error;
  }
  return { kind: 'undecided', why: `${model.name} differs from the collection that it was copied from` };
}

function decideCollection<I, O>(
  { name, collection }: Pick<Model<unknown, I, O>, 'name' | 'collection'>,
  givenOperations: PartitionOperations<I, O>,
  budget: Budget,
): AlgorithmResult {
  if (!collection) return { kind: 'undecided', why: `${name} is not a collection` };
  const { operations } = givenOperations;
  if (collection.kind === 'set') return checkGrowOnlySet(collection, operations, budget);

  const reading = parseHistory(collection, operations, budget);
  if (reading.kind !== 'reading') return reading;
  if (collection.kind === 'least') return checkPriorityQueueHistory(reading, budget);

  // A history that is invalid without its peeks is invalid with them.
  const answer = decideWithoutPeeks(collection.kind, reading, budget);
  const isPartial = answer.kind === 'valid' && reading.elementSpans.some(({ peeks }) => peeks);
  if (!isPartial) return answer;
  return collection.kind === 'fifo'
    ? checkQueueWithPeeks(reading, budget)
    : { kind: 'undecided', why: 'the history has peeks' };
}

function decideWithoutPeeks(
  kind: 'fifo' | 'lifo' | 'bag',
  reading: ParsedHistory,
  budget: Budget,
): AlgorithmResult {
  switch (kind) {
    case 'fifo':
      return checkQueueHistory(reading, budget);
    case 'lifo':
      return checkStackHistory(reading, budget);
    case 'bag':
      return decideBag(reading);
  }
}
