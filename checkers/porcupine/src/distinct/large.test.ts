/**
 * Tests histories as large as those of real runs. A correct collection's history is valid, with a verifiable
 * linearization, and swapping two results makes it invalid. The time limits are generous.
 *
 * @module-tag deep
 */
import { describe, expect, test } from 'vitest';
import { Budget } from '../budget.ts';
import { createCollectionModel, type Kind } from '../testing/collection.ts';
import {
  simulateCollection,
  type CollectionOperation,
  type CollectionSimulation,
} from '../testing/simulate-collection.ts';
import { verifyWitness } from '../verify.ts';
import { createDistinctElementsAlgorithm } from './distinct.ts';

const OFTEN_EMPTY_WEIGHTS = { insert: 4, remove: 5, whole: 0 };
const RARELY_EMPTY_WEIGHTS = { insert: 20, remove: 19, whole: 0 };
const LONG_TIMEOUT = { timeout: 300_000 };

const CASES: readonly (readonly [
  kind: Kind,
  name: string,
  options: Pick<CollectionSimulation, 'weights' | 'unknownOutcomeShare'>,
])[] = [
  ['fifo', 'often empty', { weights: OFTEN_EMPTY_WEIGHTS, unknownOutcomeShare: 0.02 }],
  ['fifo', 'rarely empty', { weights: RARELY_EMPTY_WEIGHTS, unknownOutcomeShare: 0.02 }],
  ['lifo', 'often empty', { weights: OFTEN_EMPTY_WEIGHTS, unknownOutcomeShare: 0.02 }],
  ['lifo', 'rarely empty', { weights: RARELY_EMPTY_WEIGHTS, unknownOutcomeShare: 0.02 }],
  ['bag', 'often empty', { weights: OFTEN_EMPTY_WEIGHTS, unknownOutcomeShare: 0.02 }],
  ['set', 'read now and then', { weights: { insert: 200, remove: 0, whole: 1 }, unknownOutcomeShare: 0.02 }],
];

const simulateHistory = (
  kind: Kind,
  options: Pick<CollectionSimulation, 'weights' | 'unknownOutcomeShare'>,
  seed: number,
) => simulateCollection({ ...options, seed, kind, operations: 5000, clients: 20 });

describe.each(CASES)('%s, %s', (kind, _, options) => {
  test.each([1, 2, 3])('a large generated history is valid, with a correct witness (seed %i)', (seed) => {
    const history = simulateHistory(kind, options, seed);
    const answer = createDistinctElementsAlgorithm(
      createCollectionModel(kind),
      { operations: history },
      new Budget(LONG_TIMEOUT),
    ).run();
    expect(answer).toMatchObject({ kind: 'valid' });
    if (answer.kind === 'valid')
      expect(verifyWitness(createCollectionModel(kind), history, answer.witness)).toBeUndefined();
  });
});

describe.each(CASES.filter(([kind]) => kind === 'fifo' || kind === 'lifo'))('%s, %s', (kind, _, options) => {
  test.each([0.1, 0.5, 0.9])(
    'swapping the results of two removals at fraction %d of a large history makes it invalid',
    (part) => {
      const history = swapRemovalResults(simulateHistory(kind, options, 4), part);
      const answer = createDistinctElementsAlgorithm(
        createCollectionModel(kind),
        { operations: history },
        new Budget(LONG_TIMEOUT),
      ).run();
      expect(answer.kind).toBe('invalid');
      if (answer.kind === 'invalid') expect(answer.suspects.length).toBeLessThan(300);
    },
  );
});

/**
 * Swaps the results of two removals so that the history becomes invalid. For a queue, picks elements that were
 * certainly inserted and removed in order. For a stack, picks an element that was certainly present during the other's
 * whole lifetime.
 */
function swapRemovalResults(history: readonly CollectionOperation[], part: number): CollectionOperation[] {
  const inserted = new Map(history.map((operation) => [operation.input.value, operation]));
  const removals = history.flatMap((operation) => {
    const insert = inserted.get(operation.output?.value ?? undefined);
    return insert ? [{ operation, insert }] : [];
  });
  const start = history[Math.floor(history.length * part)]!.call;
  for (const first of removals) {
    if (first.insert.call < start) continue;
    const second = removals.find(
      ({ operation, insert }) =>
        first.operation.return < operation.call &&
        (first.insert.return < insert.call || insert.return < first.insert.call) &&
        Math.max(first.insert.return, insert.return) < first.operation.call,
    );
    if (!second) continue;
    const a = first.operation;
    const b = second.operation;
    return history.map((operation) => {
      if (operation === a) return { ...a, output: b.output };
      return operation === b ? { ...b, output: a.output } : operation;
    });
  }
  throw new Error('no two removals are as it takes');
}
