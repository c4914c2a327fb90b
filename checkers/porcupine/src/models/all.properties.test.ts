/**
 * For every model, compares its hints with its `step`, and the checker's verdicts with brute force.
 *
 * @module-tag drawn
 */
import { describe, expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import { ILLEGAL, type Model } from '../model.ts';
import { online } from '../online/online.ts';
import { firstDisagreement } from '../testing/conforms.ts';
import { testDomainsByModel } from '../testing/domains.ts';
import { applyEffect, areStatesEqual } from '../testing/effects.ts';
import { eventsOf } from '../testing/events.ts';
import { modelOf, randomHistory } from '../testing/histories.ts';
import { Random } from '../testing/random.ts';
import { compareWithBruteForce, explainDisagreement } from '../testing/soak.ts';
import { models } from './models.ts';
import { caseCount } from '../testing/draws.ts';

const SEED = 20260;
const HISTORY_COUNT = caseCount(3000, 100);
/** Models in which the state after a step depends on the step's result. Each has its own test. */
const RESULT_DEPENDENT_MODELS: ReadonlySet<string> = new Set([
  'unordered-queue',
  'fenced-mutex',
  'unique-ids',
  'atomic-counter',
]);

describe.each(Object.keys(models))('the model %s', (name) => {
  const model = modelOf(name);
  const domain = testDomainsByModel[name]!;
  const steps = domain.inputs.flatMap((input) =>
    [undefined, ...domain.answers(input)].map((output) => ({ input, output })),
  );
  const states = reachableStates(model, domain.inputs, 4);

  test("each model's effect and purity hints agree with its step function in every state reachable in four steps", () => {
    for (const { input, output } of steps) {
      const effect = model.effect?.(input, output);
      const pure = model.pure?.(input, output) === true;
      for (const from of states) {
        const result = model.step(from, input, output);
        const failureContext = JSON.stringify({ input, output, effect, from: model.describeState?.(from) });
        if (pure) expect(result === ILLEGAL || model.equal!(from, result), failureContext).toBe(true);
        if (effect?.kind === 'update') expect(result, failureContext).not.toBe(ILLEGAL);
        else if (effect)
          expect(areStatesEqual(model, result, applyEffect(model, effect, from)), failureContext).toBe(true);
      }
    }
  });

  test('equal states of a built-in model have equal hashes and the same text', () => {
    const all = reachableStates(model, domain.inputs, 3, false);
    for (const [i, a] of all.entries()) {
      const b = all[(i * 7919) % all.length];
      for (const other of [b, ...states]) {
        const equal = model.equal!(a, other);
        const text = model.describeState!(a);
        const otherText = model.describeState!(other);
        // An `expect` for each of these many pairs would take most of the test's time.
        if ((text === otherText) !== equal) expect.fail(`${text} and ${otherText}: equal is ${equal}`);
        if (equal && model.hash!(a) !== model.hash!(other)) expect.fail(`${text} has two hashes`);
      }
    }
  });

  test('a step with an unknown output is legal, and gives the same state as with the known output', () => {
    for (const { input, output } of steps) {
      for (const from of states) {
        const unknown = model.step(from, input, undefined);
        const nextState = model.step(from, input, output);
        expect(unknown).not.toBe(ILLEGAL);
        if (nextState !== ILLEGAL && !RESULT_DEPENDENT_MODELS.has(name))
          expect(model.equal!(nextState, unknown)).toBe(true);
      }
    }
  });

  test('for every built-in model, the verdict of a random history equals that of brute force', () => {
    const random = new Random(SEED);
    let invalid = 0;
    for (let i = 0; i < HISTORY_COUNT; i++) {
      const history = randomHistory(name, random);
      const { expected, actual } = compareWithBruteForce(name, history);
      if (expected !== actual) expect.fail(explainDisagreement(name, history));
      if (expected === 'invalid') invalid++;
    }
    expect(invalid).toBeGreaterThan(HISTORY_COUNT / 10);
    expect(invalid).toBeLessThan((HISTORY_COUNT * 9) / 10);
  });

  if (model.collection)
    test("a collection model's hints to the checker agree with its step function", () => {
      const random = new Random(SEED);
      for (let i = 0; i < HISTORY_COUNT; i++) {
        const path = Array.from({ length: 8 }, () => steps[random.int(steps.length)]!);
        const operations = path.map(({ input, output }) => [input, output] as const);
        expect(firstDisagreement(model, operations), JSON.stringify(path)).toBe(-1);
      }
    });

  if (model.keyOf)
    test('the online check of random histories agrees with the offline check', () => {
      const random = new Random(SEED);
      for (let i = 0; i < HISTORY_COUNT / 10; i++) {
        const history = randomHistory(name, random);
        const checker = online(model);
        for (const event of eventsOf(history)) checker.push(event);
        const { verdict } = checker.verdict();
        if (verdict !== 'unknown') expect(verdict).toBe(checkOperations(model, history).verdict);
      }
    });

  test('a function that the model does not have gives the verdict unknown', () => {
    const unsupportedOperation = { id: 0, process: 0, input: { f: 'fly' }, output: {}, call: 0, return: 1 };
    expect(checkOperations(model, [unsupportedOperation]).verdict).toBe('unknown');
  });
});

/**
 * Returns the states that up to `maxLength` steps of unknown outcome lead to. With `skipsDuplicates`, each state is listed only once.
 */
function reachableStates(
  model: Model,
  inputs: readonly unknown[],
  maxLength: number,
  skipsDuplicates = true,
): unknown[] {
  const states: unknown[] = [model.init()];
  let last = states;
  for (let length = 1; length <= maxLength; length++) {
    const next: unknown[] = [];
    for (const from of last) {
      for (const input of inputs) {
        const to = model.step(from, input, undefined);
        const isKnown = skipsDuplicates && [...states, ...next].some((state) => model.equal!(state, to));
        if (to !== ILLEGAL && !isKnown && next.length < 400) next.push(to);
      }
    }
    states.push(...next);
    last = next;
  }
  return states;
}
