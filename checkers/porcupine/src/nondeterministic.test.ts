/**
 * Compares the power-set construction with a brute-force search for a legal order of operations and choice of states.
 *
 * @module-tag drawn
 */
import { describe, expect, test } from 'vitest';
import { checkOperations } from './check.ts';
import { ILLEGAL, type Operation } from './model.ts';
import { kv } from './models/kv.ts';
import { register, type RegisterInput, type RegisterOutput } from './models/register.ts';
import { startingIn, toModel, type NondeterministicModel } from './nondeterministic.ts';
import { isLinearizable } from './testing/brute-force.ts';
import { randomHistory, registerStep } from './testing/random-history.ts';
import { Random } from './testing/random.ts';
import { parseTimeline } from './testing/timeline.ts';
import type { Value } from './models/value.ts';
import { caseCount } from './testing/draws.ts';

const RUNS = caseCount(10_000);

/** A register that may start as null or 1, and whose cas may fail even if it finds the expected value. */
const weakCasRegister: NondeterministicModel<Value, RegisterInput, RegisterOutput> = {
  name: 'weak register',
  init: () => [null, 1],
  step(state, input, output) {
    const next = register().step(state, input, output);
    const deterministic = next === ILLEGAL ? [] : [next];
    return input.f === 'cas' && output?.ok !== true ? [state, ...deterministic] : deterministic;
  },
};

/** Returns whether some order of the operations is legal for some choice of states. */
function isLegal<S, I, O>(
  model: NondeterministicModel<S, I, O>,
  history: readonly Operation<I, O>[],
): boolean {
  const canContinue = (state: S, left: readonly Operation<I, O>[]): boolean =>
    left.every((operation) => operation.return === Infinity) ||
    left.some((operation) => {
      const others = left.filter((other) => other !== operation);
      if (others.some((other) => other.return < operation.call)) return false;
      return model.step(state, operation.input, operation.output).some((next) => canContinue(next, others));
    });
  return model.init().some((state) => canContinue(state, history));
}

describe.each(['jit', 'general'] as const)('%s', (algorithm) => {
  test('the verdict with a nondeterministic model equals that of brute force', { tags: ['deep'] }, () => {
    const verdicts = new Map<string, number>();
    for (let seed = 0; seed < RUNS; seed++) {
      const history = randomHistory(new Random(seed), 6, registerStep);
      const { verdict } = checkOperations(toModel(weakCasRegister), history, { algorithm });
      if (verdict !== (isLegal(weakCasRegister, history) ? 'valid' : 'invalid'))
        expect.fail(`seed ${seed}: ${verdict}`);
      verdicts.set(verdict, (verdicts.get(verdict) ?? 0) + 1);
    }
    expect(Math.min(verdicts.get('valid') ?? 0, verdicts.get('invalid') ?? 0)).toBeGreaterThan(RUNS / 10);
  });

  test(
    'a deterministic model gives the same verdict when wrapped as nondeterministic',
    { tags: ['deep'] },
    () => {
      for (let seed = 0; seed < RUNS; seed++) {
        const history = randomHistory(new Random(seed), 6, registerStep);
        const { verdict } = checkOperations(toModel(startingIn([null], register())), history, { algorithm });
        expect(verdict).toBe(isLinearizable(register(), history) ? 'valid' : 'invalid');
      }
    },
  );
});

describe('a history with an unknown initial state', () => {
  const anywhere = toModel(startingIn<Value, RegisterInput, RegisterOutput>([null, 1, 2], register()));
  const verdictOf = (drawing: string): string => checkOperations(anywhere, parseTimeline(drawing)).verdict;

  test('a history with an unknown initial state may begin with any value', () =>
    expect(verdictOf('read → 2 |--|')).toBe('valid'));
  test('a history with an unknown initial state cannot observe two initial values', () =>
    expect(
      verdictOf(`read → 2  |--|
                 read → 1       |--|`),
    ).toBe('invalid'));
  test('a failed cas excludes its expected value from the possible initial values', () =>
    expect(
      verdictOf(`cas 2 1 → mismatch  |--|
                 read → 2                 |--|`),
    ).toBe('invalid'));
  test("the description of a nondeterministic model's state lists the states that are still possible", () => {
    const { partitions } = checkOperations(
      anywhere,
      parseTimeline<RegisterInput, RegisterOutput>(`cas 2 1 → mismatch  |--|
                                               read → 2                 |--|`),
      { counterexample: true },
    );
    expect(partitions[0]!.counterexample!.configurations.map(({ state }) => state)).toEqual(['null or 1']);
  });
});

describe('sets of states', () => {
  const model = toModel<number, number, number>({
    name: 'any',
    init: () => [2, 1, 2],
    equal: (a, b) => a % 10 === b % 10,
    hash: (state) => state % 10,
    step: (state, input) => (input === 0 ? [] : [state, state + input]),
  });

  test("a nondeterministic model's set of possible states contains each state once", () =>
    expect(model.init()).toEqual([2, 1]));
  test('two sets of possible states of a nondeterministic model are equal regardless of order', () => {
    expect(model.equal!([1, 2, 3], [13, 1, 22])).toBe(true);
    expect(model.hash!([1, 2, 3])).toBe(model.hash!([13, 1, 22]));
    expect(model.equal!([1, 2], [1, 3])).toBe(false);
    expect(model.equal!([1, 2], [1])).toBe(false);
  });
  test('a nondeterministic model applies an operation to each of its possible states', () => {
    expect(model.step([1, 2], 1, 0)).toEqual([1, 2, 3]);
    expect(model.step([1, 2], 0, 0)).toBe(ILLEGAL);
  });
  test('a nondeterministic model without any initial state is rejected', () => {
    const emptyModel = toModel<number, number, number>({ name: 'none', init: () => [], step: () => [] });
    const { verdict, partitions } = checkOperations(emptyModel, []);
    expect(verdict).toBe('unknown');
    expect(partitions[0]!.reason).toMatchObject({ kind: 'internal' });
  });
});

test('a model with several initial states keeps the optional functions, and hashes its states in any order', () => {
  const model = startingIn(['a', 'b'], kv());
  expect(Object.keys(model)).toEqual(
    expect.arrayContaining(['equal', 'hash', 'partition', 'describeOperation', 'describeState']),
  );
  const { hash } = toModel(model);
  expect(hash!(['a', 'b'])).toBe(hash!(['b', 'a']));
  expect(hash!(['a', 'b'])).not.toBe(hash!(['a', 'c']));
});
