/**
 * Compares `zones` with brute force on small random histories. The algorithm may leave a history undecided, but must
 * never be wrong.
 *
 * @module-tag drawn
 */
import { describe, expect, test } from 'vitest';
import { Budget } from '../budget.ts';
import { makeOutcomeUnknown } from '../counterexample/prefix.ts';
import type { Model, Operation } from '../model.ts';
import { kv, type KvInput, type KvOutput } from '../models/kv.ts';
import { register } from '../models/register.ts';
import { isLinearizable } from '../testing/brute-force.ts';
import { Random } from '../testing/random.ts';
import { smallHistory, type OperationWeights } from '../testing/small-histories.ts';
import { verifyWitness } from '../verify.ts';
import { createZonesAlgorithm } from './zones.ts';
import { caseCount } from '../testing/draws.ts';

const RUNS = Number(process.env['ZONES_RUNS'] ?? caseCount(30_000, 1000));

interface Tally {
  valid: number;
  invalid: number;
  undecided: number;
}

function expectBruteForceAgrees<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  tally: Tally,
): void {
  const algorithm = createZonesAlgorithm(model, { operations: history }, new Budget({}));
  const answer = algorithm.run();
  tally[answer.kind]++;
  if (answer.kind === 'undecided') return;
  const right = isLinearizable(model, history) ? 'valid' : 'invalid';
  expect(answer.kind, JSON.stringify(history)).toBe(right);
  if (answer.kind === 'valid') expect(verifyWitness(model, history, answer.witness)).toBeUndefined();
  else {
    expect(answer.suspects.length).toBeGreaterThan(0);
    // A violation comes with the prefix that is still linearizable. These models always allow finding it.
    const { explainedCount, isMaximal } = algorithm.progress();
    const returns = history.map((one) => one.return).sort((a, b) => a - b);
    const isValidUntil = (time = -Infinity): boolean =>
      isLinearizable(
        model,
        history
          .filter(({ call }) => call <= time)
          .flatMap((one) => (one.return > time ? makeOutcomeUnknown(model, one) : one)),
      );
    const isRight =
      isMaximal !== undefined &&
      isValidUntil(returns[explainedCount - 1]) &&
      !(isMaximal && isValidUntil(returns[explainedCount]));
    if (!isRight) expect.fail(`${explainedCount} completions are explained of ${JSON.stringify(history)}`);
  }
}

const OPERATION_MIXES: Readonly<Record<string, OperationWeights>> = {
  'unique values': { read: 4, write: 4, cas: 0, append: 0, unknownOutcomeShare: 0.1, values: 'unique' },
  'cas and unknown outcomes': {
    read: 3,
    write: 2,
    cas: 5,
    append: 0,
    unknownOutcomeShare: 0.4,
    values: 'unique',
  },
  'few values': { read: 4, write: 3, cas: 2, append: 0, unknownOutcomeShare: 0.2, values: 'few' },
  appends: { read: 4, write: 1, cas: 0, append: 4, unknownOutcomeShare: 0.3, values: 'unique' },
  'appends and cas': { read: 3, write: 1, cas: 2, append: 3, unknownOutcomeShare: 0.3, values: 'unique' },
  'ambiguous appends': { read: 4, write: 1, cas: 1, append: 4, unknownOutcomeShare: 0.2, values: 'few' },
};

describe.each(Object.entries(OPERATION_MIXES))('%s', (_, mix) => {
  test(
    'the zones algorithm for linearizability agrees with brute force on small random histories',
    { timeout: 600_000 },
    () => {
      const random = new Random(Number(process.env['ZONES_SEED'] ?? 1));
      const tally = { valid: 0, invalid: 0, undecided: 0 };
      for (let run = 0; run < RUNS; run++) {
        if (mix.append === 0 && run % 2)
          expectBruteForceAgrees(register(), smallHistory(random, mix, register()), tally);
        else expectBruteForceAgrees(kv(), smallHistory(random, mix, kv()), tally);
      }
      if (process.env['ZONES_RUNS']) process.stdout.write(`${_}: ${JSON.stringify(tally)}\n`);
      expect(tally.valid).toBeGreaterThan(RUNS / 20);
      expect(tally.invalid).toBeGreaterThan(RUNS / 20);
    },
  );
});

/** The operations run one after another. */
const inSequence = <I, O>(...steps: readonly (readonly [I, O])[]): Operation<I, O>[] =>
  steps.map(([input, output], id) => ({ id, process: 0, input, output, call: 2 * id, return: 2 * id + 1 }));

test('a text that ends like two appends is decided if only one of them has a start that was written', () => {
  const history = inSequence<KvInput, KvOutput>(
    [{ f: 'append', value: 'abb' }, {}],
    [{ f: 'get' }, { value: 'abb' }],
    [{ f: 'append', value: 'b' }, {}],
  );
  expect(createZonesAlgorithm(kv(), { operations: history }, new Budget({})).run().kind).toBe('valid');
});

test('an effect that rejects a state which the model accepts proves no violation', () => {
  const history = inSequence<KvInput, KvOutput>([{ f: 'cas', value: [null, 'a'] }, { ok: false }]);
  const lenient: ReturnType<typeof kv> = { ...kv(), step: (state) => state };
  expect(createZonesAlgorithm(lenient, { operations: history }, new Budget({})).run().kind).toBe('undecided');
});
