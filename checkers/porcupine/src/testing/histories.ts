/**
 * Generates small random histories for every model. Each history starts with the results of a correct object, and most
 * then have some results changed, so that about a third are invalid. Intervals overlap heavily and often share
 * endpoints. A sixth of the operations have an unknown outcome, and some completed operations have an unknown result.
 */
import { ILLEGAL, type Model, type Operation } from '../model.ts';
import { models } from '../models/models.ts';
import { testDomainsByModel, type ModelTestDomain, type StepAnswer, type StepInput } from './domains.ts';
import type { Random } from './random.ts';

export type SmallHistory = readonly Operation<StepInput, StepAnswer>[];

/** Returns the named model, with the options that `randomHistory` assumes. */
export function modelOf(name: string): Model {
  return models[name]!.make(testDomainsByModel[name]!.options);
}

interface PlannedOperation {
  readonly call: number;
  readonly return: number;
  /** The time at which the operation takes effect, or Infinity if it never does. */
  readonly effectTime: number;
  readonly input: StepInput;
  readonly isOutcomeKnown: boolean;
}

export function randomHistory(name: string, random: Random, maxOperations = 6): SmallHistory {
  const domain = testDomainsByModel[name]!;
  const drafts = Array.from({ length: random.int(maxOperations) + 1 }, () => planOperation(domain, random));
  const answers = correctAnswers(modelOf(name), drafts, domain, random);
  const lies = random.int(4) === 0 ? 0 : 0.5;
  return drafts.map((one, id): Operation<StepInput, StepAnswer> => {
    const { input, call } = one;
    const isKnown = one.return !== Infinity && one.isOutcomeKnown;
    const answer = random.fraction() < lies ? pick(domain.answers(input), random) : answers.get(one);
    return { id, process: id, input, output: isKnown ? answer : undefined, call, return: one.return };
  });
}

/** Returns the history as a coarse clock would record it, so that many intervals only touch. */
export function withCoarseTimes(history: SmallHistory): SmallHistory {
  return history.map((one) => ({
    ...one,
    call: Math.floor(one.call / 3),
    return: Math.floor(one.return / 3),
  }));
}

function planOperation(domain: ModelTestDomain, random: Random): PlannedOperation {
  const call = random.int(16);
  const length = random.int(6);
  const isLost = random.int(6) === 0;
  const isNever = isLost && random.int(2) === 0;
  return {
    call,
    return: isLost ? Infinity : call + length,
    effectTime: isNever ? Infinity : call + random.fraction() * (isLost ? 10 : length),
    input: pick(domain.inputs, random),
    isOutcomeKnown: random.int(20) > 0,
  };
}

/**
 * Returns the result that a correct object gives for each draft operation. If no result is legal, as for the release of
 * a free lock, the result is random.
 */
function correctAnswers(
  model: Model,
  drafts: readonly PlannedOperation[],
  domain: ModelTestDomain,
  random: Random,
): ReadonlyMap<PlannedOperation, StepAnswer> {
  const answers = new Map<PlannedOperation, StepAnswer>();
  let state = model.init();
  for (const one of [...drafts].sort((a, b) => a.effectTime - b.effectTime)) {
    const all = domain.answers(one.input);
    const next = (answer: StepAnswer): unknown => model.step(state, one.input, answer);
    const legal = all.filter((answer) => next(answer) !== ILLEGAL);
    const answer = pick(legal.length > 0 ? legal : all, random);
    answers.set(one, answer);
    if (legal.length > 0 && one.effectTime !== Infinity) state = next(answer);
  }
  return answers;
}

function pick<T>(values: readonly T[], random: Random): T {
  return values[random.int(values.length)]!;
}
