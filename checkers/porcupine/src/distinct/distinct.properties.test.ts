/**
 * Compares the `distinct` algorithm with brute force on small random histories. A failure shows the seed and the
 * history. Set `RUNS=1000000` for a long run, or `SEED` for other cases.
 *
 * @module-tag drawn
 */
import { describe, expect, test } from 'vitest';
import { Budget } from '../budget.ts';
import { isLinearizable } from '../testing/brute-force.ts';
import {
  createCollectionModel,
  type CollectionInput,
  type CollectionModel,
  type CollectionOutput,
  type Kind,
} from '../testing/collection.ts';
import { Random } from '../testing/random.ts';
import {
  simulateCollection,
  type CollectionOperation,
  type CollectionSimulation,
} from '../testing/simulate-collection.ts';
import { verifyWitness } from '../verify.ts';
import { createDistinctElementsAlgorithm } from './distinct.ts';
import { caseCount } from '../testing/draws.ts';

const RUNS = Number(process.env['RUNS'] ?? caseCount(50_000, 1666));
const SEED = Number(process.env['SEED'] ?? 1);
const LONG_TIMEOUT = { timeout: 600_000 };

const OPERATION_WEIGHTS_BY_KIND: Readonly<Record<Kind, CollectionSimulation['weights']>> = {
  fifo: { insert: 4, remove: 4, peek: 1, whole: 0 },
  lifo: { insert: 4, remove: 5, whole: 0 },
  least: { insert: 4, remove: 4, peek: 1, whole: 0 },
  bag: { insert: 4, remove: 5, whole: 0 },
  set: { insert: 2, remove: 0, whole: 1, contains: 1 },
};

class VerdictCounts {
  valid = 0;
  invalid = 0;
  undecided = 0;
}

describe.each<Kind>(['fifo', 'lifo', 'least', 'bag', 'set'])('%s', (kind) => {
  const model = createCollectionModel(kind);

  const agree = (draw: (random: Random) => readonly CollectionOperation[]): void => {
    const count = new VerdictCounts();
    for (let seed = SEED; seed < SEED + RUNS; seed++) {
      const history = draw(new Random(seed));
      const problem = findVerdictError(model, history, count);
      if (problem !== undefined) expect.fail(`seed ${seed}: ${problem}\n${JSON.stringify(history)}`);
    }
    if (process.env['RUNS']) console.log(kind, { ...count });
    expect(count.undecided).toBeLessThan(
      { fifo: RUNS / 50, lifo: RUNS / 500, least: RUNS / 500, bag: 1, set: 1 }[kind],
    );
    expect(Math.min(count.valid, count.invalid)).toBeGreaterThan(RUNS / 5);
  };

  test(
    'the linearizability algorithm for distinct elements agrees with brute force on random histories',
    LONG_TIMEOUT,
    () => agree((random) => generateOverlappingHistory(kind, random)),
  );

  test(
    "the verdict of a collection's history with changed outputs equals that of brute force",
    LONG_TIMEOUT,
    () =>
      agree((random) => {
        const options = {
          seed: random.int(2 ** 31),
          operations: 2 + random.int(7),
          clients: 1 + random.int(5),
          unknownOutcomeShare: random.int(3) / 4,
        };
        const history = simulateCollection({ ...options, kind, weights: OPERATION_WEIGHTS_BY_KIND[kind] });
        return random.int(4) === 0
          ? history
          : corruptRandomResult(corruptRandomResult(history, random), random);
      }),
  );
});

/**
 * Returns an error unless the verdict is right, a valid verdict has a verifiable linearization, and the suspects of an
 * invalid verdict are invalid on their own.
 */
function findVerdictError(
  model: CollectionModel,
  history: readonly CollectionOperation[],
  count: VerdictCounts,
): string | undefined {
  const answer = createDistinctElementsAlgorithm(model, { operations: history }, new Budget({})).run();
  count[answer.kind]++;
  if (answer.kind === 'undecided') return undefined;
  if ((answer.kind === 'valid') !== isLinearizable(model, history)) return `it is not ${answer.kind}`;
  if (answer.kind === 'valid') return verifyWitness(model, history, answer.witness);
  // An element can be held up by a peek, or in a priority queue by a chain of others, that the suspects omit.
  if (model.name === 'least' || history.some(({ input }) => input.f === 'peek')) return undefined;
  const { suspects } = answer;
  const suspectHistory = history.filter(({ id }) => suspects.includes(id));
  return suspects.length > 0 && isLinearizable(model, suspectHistory)
    ? `it shows nothing: ${suspects.join()}`
    : undefined;
}

/**
 * Generates a history with heavily overlapping intervals and equal times. A quarter of the outcomes are unknown, and
 * each operation's id is its element.
 */
function generateOverlappingHistory(kind: Kind, random: Random): CollectionOperation[] {
  return Array.from({ length: random.int(8) }, (_, id) => {
    const take = (kind === 'least' || kind === 'fifo') && random.int(3) === 0 ? 'peek' : 'remove';
    const f =
      random.int(2) === 0 ? 'insert' : kind !== 'set' ? take : random.int(2) === 0 ? 'whole' : 'contains';
    const input: CollectionInput =
      f === 'insert' ? { f, value: id } : f === 'contains' ? { f, value: random.int(5) } : { f };
    const call = random.int(10);
    const timed = { id, process: id, input, call };
    if (random.int(4) === 0) return { ...timed, output: undefined, return: Infinity };
    const removed = random.int(7);
    const output = {
      insert: {},
      remove: { value: removed === 6 ? null : removed },
      peek: { value: removed === 6 ? null : removed },
      contains: { found: random.int(2) === 0 },
      whole: { values: [0, 1, 2, 3, 4].filter(() => random.int(2) === 0) },
    }[f];
    return { ...timed, output, return: call + random.int(6) };
  });
}

/** Swaps the results of two operations that observe the collection, or changes the result of one. */
function corruptRandomResult(history: readonly CollectionOperation[], random: Random): CollectionOperation[] {
  const observers = history.filter(({ input, output }) => output && input.f !== 'insert');
  const victim = observers[random.int(observers.length)];
  const other = observers[random.int(observers.length)];
  const swap = random.int(2) === 0 && victim?.input.f === other?.input.f;
  return history.map((operation) => {
    if (operation === victim)
      return { ...operation, output: swap ? other!.output : generateRandomOutput(operation, random) };
    return operation === other && swap ? { ...operation, output: victim!.output } : operation;
  });
}

function generateRandomOutput({ id, output }: CollectionOperation, random: Random): CollectionOutput {
  if (output?.found !== undefined) return { found: !output.found };
  const value = random.int(id + 2);
  if (output?.values === undefined) return { value: random.int(3) === 0 ? null : value };
  const otherValues = output.values.filter((one) => one !== value);
  return { values: otherValues.length < output.values.length ? otherValues : [...otherValues, value] };
}
