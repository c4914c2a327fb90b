/**
 * Compares the `general` search with brute force on small histories, and with the `jit` search on larger ones. The two
 * searches share neither code nor assumptions about the model.
 *
 * @module-tag drawn
 */
import { describe, expect, test } from 'vitest';
import { Budget } from '../budget.ts';
import { checkOperations } from '../check.ts';
import { ILLEGAL, type Model, type Operation } from '../model.ts';
import { kv } from '../models/kv.ts';
import { register } from '../models/register.ts';
import { isLinearizable } from '../testing/brute-force.ts';
import { kvStep, randomHistory, registerStep } from '../testing/random-history.ts';
import { Random } from '../testing/random.ts';
import { simulate, type KvOperation, type SimulationSettings } from '../testing/simulate.ts';
import { parseTimeline } from '../testing/timeline.ts';
import { verifyWitness } from '../verify.ts';
import { createGeneralAlgorithm } from './general.ts';
import { caseCount } from '../testing/draws.ts';

const RUNS = caseCount(60_000);

/** Asserts that the verdict, witness and reported progress agree with brute force. */
function expectBruteForceAgrees<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
): boolean {
  const algorithm = createGeneralAlgorithm(model, { operations: history }, new Budget({}));
  const answer = algorithm.run();
  const isValid = isLinearizable(model, history);
  if (answer.kind !== (isValid ? 'valid' : 'invalid')) return false;
  if (answer.kind === 'valid') return verifyWitness(model, history, answer.witness) === undefined;
  const { explainedCount, longestLinearization } = algorithm.progress();
  const ends = history.map((operation) => operation.return).filter((end) => end !== Infinity);
  ends.sort((a, b) => a - b);
  // Build the prefix: linearized operations keep their outcomes, and the others that were called by then get unknown
  // outcomes.
  const open = history
    .filter(
      ({ id, call }) =>
        longestLinearization.includes(id) || (explainedCount > 0 && call <= ends[explainedCount - 1]!),
    )
    .map((operation): Operation<I, O> => {
      return longestLinearization.includes(operation.id)
        ? operation
        : { ...operation, output: undefined, return: Infinity };
    });
  const knownCount = history.filter(
    ({ id, return: end }) => longestLinearization.includes(id) && end !== Infinity,
  ).length;
  return (
    verifyWitness(model, open, longestLinearization) === undefined &&
    knownCount >= explainedCount &&
    explainedCount < ends.length
  );
}

describe('the general search compared with brute force', () => {
  const cases = [
    [
      'register',
      (random: Random) => expectBruteForceAgrees(register(), randomHistory(random, 7, registerStep)),
    ],
    ['kv', (random: Random) => expectBruteForceAgrees(kv(), randomHistory(random, 7, kvStep))],
  ] as const;
  test.each(cases)('the general search agrees with brute force: %s', { tags: ['deep'] }, (_, agrees) => {
    for (let seed = 0; seed < RUNS; seed++) if (!agrees(new Random(seed))) expect.fail(`seed ${seed}`);
  });
});

describe('the general search compared with the just-in-time search', () => {
  const MIXES = [
    { get: 5, put: 3, cas: 2, append: 0, delete: 0 },
    { get: 4, put: 2, cas: 1, append: 2, delete: 1 },
  ];
  const settings = (seed: number): SimulationSettings => ({
    seed,
    operations: 20 + (seed % 80),
    clients: 2 + (seed % 5),
    keys: 1,
    weights: MIXES[seed % 2]!,
    unknownOutcomeShare: [0, 0.05, 0.1][seed % 3]!,
    ...(seed % 4 < 2 && { values: 3 }),
  });

  test(
    'the general and just-in-time searches agree on histories with and without one changed output',
    { tags: ['deep'] },
    () => {
      const verdicts = { valid: 0, invalid: 0, unknown: 0 };
      for (let seed = 0; seed < caseCount(2000); seed++) {
        const valid = simulate(settings(seed));
        for (const history of [valid, corruptRandomResult(valid, new Random(seed))]) {
          const generalResult = checkOperations(kv(), history, { algorithm: 'general', timeout: 300_000 });
          const other = checkOperations(kv(), history, { algorithm: 'jit', timeout: 300_000 });
          if (generalResult.verdict !== other.verdict)
            expect.fail(`seed ${seed}: ${generalResult.verdict}, ${other.verdict}`);
          const { blocked } = generalResult.partitions[0]!;
          const { blocked: sameOne } = other.partitions[0]!;
          if (blocked !== sameOne) expect.fail(`seed ${seed}: blocked at ${blocked}, ${sameOne}`);
          verdicts[generalResult.verdict]++;
        }
      }
      expect(verdicts.unknown).toBe(0);
      expect(verdicts.invalid).toBeGreaterThan(caseCount(500));
    },
  );
});

/** Changes the result of one completed read or cas. */
function corruptRandomResult(history: readonly KvOperation[], random: Random): KvOperation[] {
  const observers = history.filter(({ input, output }) => output && (input.f === 'get' || input.f === 'cas'));
  const victim = observers[random.int(observers.length)];
  const seen = history.flatMap(({ output }) => (output?.value === undefined ? [] : [output.value]));
  return history.map((operation) => {
    if (operation !== victim) return operation;
    if (operation.input.f === 'cas') return { ...operation, output: { ok: !operation.output!.ok } };
    return { ...operation, output: { value: seen[random.int(seen.length)] ?? null } };
  });
}

test("the general search finds a violation even if the model's hints are wrong", () => {
  const lying = { ...register(), effect: () => ({ kind: 'noop' as const }), pure: () => true };
  const history = parseTimeline<never, never>(`write 1  |--|
                                          read → 2     |--|`);
  expect(checkOperations(lying, history, { algorithm: 'general' }).verdict).toBe('invalid');
});

test('the size of a memoization entry of the linearizability search does not depend on the length of the history', () => {
  const one = { get: 1, put: 1, cas: 0, append: 0, delete: 0 };
  const history = simulate({
    seed: 1,
    operations: 20_000,
    clients: 5,
    keys: 1,
    weights: one,
    unknownOutcomeShare: 0,
  });
  const { verdict } = checkOperations(kv(), history, { algorithm: 'general', memory: 2e7 });
  expect(verdict).toBe('valid');
});

test('an operation of unknown outcome may take effect long after its call', () => {
  const busy = simulate({
    seed: 1,
    operations: 2000,
    clients: 3,
    keys: 1,
    weights: { get: 1, put: 1, cas: 0, append: 0, delete: 0 },
    unknownOutcomeShare: 0,
  });
  const end = Math.max(...busy.map((operation) => operation.return));
  const late = (value: string, read: string): readonly KvOperation[] => [
    { id: 9998, process: 'a', input: { f: 'put', value }, output: undefined, call: -1, return: Infinity },
    ...busy,
    { id: 9999, process: 'b', input: { f: 'get' }, output: { value: read }, call: end + 1, return: end + 2 },
  ];
  // Use a single partition, because the last operations have no key.
  const { partition: _, ...model } = kv();
  const verdictOf = (history: readonly KvOperation[]): unknown => {
    return checkOperations(model, history, { algorithm: 'general', timeout: 300_000 }).verdict;
  };
  expect(verdictOf(late('late', 'late'))).toBe('valid');
  expect(verdictOf(late('late', 'never'))).toBe('invalid');
});

test(
  'operations of unknown outcome add little cost to the general search if they took effect soon after their call',
  { tags: ['deep'] },
  () => {
    const history = simulate({
      seed: 3,
      operations: 5000,
      clients: 5,
      keys: 1,
      weights: { get: 2, put: 1, cas: 1, append: 1, delete: 0 },
      unknownOutcomeShare: 0.02,
    });
    expect(checkOperations(kv(), history, { algorithm: 'general', timeout: 300_000 }).verdict).toBe('valid');
  },
);

test('identical operations with unknown outcomes cost the linearizability search no more than one does', () => {
  const lost = Array.from({ length: 30 }, (_, id) => {
    return { id, process: id, input: 1, output: undefined, call: 0, return: Infinity };
  });
  const total = { id: 99, process: 99, input: 0, output: 31, call: 1, return: 2 };
  const counter: Model<number, number, number> = {
    name: 'counter',
    init: () => 0,
    step: (state, input, output) => (output === undefined || output === state ? state + input : ILLEGAL),
  };
  const check = (output: number): unknown =>
    checkOperations(counter, [...lost, { ...total, output }], { algorithm: 'general', timeout: 300_000 })
      .verdict;
  expect([check(30), check(31)]).toEqual(['valid', 'invalid']);
});
