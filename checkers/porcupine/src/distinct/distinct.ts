/**
 * Decides histories of collections with distinct elements in polynomial time. Each element is inserted once, so each
 * removal matches a known insertion and only timing constraints remain. Other histories are undecided.
 */
import type { Algorithm, AlgorithmResult } from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import type { PartitionOperations, Model } from '../model.ts';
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
    run: () => decideCollection(model, givenOperations, budget),
    // This algorithm does not process the history in time order, so it has no progress to report.
    progress: () => ({ explainedCount: 0, longestLinearization: [] }),
  };
}

function decideCollection<S, I, O>(
  { name, collection }: Model<S, I, O>,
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
